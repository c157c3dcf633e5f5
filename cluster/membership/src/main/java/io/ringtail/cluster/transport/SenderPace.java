package io.ringtail.cluster.transport;

/**
 * The time that a loop asks each sender to leave between two messages with forwarded commands. The leader of a popular
 * key hears from all other nodes, and one socket read and write for each command would fill its loop. So it moderates
 * them, as a network card moderates interrupts: the same commands come in fewer messages.
 *
 * <p>Only a loop that handles more messages than its senders report keeps a pace. Confined to its loop.
 */
final class SenderPace {
    static final int MILLIS_MAX = 100;

    /** The pace changes once in this time. */
    static final long WINDOW_NANOS = 100_000_000;

    /** A pace that has not been renewed for so long is void. */
    static final long VALID_NANOS = 3 * WINDOW_NANOS;

    /** Busy senders report most often, so a loop settles some percent higher. Less tolerance costs throughput. */
    private static final double TOLERATED_RATIO = 1.05;

    /** Senders learn of a change late, so a whole correction would overshoot. */
    private static final double GAIN = 0.7;

    private static final double REPORT_WEIGHT = 1.0 / 16;

    private final int unpacedPerSecond;
    private long windowStartNanos;
    private long forwardedCount;
    private long messageCount;
    private int ownPerSecond;
    private double sendersPerSecond;
    private double nanos;
    private volatile long keptUntilNanos;

    /** @param unpacedPerSecond so many messages with forwarded commands are never held back */
    SenderPace(int unpacedPerSecond, long nowNanos) {
        this.unpacedPerSecond = unpacedPerSecond;
        keptUntilNanos = nowNanos;
        windowStartNanos = nowNanos;
    }

    /** Rounded down, because timers cannot keep a shorter time. So a few senders never wait. */
    int millis() {
        return (int) (nanos / 1e6);
    }

    /** The messages of all kinds that this loop has sent and received, by the last window; 0 before the first. */
    int messagesPerSecond(long nowNanos) {
        if (nowNanos - windowStartNanos > VALID_NANOS) {
            // Nothing is forwarded to this loop, so nothing else ends its window.
            endWindow(0, nowNanos);
        }
        return ownPerSecond;
    }

    /** Takes note of a sender's {@link #messagesPerSecond}. */
    void reported(int perSecond) {
        if (perSecond > 0) {
            sendersPerSecond += (perSecond - sendersPerSecond) * (sendersPerSecond == 0 ? 1 : REPORT_WEIGHT);
        }
    }

    /** Returns {@link #millis} for an answer. */
    int tell(Loop loop) {
        if (millis() > 0) {
            keptUntilNanos = loop.nanoTime() + VALID_NANOS + WINDOW_NANOS;
        }
        return millis();
    }

    /** Whether a sender may still hold commands back. For any thread. */
    boolean mayBeKept(long nowNanos) {
        return keptUntilNanos - nowNanos > 0;
    }

    /** Counts one that is sent or received. */
    void countMessage() {
        messageCount++;
    }

    /**
     * Says that a counted message has forwarded commands. Returns whether a new window has begun.
     *
     * @param senderCount of the present window
     */
    boolean countForwarded(int senderCount, long nowNanos) {
        forwardedCount++;
        if (nowNanos - windowStartNanos < WINDOW_NANOS) {
            return false;
        }
        endWindow(senderCount, nowNanos);
        return true;
    }

    private void endWindow(int senderCount, long nowNanos) {
        long windowNanos = nowNanos - windowStartNanos;
        ownPerSecond = (int) (messageCount * 1e9 / windowNanos);
        nanos = windowNanos > VALID_NANOS ? 0 : correctedNanos(senderCount, forwardedCount * 1e9 / windowNanos);
        windowStartNanos = nowNanos;
        forwardedCount = 0;
        messageCount = 0;
    }

    private double correctedNanos(int senderCount, double forwardedPerSecond) {
        double surplusPerSecond = ownPerSecond - sendersPerSecond * TOLERATED_RATIO;
        // Each bundle that stays away saves its answer too.
        double wantedPerSecond = Math.max(unpacedPerSecond, forwardedPerSecond - surplusPerSecond / 2);
        double missingNanos = senderCount * (1e9 / wantedPerSecond - 1e9 / forwardedPerSecond);
        double nanosMax = Math.min(senderCount * 1e9 / unpacedPerSecond, MILLIS_MAX * 1e6);
        return Math.clamp(nanos + GAIN * missingNanos, 0, nanosMax);
    }
}
