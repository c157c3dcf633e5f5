package io.ringtail.server.loop;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Has an event loop that serves many clients at once look for the next request for a moment before it sleeps. Waking
 * the loop would cost the sender an interrupt between cores. Polling takes at most half as long as the work that has
 * earned it, and pauses when it finds nothing, as on a core that the clients share. Confined to its loop.
 */
public final class BusyPoll implements SelectStrategy {
    static final long POLL_NANOS = 50_000;
    /** Clients in one turn. A few clients gain too little for the CPU time. */
    static final int CROWD = 4;

    private static final long CROWD_REMEMBERED_NANOS = 20_000_000;
    /** Between two looks. A look takes a lock that senders need, and slows a thread on the same physical core. */
    private static final long REST_NANOS = 5_000;

    private static final long CREDIT_NANOS_MAX = 2_000_000;
    private static final int MISSES_MAX = 3;
    private static final int PAUSES_PER_CLOCK_READ = 16;

    private final LongSupplier nanos;
    private long crowdedUntilNanos;
    private long creditNanos;
    private int misses;

    public BusyPoll(LongSupplier nanos) {
        this.nanos = nanos;
        crowdedUntilNanos = nanos.getAsLong();
    }

    public void served(int clients, long beginNanos, long tookNanos) {
        if (clients >= CROWD) {
            crowdedUntilNanos = beginNanos + CROWD_REMEMBERED_NANOS;
        }
        boolean isCrowded = beginNanos - crowdedUntilNanos < 0;
        creditNanos = isCrowded ? Math.min(CREDIT_NANOS_MAX, creditNanos + tookNanos / 2) : 0;
    }

    @Override
    public int calculateStrategy(IntSupplier readyNow, boolean hasTasks) throws Exception {
        if (hasTasks) {
            return readyNow.get();
        }
        if (creditNanos <= 0) {
            return SELECT;
        }
        long beginNanos = nanos.getAsLong();
        long spentNanos = 0;
        int ready = readyNow.get();
        while (ready == 0 && spentNanos < POLL_NANOS) {
            restUntil(beginNanos + spentNanos + REST_NANOS);
            ready = readyNow.get();
            spentNanos = nanos.getAsLong() - beginNanos;
        }
        // What was there at the first look says nothing about polling.
        if (spentNanos > 0) {
            misses = ready == 0 || spentNanos >= POLL_NANOS ? Math.min(MISSES_MAX, misses + 1) : 0;
            creditNanos = misses == MISSES_MAX ? -CREDIT_NANOS_MAX : creditNanos - spentNanos;
        }
        return ready == 0 ? SELECT : ready;
    }

    private void restUntil(long endNanos) {
        while (nanos.getAsLong() - endNanos < 0) {
            for (int i = 0; i < PAUSES_PER_CLOCK_READ; i++) {
                Thread.onSpinWait();
            }
        }
    }
}
