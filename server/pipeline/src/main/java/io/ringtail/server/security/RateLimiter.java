package io.ringtail.server.security;

/**
 * A token bucket that holds the tokens of one second, and lends those of the future. A caller that borrows waits until
 * its tokens are due. So callers on all threads are served in the order of their calls, and nobody polls. Safe for
 * concurrent use; the caller brings the time.
 */
public final class RateLimiter {
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** A bucket counts as exhausted for so long after a wait has ended. */
    private static final long EXHAUSTED_NANOS = 5 * SECOND_NANOS;

    private final int tokensPerSecond;
    /** When the last token that was taken is due. Guarded by {@code this}, as is the next field. */
    private long dueNanos;

    private long exhaustedUntilNanos;

    /** Makes a full bucket. */
    public RateLimiter(int tokensPerSecond, long nowNanos) {
        this.tokensPerSecond = tokensPerSecond;
        dueNanos = nowNanos - SECOND_NANOS;
        exhaustedUntilNanos = nowNanos;
    }

    public int tokensPerSecond() {
        return tokensPerSecond;
    }

    /** Takes one token if it is there now. */
    public synchronized boolean tryTake(long nowNanos) {
        long nextNanos = dueAfter(1, nowNanos);
        if (nextNanos - nowNanos > 0) {
            return false;
        }
        dueNanos = nextNanos;
        return true;
    }

    /** Takes tokens that are not there yet, and returns the time from which they may be used. */
    public synchronized long borrow(int count, long nowNanos) {
        dueNanos = dueAfter(count, nowNanos);
        exhaustedUntilNanos = dueNanos + EXHAUSTED_NANOS;
        return dueNanos;
    }

    private long dueAfter(int count, long nowNanos) {
        return nowNanos
                + Math.max(dueNanos - nowNanos, -SECOND_NANOS)
                + Math.ceilDiv(count * SECOND_NANOS, tokensPerSecond);
    }

    /** Whether a caller waits, or has waited in the last seconds. */
    synchronized boolean isExhausted(long nowNanos) {
        return exhaustedUntilNanos - nowNanos > 0;
    }
}
