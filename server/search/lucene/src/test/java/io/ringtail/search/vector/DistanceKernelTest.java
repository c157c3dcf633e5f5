package io.ringtail.search.vector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ringtail.search.vector.VectorOptions.Algorithm;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DistanceKernelTest {
    private final Random random = TrialIndex.seededRandom();

    @ParameterizedTest
    @EnumSource
    void distanceEqualsPlainArithmeticForAllTypes(DistanceMetric metric) {
        for (int dimensions : new int[] {1, 2, 31, 32, 33, 63, 64, 101, 384}) {
            DistanceKernel kernel = new DistanceKernel(metric, dimensions);
            for (ElementType type : ElementType.values()) {
                VectorOptions options = new VectorOptions(Algorithm.FLAT, type, dimensions, metric, 16, 200, 10, 0.01);
                // Every type holds these numbers exactly, and a float holds their sums.
                double[] a = random.ints(dimensions, 1, 128).asDoubleStream().toArray();
                double[] b = random.ints(dimensions, 1, 128).asDoubleStream().toArray();
                double expected = switch (metric) {
                    case L2 -> product(a, a) - 2 * product(a, b) + product(b, b);
                    case IP -> 1 - product(a, b);
                    case COSINE -> 1 - product(a, b) / Math.sqrt(product(a, a) * product(b, b));
                };

                assertThat((double) kernel.distance(options.fromNumbers(a), options.fromNumbers(b)))
                        .as("%d of %s", dimensions, type)
                        .isCloseTo(expected, within(2e-6));
            }
        }
    }

    @Test
    void cosineDistanceIsZeroForEqualVectorsAndOneForTheZeroVector() {
        VectorOptions options = TrialIndex.options(Algorithm.FLAT, 50, DistanceMetric.COSINE, 16, 200);
        DistanceKernel kernel = new DistanceKernel(DistanceMetric.COSINE, 50);
        for (int i = 0; i < 20; i++) {
            float[] vector = options.fromNumbers(random.doubles(50).toArray());

            assertThat(kernel.distance(vector, vector)).isZero();
            assertThat(kernel.distance(vector, new float[50])).isOne();
        }
    }

    @Test
    void distanceThatOverflowsIsTheLargestFloat() {
        float[] huge = {1e30f, 1e30f};
        DistanceKernel product = new DistanceKernel(DistanceMetric.IP, 2);

        assertThat(new DistanceKernel(DistanceMetric.L2, 2).distance(huge, new float[2]))
                .isEqualTo(Float.MAX_VALUE);
        assertThat(product.distance(huge, huge)).isEqualTo(-Float.MAX_VALUE);
        assertThat(product.distance(huge, new float[] {1e30f, -1e30f})).isEqualTo(Float.MAX_VALUE);
    }

    private static double product(double[] a, double[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }
}
