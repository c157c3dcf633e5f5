package io.ringtail.search.vector;

import java.io.IOException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/**
 * Compares the vectors of a segment with one target, for Lucene's graph code. Lucene wants a higher score for a nearer
 * vector, so the score is the negated distance. Lucene's own scores, such as 1 / (1 + distance), would round small
 * distances away.
 *
 * <p>Confined to one thread.
 */
final class DistanceScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
    private final FloatVectorValues vectors;
    private final DistanceKernel kernel;
    private final float[] target;

    /** @param target is overwritten by {@link #setScoringOrdinal}, which only the builder of a graph calls */
    DistanceScorer(FloatVectorValues vectors, DistanceMetric metric, float[] target) {
        super(vectors);
        this.vectors = vectors;
        this.kernel = new DistanceKernel(metric, target.length);
        this.target = target;
    }

    float distance(int ordinal) throws IOException {
        return kernel.distance(target, vectors.vectorValue(ordinal));
    }

    @Override
    public float score(int ordinal) throws IOException {
        return -distance(ordinal);
    }

    @Override
    public void setScoringOrdinal(int ordinal) throws IOException {
        System.arraycopy(vectors.vectorValue(ordinal), 0, target, 0, target.length);
    }
}
