package io.ringtail.search.vector;

/** Computes distances between decoded vectors of one size. Confined to one thread. */
final class DistanceKernel {
    /** Below this distance, 1 minus a product has lost too many digits. */
    private static final float CANCELLATION_BOUND = 1e-3f;

    private final DistanceMetric metric;
    private final int dimensions;

    DistanceKernel(DistanceMetric metric, int dimensions) {
        this.metric = metric;
        this.dimensions = dimensions;
    }

    /** The result is finite: a distance that overflows is the largest float of its sign. */
    float distance(float[] a, float[] b) {
        float distance = switch (metric) {
            case L2 -> squaredDistance(a, b);
            case IP -> 1 - product(a, b);
            case COSINE -> cosineDistance(a, b);
        };
        if (Float.isFinite(distance)) {
            return distance;
        }
        return distance < 0 ? -Float.MAX_VALUE : Float.MAX_VALUE;
    }

    private float cosineDistance(float[] a, float[] b) {
        float distance = 1 - product(a, b);
        // For vectors of length 1 both formulas agree. The second gives exactly 0 for equal vectors.
        return distance > CANCELLATION_BOUND ? Math.min(distance, 2) : squaredDistance(a, b) / 2;
    }

    private float product(float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < dimensions; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }

    private float squaredDistance(float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < dimensions; i++) {
            sum += (a[i] - b[i]) * (a[i] - b[i]);
        }
        return sum;
    }
}
