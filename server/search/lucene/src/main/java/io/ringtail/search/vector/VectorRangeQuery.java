package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreScorerSupplier;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TwoPhaseIterator;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Matches the documents whose vector lies within a radius of a query vector, with the score 0. In a graph it widens the
 * beam until the beam reaches beyond the radius. If the range is too wide for that, or other clauses leave few
 * documents, it tests each document that it is asked about.
 *
 * <p>Confined to the thread of the request, whose allowance it holds. So it equals only itself, and is never cached.
 */
final class VectorRangeQuery extends RequestQuery {
    private static final int FIRST_BEAM_WIDTH = 64;
    private static final int BEAM_GROWTH = 4;

    private final String field;
    private final DistanceMetric metric;
    private final float[] center;
    private final float radius;
    private final double epsilon;
    private final Allowance allowance;

    VectorRangeQuery(
            String field, DistanceMetric metric, float[] center, double radius, double epsilon, Allowance allowance) {
        this.field = field;
        this.metric = metric;
        this.center = center;
        // A distance that a reply has shown with 12 digits must match when it comes back as a radius.
        this.radius = (float) radius;
        this.epsilon = epsilon;
        this.allowance = allowance;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode scoreMode, float boost) {
        return new UncachedWeight(0) {
            @Override
            public @Nullable ScorerSupplier scorerSupplier(LeafReaderContext segment) throws IOException {
                return matchesIn(segment.reader(), scoreMode);
            }
        };
    }

    private @Nullable ScorerSupplier matchesIn(LeafReader segment, ScoreMode scoreMode) throws IOException {
        SegmentSearch search = SegmentSearch.open(segment, field, metric, center, allowance);
        if (search == null) {
            return null;
        }
        return new ConstantScoreScorerSupplier(0, scoreMode, segment.maxDoc()) {
            @Override
            public DocIdSetIterator iterator(long leadCost) throws IOException {
                DocIdSetIterator found = search.hasFurther()
                        ? null
                        : searchGraph(segment, search, (int) Math.min(leadCost, segment.numDocs()));
                return found != null ? found : testEach(search);
            }

            @Override
            public long cost() {
                return segment.maxDoc();
            }
        };
    }

    /** Returns null if it is cheaper to test each of the candidates. */
    private @Nullable DocIdSetIterator searchGraph(LeafReader segment, SegmentSearch search, int candidateCount)
            throws IOException {
        for (int width = FIRST_BEAM_WIDTH; search.prefersGraph(width, candidateCount); width *= BEAM_GROWTH) {
            ScoreDoc[] beam = search.searchGraph(width, segment.getLiveDocs(), candidateCount);
            if (beam == null) {
                return null;
            }
            // The far end of a beam is the least reliable, so the range must end in the nearer half.
            if (-beam[width / 2].score > radius + Math.abs(radius) * epsilon) {
                return withinRadius(beam, segment.maxDoc());
            }
        }
        return null;
    }

    private DocIdSetIterator withinRadius(ScoreDoc[] beam, int maxDoc) {
        allowance.take(maxDoc / Byte.SIZE);
        FixedBitSet matches = new FixedBitSet(maxDoc);
        for (ScoreDoc hit : beam) {
            if (-hit.score <= radius) {
                matches.set(hit.doc);
            }
        }
        return new BitSetIterator(matches, matches.cardinality());
    }

    private DocIdSetIterator testEach(SegmentSearch search) {
        KnnVectorValues.DocIndexIterator documents = search.documents();
        return TwoPhaseIterator.asDocIdSetIterator(new TwoPhaseIterator(documents) {
            @Override
            public boolean matches() throws IOException {
                return search.distance(documents) <= radius;
            }

            @Override
            public float matchCost() {
                return center.length;
            }
        });
    }
}
