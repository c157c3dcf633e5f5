package io.ringtail.cluster.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.antientropy.CyclePlanner.Cycle;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CyclePlannerTest {
    private static final long INTERVAL_MILLIS = 60_000;

    private final CyclePlanner planner = new CyclePlanner();

    private long run(long recordCount, boolean isWhole) {
        return planner.end(planner.begin(INTERVAL_MILLIS, recordCount), isWhole, INTERVAL_MILLIS);
    }

    @Test
    void theFirstCycleTakesTimeByItsRecords() {
        assertThat(planner.begin(INTERVAL_MILLIS, 0)).isEqualTo(new Cycle(0, true));
        assertThat(planner.begin(INTERVAL_MILLIS, 50_000)).isEqualTo(new Cycle(5_000, true));
        assertThat(planner.begin(INTERVAL_MILLIS, 50_000_000)).isEqualTo(new Cycle(INTERVAL_MILLIS, true));
    }

    @Test
    void aBriskCycleThatFailsIsTriedAgainEverMoreSeldom() {
        assertThat(LongStream.generate(() -> run(0, false)).limit(8))
                .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, INTERVAL_MILLIS, INTERVAL_MILLIS);
    }

    @Test
    void aLargeStoreIsComparedOnceInAnIntervalEvenIfThatFails() {
        assertThat(run(50_000_000, false)).isEqualTo(INTERVAL_MILLIS);
    }

    @Test
    void afterAWholeCycleEachTakesTheIntervalAndFewCompareAll() {
        assertThat(run(0, true)).isEqualTo(INTERVAL_MILLIS);
        assertThat(run(0, false)).isEqualTo(INTERVAL_MILLIS);

        assertThat(Stream.generate(() -> planner.begin(INTERVAL_MILLIS, 0)).limit(120))
                .allMatch(cycle -> cycle.spanMillis() == INTERVAL_MILLIS)
                .filteredOn(Cycle::comparesAll)
                .hasSize(2);
    }
}
