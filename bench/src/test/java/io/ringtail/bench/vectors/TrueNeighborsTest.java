package io.ringtail.bench.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.bench.vectors.TrueNeighbors.Tuning;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrueNeighborsTest {
    private static final int DIMENSIONS = 20;

    /** Points on a line that comes ever nearer to the query. They differ only in the last dimension. */
    private static final VectorSet LINE = new VectorSet(
            100,
            id -> {
                float[] point = new float[DIMENSIONS];
                point[DIMENSIONS - 1] = 100 - id;
                return point;
            },
            List.of(new float[DIMENSIONS]));

    @Test
    void areTheNearestOfThoseThatPassTheFilter() {
        assertThat(new TrueNeighbors(LINE, 1, id -> id % 2 == 0).neighbors().getFirst())
                .containsExactlyInAnyOrder(80, 82, 84, 86, 88, 90, 92, 94, 96, 98);
    }

    @Test
    void tuningFindsTheSmallestEfThatReachesTheGoal() throws IOException {
        TrueNeighbors truth = new TrueNeighbors(LINE, 1, _ -> true);
        assertThat(truth.tune(exactFrom(1))).isEqualTo(new Tuning(10, 1));
        assertThat(truth.tune(exactFrom(37))).isEqualTo(new Tuning(37, 1));
        assertThat(truth.tune(exactFrom(5_000))).isEqualTo(new Tuning(TrueNeighbors.EF_MAX, 0.9));
    }

    /** A server that misses one neighbor below that ef. */
    private static NeighborClient.Source exactFrom(int sufficientEf) {
        return ef -> new NeighborClient() {
            @Override
            public List<Integer> nearest(float[] query) {
                int first = ef >= sufficientEf ? 90 : 89;
                return IntStream.range(first, first + 10).boxed().toList();
            }

            @Override
            public void close() {}
        };
    }
}
