package io.ringtail.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class YieldingTest {
    private static final long WORK_NANOS = 100_000_000;
    private static final long STEP_NANOS = 10_000;

    private long nowNanos;
    private int offers;

    private void work(long nanosLostByAnOffer) {
        Yielding yielding = new Yielding(() -> nowNanos, () -> {
            offers++;
            nowNanos += nanosLostByAnOffer;
        });
        for (long worked = 0; worked < WORK_NANOS; worked += STEP_NANOS) {
            yielding.maybeYield();
            nowNanos += STEP_NANOS;
        }
    }

    @Test
    void anEventLoopGetsTheProcessorAtEveryInterval() {
        work(30_000);
        assertThat(offers).isEqualTo(WORK_NANOS / Yielding.INTERVAL_NANOS);
    }

    @Test
    void otherProcessesGetAtMostHalfOfTheTime() {
        work(4_000_000);
        assertThat(nowNanos).isEqualTo(2 * WORK_NANOS);
    }
}
