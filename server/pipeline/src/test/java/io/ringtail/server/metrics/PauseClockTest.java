package io.ringtail.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseClockTest {
    private final AtomicLong askedCount = new AtomicLong();
    private final PauseClock clock = new PauseClock(askedCount::incrementAndGet);

    @Test
    void itAsksAgainAfterACollection() {
        long before = clock.read(0);
        System.gc();
        assertThat(clock.read(0)).isGreaterThan(before);
    }

    @Test
    void itAsksAgainWhenItsAnswerIsOld() {
        long before = clock.read(0);
        assertThat(clock.read(PauseClock.AGE_NANOS_MAX)).isGreaterThan(before);
    }

    /** Other tests may cause some collections meanwhile. */
    @Test
    void itSeldomAsksOtherwise() {
        long last = 0;
        for (int nanos = 0; nanos < 1000; nanos++) {
            last = clock.read(nanos);
        }
        assertThat(last).isBetween(1L, 100L);
    }
}
