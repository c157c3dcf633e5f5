package io.ringtail.search.vector;

import java.io.IOException;
import org.apache.lucene.codecs.lucene95.HasIndexSlice;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/**
 * Compares the vectors of a segment with one target, for Lucene's graph code. Lucene wants a higher score for a nearer
 * vector, so the score is the negated distance. Lucene's own scores, such as 1 / (1 + distance), would round small
 * distances away.
 *
 * <p>Confined to one thread.
 */
final class DistanceScorer extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
    /** The target is not one of the segment's vectors. */
    private static final int QUERY = -1;

    /** Changes a score by at most 3 parts in 100,000. */
    private static final int NOISE_BITS = 8;

    /** The upper bits of a product with this number are a good hash. */
    private static final long FIBONACCI_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private final FloatVectorValues vectors;
    private final DistanceKernel kernel;
    private final float[] target;
    private int targetOrdinal = QUERY;

    /** Nobody needs this sum, but without it the compiler would drop the reads of {@link #prefetch}. */
    private int prefetched;

    /** @param target is overwritten by {@link #setScoringOrdinal}, which only the builder of a graph calls */
    DistanceScorer(FloatVectorValues vectors, DistanceMetric metric, float[] target) {
        super(vectors);
        this.vectors = vectors;
        this.kernel = new DistanceKernel(metric, target.length);
        this.target = target;
    }

    float distance(float[] vector) {
        return kernel.distance(target, vector);
    }

    @Override
    public float score(int ordinal) throws IOException {
        float score = -distance(vectors.vectorValue(ordinal));
        return targetOrdinal == QUERY ? score : breakTies(score, ordinal);
    }

    /**
     * Lucene drops a link if another neighbor is at least as near to the link's end. So a vector that has a copy would
     * keep only the link to its copy, and searches would get stuck among copies. Noise in the last bits of a score
     * makes copies differ. It depends only on the pair of vectors, in either order.
     */
    private float breakTies(float score, int ordinal) {
        long pair = (long) Math.min(ordinal, targetOrdinal) << Integer.SIZE | Math.max(ordinal, targetOrdinal);
        int noise = (int) (pair * FIBONACCI_MULTIPLIER >>> (Long.SIZE - NOISE_BITS));
        return Float.intBitsToFloat(Float.floatToRawIntBits(score) ^ noise);
    }

    @Override
    public float bulkScore(int[] ordinals, float[] scores, int count) throws IOException {
        prefetch(ordinals, count);
        return super.bulkScore(ordinals, scores, count);
    }

    /**
     * A search of a graph mostly waits for memory. Reading both ends of all vectors first lets the processor wait for
     * them at the same time.
     */
    private void prefetch(int[] ordinals, int count) throws IOException {
        if (vectors instanceof HasIndexSlice file && file.getSlice() instanceof RandomAccessInput bytes) {
            long size = (long) target.length * Float.BYTES;
            for (int i = 0; i < count; i++) {
                long offset = ordinals[i] * size;
                prefetched += bytes.readByte(offset) + bytes.readByte(offset + size - 1);
            }
        }
    }

    @Override
    public void setScoringOrdinal(int ordinal) throws IOException {
        targetOrdinal = ordinal;
        System.arraycopy(vectors.vectorValue(ordinal), 0, target, 0, target.length);
    }
}
