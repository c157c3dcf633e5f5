package io.ringtail.search.match;

import java.io.IOException;
import org.apache.lucene.search.DocIdStream;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Scorable;
import org.jspecify.annotations.Nullable;

/**
 * Collects the matches of a segment, and passes them on in batches. The values of scattered documents are rarely in the
 * processor's caches, and only a tight loop over a batch lets it wait for several at once. Confined to the thread that
 * runs the request.
 */
final class MatchBatches implements LeafCollector {

    static final int SIZE_MAX = 128;

    /** Takes the matches of one segment, in the order of their documents. */
    @FunctionalInterface
    interface Sink {
        void accept(int docBase, MatchBatches batch) throws IOException;
    }

    private final boolean needsRelevance;
    private final Sink sink;
    private final int[] docs = new int[SIZE_MAX];
    private final float[] relevances;
    private int size;
    private long total;
    private int docBase;
    private @Nullable Scorable scorer;

    MatchBatches(boolean needsRelevance, Sink sink) {
        this.sink = sink;
        this.needsRelevance = needsRelevance;
        relevances = new float[needsRelevance ? SIZE_MAX : 0];
    }

    /** The segment ends with {@link #finish}. */
    void beginSegment(int firstDoc) {
        docBase = firstDoc;
    }

    @Override
    public void setScorer(Scorable ofSegment) {
        scorer = needsRelevance ? ofSegment : null;
    }

    @Override
    public void collect(int doc) throws IOException {
        if (size == SIZE_MAX) {
            passOn();
        }
        if (scorer != null) {
            relevances[size] = scorer.score();
        }
        docs[size++] = doc;
    }

    @Override
    public void collect(DocIdStream stream) throws IOException {
        if (needsRelevance) {
            stream.forEach(this::collect);
            return;
        }
        do {
            passOn();
            size = stream.intoArray(docs);
        } while (size > 0);
    }

    @Override
    public void finish() throws IOException {
        passOn();
    }

    private void passOn() throws IOException {
        if (size > 0) {
            sink.accept(docBase, this);
            total += size;
            size = 0;
        }
    }

    int size() {
        return size;
    }

    /** The first {@link #size} are those of this batch. */
    int[] docs() {
        return docs;
    }

    float relevance(int index) {
        return needsRelevance ? relevances[index] : 1;
    }

    /** Of the matches in all finished segments. */
    long total() {
        return total;
    }
}
