package io.ringtail.search.match;

import io.ringtail.search.document.DocumentLayout;
import io.ringtail.search.document.Fingerprint;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;
import io.ringtail.search.query.Criterion;
import io.ringtail.search.query.ParsedQuery;
import io.ringtail.search.vector.Neighbor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.search.BulkScorer;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

/** The matches of one query in one reader. Confined to the thread that runs the request. */
public final class Matches {
    /** The time is checked after so many documents, divided by the clauses of the query. */
    private static final int WINDOW_WORK = 1 << 16;

    /** Lucene scores so many documents at once. */
    private static final int WINDOW_DOCS_MIN = 4096;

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

    private final IndexSearcher searcher;
    private final IndexReader reader;
    private final MatchRequest request;
    private final Allowance allowance;
    private final Query query;
    private final boolean matchesAll;
    private final boolean needsRelevance;
    private final int windowDocs;

    /** @param scope what the matches must match beside the query, if anything */
    public Matches(IndexSearcher searcher, @Nullable Query scope, MatchRequest request, Allowance allowance)
            throws IOException {
        this.searcher = searcher;
        this.request = request;
        this.allowance = allowance;
        reader = searcher.getIndexReader();
        Criterion criterion = request.query().criterion();
        QueryTranslator translator = new QueryTranslator(searcher, allowance);
        query = translator.translate(criterion, scope);
        matchesAll = scope == null && criterion == Criterion.Constant.EVERYTHING;
        needsRelevance = request.needsRelevance();
        windowDocs = Math.max(WINDOW_DOCS_MIN, WINDOW_WORK / Math.max(1, translator.clauseCount()));
    }

    /** The first hits in the order of the request. A KNN clause is not heeded. */
    public Page first(int count) throws IOException {
        if (count == 0) {
            return new Page(matchesAll ? reader.numDocs() : scan(_ -> _ -> {}), List.of());
        }
        BestHits best = new BestHits(reader, request, count, allowance);
        long[] ranks = new long[MatchBatches.SIZE_MAX];
        long total = scan(segment -> {
            HitColumns columns = new HitColumns(reader, segment, request);
            return batch -> {
                columns.rank(batch, ranks);
                best.offer(segment.docBase, batch, ranks);
            };
        });
        return new Page(total, best.finish());
    }

    /** Hands over all hits in no particular order. A KNN clause is not heeded. */
    public void forEach(HitConsumer consumer) throws IOException {
        WorkMeter meter = new WorkMeter(allowance);
        scan(segment -> {
            HitColumns columns = new HitColumns(reader, segment, request);
            return batch -> {
                for (int i = 0; i < batch.size(); i++) {
                    Hit hit = columns.hit(batch.docs()[i], batch.relevance(i), Double.NaN);
                    meter.spend(BestHits.heapBytes(hit));
                    consumer.accept(hit);
                }
            };
        });
    }

    /** The nearest hits by a KNN clause, the nearest first. They stay counted in the allowance. */
    public List<Hit> nearest(ParsedQuery.Knn knn, int count) throws IOException {
        ParsedQuery.Distance distance = knn.distance();
        List<Neighbor> neighbors = new ArrayList<>(DocumentLayout.vectorsOf(distance.field())
                .nearest(searcher, distance.center(), count, knn.efRuntime(), matchesAll ? null : query, allowance));
        neighbors.sort(Comparator.comparingInt(Neighbor::doc));
        Weight relevance = needsRelevance ? weight() : null;
        List<Hit> hits = new ArrayList<>(neighbors.size());
        while (hits.size() < neighbors.size()) {
            allowance.checkTime();
            addHitsOfSegment(neighbors.subList(hits.size(), neighbors.size()), relevance, hits);
        }
        hits.sort(Hit.NEAREST_FIRST);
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

    /** The fingerprint of the values from which the document of a hit was made. */
    long fingerprint(Hit hit) throws IOException {
        LeafReaderContext segment = segmentOf(hit.doc());
        NumericDocValues fingerprints = DocValues.getNumeric(segment.reader(), DocumentLayout.FINGERPRINT);
        return fingerprints.advanceExact(hit.doc() - segment.docBase) ? fingerprints.longValue() : Fingerprint.EMPTY;
    }

    /** Adds the hits for the neighbors at the start of a list that lie in one segment. */
    private void addHitsOfSegment(List<Neighbor> neighbors, @Nullable Weight relevance, List<Hit> hits)
            throws IOException {
        LeafReaderContext segment = segmentOf(neighbors.getFirst().doc());
        HitColumns columns = new HitColumns(reader, segment, request);
        Scorer scorer = relevance == null ? null : relevance.scorer(segment);
        DocIdSetIterator scored = scorer == null ? DocIdSetIterator.empty() : scorer.iterator();
        for (Neighbor neighbor : neighbors) {
            int doc = neighbor.doc() - segment.docBase;
            if (doc >= segment.reader().maxDoc()) {
                return;
            }
            boolean isScored = scorer != null && (scored.docID() < doc ? scored.advance(doc) : scored.docID()) == doc;
            Hit hit = columns.hit(doc, scorer != null && isScored ? scorer.score() : 1, neighbor.distance());
            allowance.take(BestHits.heapBytes(hit));
            hits.add(hit);
        }
    }

    private LeafReaderContext segmentOf(int doc) {
        return reader.leaves().get(ReaderUtil.subIndex(doc, reader.leaves()));
    }

    private Weight weight() throws IOException {
        return searcher.createWeight(query, needsRelevance ? ScoreMode.COMPLETE : ScoreMode.COMPLETE_NO_SCORES, 1);
    }

    /** Returns the count of matches. */
    private long scan(IOFunction<LeafReaderContext, MatchBatches.Sink> sinks) throws IOException {
        Weight weight = weight();
        MatchBatches collector = new MatchBatches(needsRelevance);
        for (LeafReaderContext segment : reader.leaves()) {
            BulkScorer scorer = weight.bulkScorer(segment);
            if (scorer == null) {
                allowance.checkTime();
                continue;
            }
            collector.beginSegment(sinks.apply(segment));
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
