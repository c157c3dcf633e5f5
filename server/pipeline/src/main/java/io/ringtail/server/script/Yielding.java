package io.ringtail.server.script;

import java.util.function.LongSupplier;

/**
 * Offers a thread's processor to others often, but gives away at most half of the thread's time.
 *
 * <p>An event loop that takes the processor gives it back within microseconds. On a busy machine another process takes
 * it for a whole time slice. So after each offer the thread runs at least as long as that offer has kept it waiting.
 *
 * <p>Confined to the thread.
 */
final class Yielding {
    static final long INTERVAL_NANOS = 200_000;

    private final LongSupplier clockNanos;
    private final Runnable offer;
    private long nextOfferNanos;

    Yielding(LongSupplier clockNanos, Runnable offer) {
        this.clockNanos = clockNanos;
        this.offer = offer;
        nextOfferNanos = clockNanos.getAsLong();
    }

    void maybeYield() {
        long beforeNanos = clockNanos.getAsLong();
        if (beforeNanos - nextOfferNanos >= 0) {
            offer.run();
            long afterNanos = clockNanos.getAsLong();
            nextOfferNanos = afterNanos + Math.max(INTERVAL_NANOS, afterNanos - beforeNanos);
        }
    }
}
