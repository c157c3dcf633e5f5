package io.ringtail.cluster.clock;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A hybrid logical clock: 48 bits of milliseconds since 1970, 16 bits of counter, in one unsigned long.
 *
 * <p>Safe for concurrent use.
 *
 * <p>Invariant: every {@link #tick} is greater than every tick and every {@link #observe observed} time before it,
 * whatever the wall clock does. When the wall clock stands still or goes back, the counter goes on, and carries into
 * the milliseconds when it is full.
 *
 * <p>Source: Kulkarni, Demirbas et al., "Logical Physical Clocks and Consistent Snapshots in Globally Distributed
 * Databases", 2014.
 */
public final class HybridLogicalClock {
    private static final int COUNTER_BITS = 16;

    /** The middle of an array, because all event loops write it: nothing else is to share its cache line. */
    private static final int LAST = 8;

    private final AtomicLongArray padded = new AtomicLongArray(2 * LAST);

    /** @param last what every tick must be greater than: the greatest time in the store this clock serves */
    public HybridLogicalClock(long last) {
        padded.set(LAST, last);
    }

    /** The time of a new event, when the wall clock shows {@code wallMillis}. */
    public long tick(long wallMillis) {
        long wall = wallMillis << COUNTER_BITS;
        long next = padded.incrementAndGet(LAST);
        return Long.compareUnsigned(wall, next) <= 0
                ? next
                : padded.accumulateAndGet(LAST, wall, (last, least) -> later(last + 1, least));
    }

    /** Takes note of a time from elsewhere, which all later ticks are to exceed. */
    public void observe(long time) {
        if (Long.compareUnsigned(time, last()) > 0) {
            long ignored = padded.accumulateAndGet(LAST, time, HybridLogicalClock::later);
        }
    }

    private static long later(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    /** The greatest time given out or observed. */
    public long last() {
        return padded.get(LAST);
    }

    /** The milliseconds of a hybrid time. */
    public static long millis(long time) {
        return time >>> COUNTER_BITS;
    }

    /** The greatest time whose {@link #millis} are these. */
    public static long lastOf(long millis) {
        return millis << COUNTER_BITS | (1L << COUNTER_BITS) - 1;
    }
}
