package io.ringtail.search.vector;

import java.io.IOException;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/**
 * Gives Lucene a {@link DistanceScorer} wherever it would use a scorer of its own. A segment records the metric of a
 * field as one of Lucene's similarity functions. Immutable.
 */
final class DistanceScorers implements FlatVectorsScorer {
    static VectorSimilarityFunction similarityOf(DistanceMetric metric) {
        return switch (metric) {
            case L2 -> VectorSimilarityFunction.EUCLIDEAN;
            case IP -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
            // Lucene's COSINE does not allow the zero vector.
            case COSINE -> VectorSimilarityFunction.DOT_PRODUCT;
        };
    }

    private static DistanceMetric metricOf(VectorSimilarityFunction similarity) {
        return switch (similarity) {
            case EUCLIDEAN -> DistanceMetric.L2;
            case MAXIMUM_INNER_PRODUCT -> DistanceMetric.IP;
            case DOT_PRODUCT -> DistanceMetric.COSINE;
            case COSINE -> throw new IllegalArgumentException("No vector field has the similarity " + similarity);
        };
    }

    @Override
    public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
            VectorSimilarityFunction similarity, KnnVectorValues vectors) {
        return new ScorerSource((FloatVectorValues) vectors, metricOf(similarity));
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction similarity, KnnVectorValues vectors, float[] target) {
        return new DistanceScorer((FloatVectorValues) vectors, metricOf(similarity), target);
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(
            VectorSimilarityFunction similarity, KnnVectorValues vectors, byte[] target) {
        throw new IllegalArgumentException("Vector fields hold floats, not bytes");
    }

    private record ScorerSource(FloatVectorValues vectors, DistanceMetric metric)
            implements RandomVectorScorerSupplier {
        @Override
        public UpdateableRandomVectorScorer scorer() throws IOException {
            return new DistanceScorer(vectors.copy(), metric, new float[vectors.dimension()]);
        }

        @Override
        public RandomVectorScorerSupplier copy() {
            // Each scorer has its own copy of the values.
            return this;
        }
    }
}
