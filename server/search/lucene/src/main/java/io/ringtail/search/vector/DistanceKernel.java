package io.ringtail.search.vector;

/**
 * Computes distances between decoded vectors of one size, in loops that the JIT compiler turns into vector
 * instructions. So the incubating Vector API is not needed. Confined to one thread.
 *
 * <p>The loops look odd for two reasons. Measure before you change them: a plain loop takes several times as long.
 *
 * <ol>
 *   <li>The compiler must keep the order of a sum of floats, so it cannot vectorize {@code sum += term}. Here each term
 *       is added to the running sum that lies {@link #LANES} places earlier in an array. That makes so many independent
 *       sums, which end in the last places of the array.
 *   <li>The launcher allows the compiler only five rounds of loop optimization, and a loop that takes one element at a
 *       time needs six. These loops take two. Five rounds suffice only for a method with nothing else in it, so
 *       {@code packaging/jvm.sh} names the two methods and forbids inlining them.
 * </ol>
 */
final class DistanceKernel {
    /** Two registers of AVX-512. With more lanes, adding them up at the end costs more than the loop gains. */
    private static final int LANES = 32;

    /** Below this distance, 1 minus a product has lost too many digits. */
    private static final float CANCELLATION_BOUND = 1e-3f;

    private final DistanceMetric metric;

    /**
     * An even number. It is 0 for short vectors, or the compiler would learn that the loops are not worth vectorizing.
     */
    private final int elementsInLanes;

    /** The first {@link #LANES} places stay 0. */
    private final float[] sums;

    DistanceKernel(DistanceMetric metric, int dimensions) {
        this.metric = metric;
        this.elementsInLanes = dimensions < LANES ? 0 : dimensions & ~1;
        this.sums = new float[LANES + elementsInLanes];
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
        if (elementsInLanes > 0) {
            addProducts(a, b, sums);
            sum = sumOfLanes();
        }
        for (int i = elementsInLanes; i < a.length; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }

    private float squaredDistance(float[] a, float[] b) {
        float sum = 0;
        if (elementsInLanes > 0) {
            addSquaredDifferences(a, b, sums);
            sum = sumOfLanes();
        }
        for (int i = elementsInLanes; i < a.length; i++) {
            float difference = a[i] - b[i];
            sum += difference * difference;
        }
        return sum;
    }

    private static void addProducts(float[] a, float[] b, float[] sums) {
        for (int i = 0; i < a.length - 1; i += 2) {
            sums[i + LANES] = sums[i] + a[i] * b[i];
            sums[i + LANES + 1] = sums[i + 1] + a[i + 1] * b[i + 1];
        }
    }

    private static void addSquaredDifferences(float[] a, float[] b, float[] sums) {
        for (int i = 0; i < a.length - 1; i += 2) {
            float even = a[i] - b[i];
            sums[i + LANES] = sums[i] + even * even;
            float odd = a[i + 1] - b[i + 1];
            sums[i + LANES + 1] = sums[i + 1] + odd * odd;
        }
    }

    private float sumOfLanes() {
        // Four sums, so that an addition need not wait for the one before it.
        float first = 0;
        float second = 0;
        float third = 0;
        float fourth = 0;
        for (int i = sums.length - LANES; i < sums.length; i += 4) {
            first += sums[i];
            second += sums[i + 1];
            third += sums[i + 2];
            fourth += sums[i + 3];
        }
        return (first + second) + (third + fourth);
    }
}
