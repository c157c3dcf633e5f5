package io.ringtail.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.clock.HybridLogicalClock;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeClockTest {
    private static final long START_MILLIS = 1_750_000_000_000L;

    private long wallMillis = START_MILLIS;
    private final NodeClock clock = new NodeClock(() -> wallMillis, 0, NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());

    /** A long command asks for the refusal once, and makes versions later. Other nodes would not follow them. */
    @Test
    void aWallClockThatHasJumpedAheadMakesNoVersionsUntilItIsConfirmed() {
        long before = clock.tick();
        wallMillis += TimeUnit.DAYS.toMillis(1);

        assertThat(clock.tick()).isEqualTo(before + 1);

        clock.confirm(0);

        assertThat(HybridLogicalClock.millis(clock.tick())).isEqualTo(wallMillis);
    }
}
