package io.ringtail.cluster.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long PAGE = TransferPage.MAX_BYTES;
    private static final long FAST_MICROS = 800;

    private final Pace pace = new Pace();
    private long nowNanos = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5);

    /** Microseconds of rest after a page that took so many, so many milliseconds after the one before. */
    private long restAfter(long millis, long tookMicros) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        return TimeUnit.NANOSECONDS.toMicros(pace.restNanos(PAGE, TimeUnit.MICROSECONDS.toNanos(tookMicros), nowNanos));
    }

    private void settle() {
        for (int i = 0; i < 1000; i++) {
            long ignored = restAfter(Pace.SETTLING_MILLIS, FAST_MICROS);
        }
    }

    @Test
    void restsAreLongAtFirstAndHalvedUntilTheyAreShort() {
        long burden = FAST_MICROS / 8;
        assertThat(restAfter(0, FAST_MICROS)).isEqualTo(Pace.FIRST_REST * burden);
        assertThat(restAfter(Pace.SETTLING_MILLIS - 1, FAST_MICROS)).isEqualTo(Pace.FIRST_REST * burden);
        assertThat(restAfter(1, FAST_MICROS)).isEqualTo(Pace.FIRST_REST / 2 * burden);
        assertThat(restAfter(Pace.SETTLING_MILLIS, FAST_MICROS)).isEqualTo(Pace.FIRST_REST / 4 * burden);
        settle();
        assertThat(restAfter(0, FAST_MICROS)).isEqualTo(Pace.REST * burden);
    }

    @Test
    void whatAPageTookBeyondTheFastestIsMadeUpForManyTimes() {
        settle();
        assertThat(restAfter(0, 10 * FAST_MICROS)).isEqualTo(Pace.REST * 9 * FAST_MICROS);
    }

    @Test
    void aMachineThatStaysBusyDoesNotKeepAHandOverRestingForSeconds() {
        long ignored = restAfter(0, FAST_MICROS);
        assertThat(restAfter(0, 60_000_000)).isEqualTo(2_000_000);
        settle();
        assertThat(restAfter(0, 60_000_000)).isEqualTo(250_000);
        assertThat(pace.restNanos(PAGE / 2, 60_000_000_000L, nowNanos)).as("half a page").isEqualTo(125_000_000);
        assertThat(pace.restNanos(0, 60_000_000_000L, nowNanos)).as("a small page").isEqualTo(50_000_000);
    }

    @Test
    void whoHasRestedForLongBeginsSlowlyAgainAndForgetsHowFastItWas() {
        settle();
        assertThat(restAfter(Pace.IDLE_MILLIS, FAST_MICROS)).isEqualTo(Pace.REST * FAST_MICROS / 8);
        assertThat(restAfter(Pace.IDLE_MILLIS + 1, 2 * FAST_MICROS)).isEqualTo(Pace.FIRST_REST * 2 * FAST_MICROS / 8);
    }

    @Test
    void smallPagesAreNotWaitedForLong() {
        assertThat(pace.restNanos(0, 1000, nowNanos)).isEqualTo(3000);
        assertThat(restAfter(Pace.SETTLING_MILLIS, FAST_MICROS)).as("nothing had begun").isEqualTo(Pace.FIRST_REST * FAST_MICROS / 8);
    }
}
