package io.ringtail.engine.io;

import java.util.function.LongSupplier;

/**
 * Has a background thread offer its core to others five times a millisecond. A low priority alone does not do that:
 * once Linux has picked a thread, an event loop on the same core may wait until the next tick, which takes 4 ms.
 *
 * <p>On a core that is always busy, these offers would leave the thread almost no time. So it earns them: it gives away
 * at most {@value #GIVEN_PER_WORKED} times as long as it has worked. {@link ThreadNice} keeps one for each thread that
 * gives way. Confined to that thread.
 */
public final class Courtesy {
    static final long INTERVAL_NANOS = 200_000;
    static final int GIVEN_PER_WORKED = 4;

    /** Lasts through a burst of requests, or a collection. */
    private static final long CREDIT_NANOS_MAX = 100_000_000;
    /** Between two readings of the clock. */
    private static final int LOOK_BYTES = 16 << 10;
    /** What a record costs beside its bytes. */
    private static final int RECORD_BYTES = 256;

    private final LongSupplier clockNanos;
    private final Runnable offer;
    private long unseenBytes;
    private long sinceNanos;
    private long creditNanos = CREDIT_NANOS_MAX;

    Courtesy(LongSupplier clockNanos, Runnable offer) {
        this.clockNanos = clockNanos;
        this.offer = offer;
        sinceNanos = clockNanos.getAsLong();
    }

    /** Called after each record that the thread has handled. The thread holds no lock that an event loop needs. */
    public void worked(long recordBytes) {
        unseenBytes += recordBytes + RECORD_BYTES;
        if (unseenBytes >= LOOK_BYTES) {
            unseenBytes = 0;
            maybeOffer();
        }
    }

    private void maybeOffer() {
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - sinceNanos < INTERVAL_NANOS) {
            return;
        }
        // A longer interval earns no more, because the thread may have waited during it.
        creditNanos = Math.min(CREDIT_NANOS_MAX, creditNanos + GIVEN_PER_WORKED * INTERVAL_NANOS);
        sinceNanos = nowNanos;
        if (creditNanos > 0) {
            offer.run();
            sinceNanos = clockNanos.getAsLong();
            creditNanos = Math.max(-CREDIT_NANOS_MAX, creditNanos - (sinceNanos - nowNanos));
        }
    }
}
