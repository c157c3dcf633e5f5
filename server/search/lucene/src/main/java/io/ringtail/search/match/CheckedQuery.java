package io.ringtail.search.match;

import io.ringtail.search.vector.RequestQuery;
import java.io.IOException;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

/**
 * The matches of a query that also pass a check. Lucene runs the check last, only on documents that match the rest of a
 * conjunction. Confined to the thread that runs the request.
 */
final class CheckedQuery extends RequestQuery {
    /** Lucene compares this with the costs of other checks, to run the cheap ones first. */
    private static final float CHECK_COST = 1000;

    /** Is asked about the documents of one segment, in increasing order. */
    @FunctionalInterface
    interface Check {
        boolean passes(int doc) throws IOException;
    }

    private final Query candidates;
    private final IOFunction<LeafReader, Check> checks;

    CheckedQuery(Query candidates, IOFunction<LeafReader, Check> checks) {
        this.candidates = candidates;
        this.checks = checks;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost) throws IOException {
        Weight inner = candidates.createWeight(searcher, mode, boost);
        return new UncachedWeight(boost) {
            @Override
            public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext segment) throws IOException {
                Scorer scorer = inner.scorer(segment);
                return scorer == null
                        ? null
                        : new DefaultScorerSupplier(new CheckedScorer(scorer, checks.apply(segment.reader())));
            }
        };
    }

    private static final class CheckedScorer extends Scorer {
        private final Scorer candidates;
        private final TwoPhaseIterator phases;
        private final DocIdSetIterator matches;

        CheckedScorer(Scorer candidates, Check check) {
            this.candidates = candidates;
            TwoPhaseIterator inner = candidates.twoPhaseIterator();
            phases = new TwoPhaseIterator(inner == null ? candidates.iterator() : inner.approximation()) {
                @Override
                public boolean matches() throws IOException {
                    return (inner == null || inner.matches()) && check.passes(approximation.docID());
                }

                @Override
                public float matchCost() {
                    return CHECK_COST;
                }
            };
            matches = TwoPhaseIterator.asDocIdSetIterator(phases);
        }

        @Override
        public int docID() {
            return candidates.docID();
        }

        @Override
        public DocIdSetIterator iterator() {
            return matches;
        }

        @Override
        public TwoPhaseIterator twoPhaseIterator() {
            return phases;
        }

        @Override
        public float score() throws IOException {
            return candidates.score();
        }

        @Override
        public float getMaxScore(int upTo) {
            return Float.POSITIVE_INFINITY;
        }
    }
}
