package io.ringtail.bench.vectors;

import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Seeded vectors that resemble embeddings of texts. They lie in overlapping clusters in a space of few dimensions,
 * which is projected into 384 and gets some noise. Vectors that are random in all dimensions would not do, because they
 * all have nearly the same distance. Immutable.
 */
final class ClusteredVectors {
    private static final long SEED = 384;
    private static final int DIMENSIONS = 384;
    private static final int LATENT_DIMENSIONS = 32;
    private static final int CLUSTERS = 1_000;

    /** The deviation within a cluster. That of the centers is 1. */
    private static final double SPREAD = 0.6;

    private static final float NOISE = 1;

    private final float[][] centers;
    private final float[][] axes;

    private ClusteredVectors() {
        SplittableRandom random = new SplittableRandom(SEED);
        centers = gaussian(CLUSTERS, LATENT_DIMENSIONS, random);
        axes = gaussian(LATENT_DIMENSIONS, DIMENSIONS, random);
    }

    static VectorSet generate(int count) {
        ClusteredVectors vectors = new ClusteredVectors();
        return new VectorSet(
                count,
                vectors::vector,
                IntStream.range(count, count + VectorSet.QUERIES)
                        .mapToObj(vectors::vector)
                        .toList());
    }

    private static float[][] gaussian(int rows, int columns, SplittableRandom random) {
        float[][] matrix = new float[rows][columns];
        for (float[] row : matrix) {
            for (int i = 0; i < columns; i++) {
                row[i] = (float) random.nextGaussian();
            }
        }
        return matrix;
    }

    private float[] vector(int id) {
        SplittableRandom random = new SplittableRandom(SEED + 1 + id);
        float[] center = centers[random.nextInt(CLUSTERS)];
        float[] vector = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++) {
            vector[i] = random.nextFloat(-NOISE, NOISE);
        }
        for (int latent = 0; latent < LATENT_DIMENSIONS; latent++) {
            float coordinate = (float) random.nextGaussian(center[latent], SPREAD);
            float[] axis = axes[latent];
            for (int i = 0; i < DIMENSIONS; i++) {
                vector[i] += coordinate * axis[i];
            }
        }
        return vector;
    }
}
