package io.ringtail.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CourtesyTest {
    private static final long WORK_NANOS = 1_000_000_000;
    private static final long STEP_NANOS = 50_000;

    private long nowNanos;
    private int offers;

    private void work(long nanosLostByAnOffer) {
        Courtesy courtesy = new Courtesy(() -> nowNanos, () -> {
            offers++;
            nowNanos += nanosLostByAnOffer;
        });
        for (long worked = 0; worked < WORK_NANOS; worked += STEP_NANOS) {
            nowNanos += STEP_NANOS;
            courtesy.worked(20_000);
        }
    }

    @Test
    void anEventLoopThatIsBusyMostOfTheTimeGetsTheCoreAtEveryInterval() {
        work(3 * Courtesy.INTERVAL_NANOS);
        assertThat(offers).isEqualTo(WORK_NANOS / Courtesy.INTERVAL_NANOS);
    }

    @Test
    void theThreadKeepsAFifthOfACoreThatIsAlwaysBusy() {
        work(4_000_000);
        assertThat((double) WORK_NANOS / nowNanos).isBetween(0.19, 0.21);
    }
}
