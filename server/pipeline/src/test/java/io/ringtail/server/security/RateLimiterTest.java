package io.ringtail.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private static final long MILLI = 1_000_000;
    /** The clock overflows during each test. */
    private final long start = Long.MAX_VALUE - 50 * MILLI;

    private final RateLimiter bucket = new RateLimiter(100, start);

    private long at(long millis) {
        return start + millis * MILLI;
    }

    private int takeAll(long millis) {
        int count = 0;
        while (count < 1000 && bucket.tryTake(at(millis))) {
            count++;
        }
        return count;
    }

    @Test
    void itFillsAtItsRateAndHoldsOneSecond() {
        assertThat(takeAll(0)).isEqualTo(100);
        assertThat(takeAll(250)).isEqualTo(25);
        assertThat(takeAll(60_000)).isEqualTo(100);
        assertThat(bucket.isExhausted(at(60_000))).isFalse();
    }

    @Test
    void borrowersAreServedInOrderAndNobodyOvertakesThem() {
        takeAll(0);
        assertThat(bucket.borrow(10, start) - start).isEqualTo(100 * MILLI);
        assertThat(bucket.borrow(1, start) - start).isEqualTo(110 * MILLI);
        assertThat(takeAll(119)).isZero();
        assertThat(takeAll(120)).isOne();
        assertThat(bucket.isExhausted(at(5_000))).isTrue();
        assertThat(bucket.isExhausted(at(6_000))).isFalse();
    }
}
