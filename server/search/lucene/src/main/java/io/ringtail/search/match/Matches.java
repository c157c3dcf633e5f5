package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.index.IndexSnapshot;
import io.ringtail.search.index.SlotDocuments;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.vector.Neighbor;
import io.ringtail.search.vector.RequestQuery;
import io.ringtail.search.vector.VectorField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BulkScorer;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/** The matches of one query in one reader. Confined to the thread that runs the request. */
public final class Matches {
    /** The time is checked after so many documents, divided by the clauses of the query. */
    private static final int WINDOW_WORK = 1 << 16;

    /** Lucene scores so many documents at once. */
    private static final int WINDOW_DOCS_MIN = 4096;

    /** If fewer than one in so many documents match, sorting their ids is cheaper than going over all ids. */
    private static final int SPARSE_SHARE = 64;

    /**
     * The first hits.
     *
     * @param total the count of all matches
     */
    public record Page(long total, List<Hit> hits) {}

    @FunctionalInterface
    public interface HitConsumer {
        void accept(Hit hit) throws IOException;
    }

    final MatchRequest request;
    final Scope scope;
    private final IndexReader reader;
    private final Allowance allowance;
    private final IndexSearcher searcher;
    private final Query query;
    private final boolean matchesAll;
    private final boolean needsRelevance;
    private final int windowDocs;

    /** @param documents null if all documents match */
    private record Marked(long total, @Nullable Bits documents) {}

    /** Is kept so that several calls of {@link #behind} run the query once. */
    private @Nullable Marked marked;

    public static Matches of(IndexSnapshot snapshot, MatchRequest request, Scope scope) throws IOException {
        List<Long> sums = scope.statistics().isEmpty()
                ? Relevance.count(request, snapshot, null, scope.allowance())
                : scope.statistics();
        return new Matches(snapshot.in(scope.slots()).reader(), request, sums, scope);
    }

    /** @param statistics see {@link Relevance} */
    Matches(IndexReader reader, MatchRequest request, List<Long> statistics, Scope scope) throws IOException {
        this.reader = reader;
        this.request = request;
        this.scope = scope;
        allowance = scope.allowance();
        Relevance relevance = new Relevance(request, statistics, allowance);
        searcher = new IndexSearcher(reader);
        // Lucene's cache is static, so the nodes in one process would share it, and no budget would count it.
        searcher.setQueryCache(null);
        searcher.setSimilarity(relevance);
        Criterion criterion = request.query().criterion();
        QueryTranslator translator = new QueryTranslator(searcher, relevance, allowance);
        query = RequestQuery.opaque(translator.translate(criterion, 1));
        matchesAll = criterion == Criterion.Constant.EVERYTHING;
        needsRelevance = request.needsRelevance();
        windowDocs = Math.max(WINDOW_DOCS_MIN, WINDOW_WORK / Math.max(1, translator.clauseCount()));
    }

    public HitColumns columns() {
        return new HitColumns(reader, request, scope);
    }

    /** The first hits in the order of the request. A KNN clause is not heeded. */
    public Page first(int count) throws IOException {
        if (count == 0) {
            return new Page(matchesAll ? reader.numDocs() : scan(query, (_, _) -> {}), List.of());
        }
        BestHits best = new BestHits(columns(), request.order(), count, allowance);
        long[] ranks = new long[MatchBatches.SIZE_MAX];
        HitColumns columns = columns();
        long total = scan(query, (docBase, batch) -> {
            columns.rank(docBase, batch, ranks);
            best.offer(docBase, batch, ranks);
        });
        return new Page(total, best.finish());
    }

    /** Hands over all hits in no particular order. */
    public void forEach(HitConsumer consumer) throws IOException {
        if (request.query().knn() instanceof ParsedQuery.Knn knn) {
            for (Hit hit : nearest(knn, knn.count()).hits) {
                consumer.accept(hit);
            }
        } else {
            forEach(query, consumer);
        }
    }

    private void forEach(Query of, HitConsumer consumer) throws IOException {
        HitColumns columns = columns();
        scan(of, (docBase, batch) -> {
            for (int i = 0; i < batch.size(); i++) {
                Hit hit = columns.hit(docBase + batch.docs()[i], batch.relevance(i), Double.NaN);
                allowance.spend(BestHits.heapBytes(hit));
                consumer.accept(hit);
            }
        });
    }

    /** The nearest hits by a KNN clause, the nearest first. They stay counted in the allowance. */
    public Page nearest(ParsedQuery.Knn knn, int count) throws IOException {
        ParsedQuery.Distance distance = knn.distance();
        VectorField vectors = DocumentLayout.vectorsOf(distance.field());
        int asked = count == 0 ? 0 : Math.min(count, reader.numDocs()) + 1;
        List<Hit> hits = hitsOf(vectors.nearest(
                searcher, distance.center(), asked, knn.efRuntime(), matchesAll ? null : query, allowance));
        hits.sort(Hit.NEAREST_FIRST);
        if (hits.size() <= count
                || hits.get(count).distance() > hits.get(count - 1).distance()) {
            int kept = Math.min(count, hits.size());
            return new Page(kept, hits.subList(0, kept));
        }
        // The last place is tied. The search has chosen by the numbers of the documents, which differ between replicas.
        TreeSet<Hit> best = new TreeSet<>(Hit.NEAREST_FIRST);
        best.addAll(hits.subList(0, count));
        Query tied = vectors.within(
                distance.center(), hits.getLast().distance(), vectors.options().epsilon(), allowance);
        forEach(QueryTranslator.combine(query, BooleanClause.Occur.MUST, tied, BooleanClause.Occur.FILTER), hit -> {
            double exact = HitColumns.distance(distance, reader, hit.doc());
            if (best.add(new Hit(hit.doc(), hit.id(), hit.writtenHlc(), hit.score(), exact, hit.sortValue()))) {
                best.pollLast();
            }
        });
        return new Page(count, List.copyOf(best));
    }

    /** The first hits behind an id, in the order of their ids. No write changes that order. */
    public Page behind(byte[] id, int count) throws IOException {
        Marked all = marked == null ? mark() : marked;
        marked = all;
        TreeSet<Hit> first = new TreeSet<>(Comparator.comparing(Hit::id, Arrays::compareUnsigned));
        if (all.total > reader.maxDoc() / SPARSE_SHARE) {
            first.addAll(hitsOf(documentsBehind(new BytesRef(id), count, all.documents)));
        } else {
            forEach(hit -> {
                if (Arrays.compareUnsigned(hit.id(), id) > 0 && first.add(hit)) {
                    allowance.take(BestHits.heapBytes(hit)
                            - (first.size() > count ? BestHits.heapBytes(first.removeLast()) : 0));
                }
            });
        }
        return new Page(all.total, List.copyOf(first));
    }

    /** Gives back what a page of {@link #behind} has taken of the allowance. */
    public void release(Page page) {
        allowance.take(-page.hits.stream().mapToLong(BestHits::heapBytes).sum());
    }

    private Marked mark() throws IOException {
        if (matchesAll) {
            return new Marked(reader.numDocs(), MultiBits.getLiveDocs(reader));
        }
        allowance.take(reader.maxDoc() / Byte.SIZE);
        FixedBitSet found = new FixedBitSet(reader.maxDoc());
        long total = scan(query, (docBase, batch) -> {
            for (int i = 0; i < batch.size(); i++) {
                found.set(docBase + batch.docs()[i]);
            }
        });
        return new Marked(total, found);
    }

    private List<Neighbor> documentsBehind(BytesRef start, int count, @Nullable Bits accepted) throws IOException {
        List<Neighbor> found = new ArrayList<>();
        TermsEnum ids = MultiTerms.getTerms(reader, DocumentLayout.ID).iterator();
        BytesRef id = ids.seekCeil(start) == TermsEnum.SeekStatus.END ? null : ids.term();
        for (PostingsEnum documents = null; id != null && found.size() < count; id = ids.next()) {
            allowance.spend(id.length);
            documents = ids.postings(documents, PostingsEnum.NONE);
            if (!id.equals(start) && SlotDocuments.nextLive(documents, accepted)) {
                found.add(new Neighbor(documents.docID(), Double.NaN));
            }
        }
        return found;
    }

    private List<Hit> hitsOf(List<Neighbor> found) throws IOException {
        List<Neighbor> neighbors =
                found.stream().sorted(Comparator.comparingInt(Neighbor::doc)).toList();
        Weight relevance = needsRelevance ? weight(query) : null;
        List<Hit> hits = new ArrayList<>(neighbors.size());
        HitColumns columns = columns();
        LeafReaderContext segment = null;
        Scorer scorer = null;
        for (Neighbor neighbor : neighbors) {
            if (segment == null || segment != segmentOf(neighbor.doc())) {
                allowance.checkTime();
                segment = segmentOf(neighbor.doc());
                scorer = relevance == null ? null : relevance.scorer(segment);
            }
            int doc = neighbor.doc() - segment.docBase;
            if (scorer != null && scorer.docID() < doc) {
                scorer.iterator().advance(doc);
            }
            float score = scorer != null && scorer.docID() == doc ? scorer.score() : 1;
            hits.add(columns.hit(neighbor.doc(), score, neighbor.distance()));
            allowance.take(BestHits.heapBytes(hits.getLast()));
        }
        return hits;
    }

    /** The distances that the query yields for a hit of this reader. Those that the hit lacks are NaN. */
    public double[] distances(Hit hit) throws IOException {
        List<ParsedQuery.Distance> wanted = request.query().distances();
        double[] distances = new double[wanted.size()];
        for (int i = 0; i < distances.length; i++) {
            boolean isKnown = i == 0 && !Double.isNaN(hit.distance());
            distances[i] = isKnown ? hit.distance() : HitColumns.distance(wanted.get(i), reader, hit.doc());
        }
        return distances;
    }

    /** What the document of a hit has in a column of numbers, or -1. */
    long number(Hit hit, String column) throws IOException {
        LeafReaderContext segment = segmentOf(hit.doc());
        NumericDocValues numbers = DocValues.getNumeric(segment.reader(), column);
        return numbers.advanceExact(hit.doc() - segment.docBase) ? numbers.longValue() : -1;
    }

    private LeafReaderContext segmentOf(int doc) {
        return reader.leaves().get(ReaderUtil.subIndex(doc, reader.leaves()));
    }

    private Weight weight(Query of) throws IOException {
        return searcher.createWeight(of, needsRelevance ? ScoreMode.COMPLETE : ScoreMode.COMPLETE_NO_SCORES, 1);
    }

    /** Returns the count of matches. */
    private long scan(Query of, MatchBatches.Sink sink) throws IOException {
        Weight weight = weight(of);
        MatchBatches collector = new MatchBatches(needsRelevance, sink);
        for (LeafReaderContext segment : reader.leaves()) {
            BulkScorer scorer = weight.bulkScorer(segment);
            if (scorer == null) {
                allowance.checkTime();
                continue;
            }
            collector.beginSegment(segment.docBase);
            int docCount = segment.reader().maxDoc();
            int doc = 0;
            while (doc < docCount) {
                allowance.checkTime();
                int end = (int) Math.min(docCount, (long) doc + windowDocs);
                doc = scorer.score(collector, segment.reader().getLiveDocs(), doc, end);
            }
            collector.finish();
        }
        return collector.total();
    }
}
