package io.ringtail.bench.load;

import java.util.function.LongSupplier;

/**
 * A clock that stands still while its thread does. The thread reads it after each system call and never sleeps, so a
 * long time between two readings is a pause of its own: a collection, or another process on its core. A pause of the
 * server at the same moment is missed by as much. So a thread that shares its cores with the server counts all time.
 * Confined to that thread.
 */
final class DriverClock {
    /** Longer than sending or reading one batch takes. */
    static final long STEP_NANOS_MAX = 250_000;

    private final LongSupplier realNanos;
    private final long stepNanosMax;
    private long lastRealNanos;
    private long nanos;
    private long pausedNanos;

    DriverClock(LongSupplier realNanos, boolean hasOwnCore) {
        stepNanosMax = hasOwnCore ? STEP_NANOS_MAX : Long.MAX_VALUE;
        this.realNanos = realNanos;
    }

    void start() {
        lastRealNanos = realNanos.getAsLong();
    }

    /** Since the start, without pauses. */
    long nanos() {
        long stepNanos = realNanos.getAsLong() - lastRealNanos;
        lastRealNanos += stepNanos;
        long countedNanos = Math.min(stepNanos, stepNanosMax);
        pausedNanos += stepNanos - countedNanos;
        nanos += countedNanos;
        return nanos;
    }

    long pausedNanos() {
        return pausedNanos;
    }
}
