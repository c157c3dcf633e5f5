package io.ringtail.cluster.quorum;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How fast members answer: a moving mean, by which the nearest is chosen to be read from, and an estimate of the 99th
 * percentile, after which a read is hedged. Confined to the loop, but for {@link #meanMicros}.
 *
 * <p>The percentile is followed by steps, up by 99 parts when an answer was slower and down by one when it was faster:
 * no memory of the answers themselves, and it forgets by itself.
 */
final class PeerLatency {
    private static final double MEAN_WEIGHT = 0.05;
    private static final double STEP = 0.05;
    private static final int LAST_RESORT_FACTOR = 4;
    private static final long STALE_NANOS = 1_000_000_000;
    private static final long HEDGE_MIN_NANOS = 3_000_000;
    private static final long HEDGE_MAX_NANOS = 250_000_000;

    private static final class Estimate {
        double meanNanos;
        double slowNanos = 10_000_000;
        boolean isLate;
        long endedNanos;
    }

    private final Map<Long, Estimate> estimates = new ConcurrentHashMap<>();

    private Estimate of(long memberId) {
        // Each turn asks several times, and a plain look-up runs much less code.
        Estimate known = estimates.get(memberId);
        return known != null ? known : estimates.computeIfAbsent(memberId, _ -> new Estimate());
    }

    /** Takes note of how long an answer took; for one that has not come, of how long it has been waited for. */
    void note(long memberId, long nanos) {
        Estimate estimate = of(memberId);
        estimate.meanNanos += (nanos - estimate.meanNanos) * MEAN_WEIGHT;
        double step = estimate.slowNanos * STEP;
        estimate.slowNanos += nanos > estimate.slowNanos ? 0.99 * step : -0.01 * step;
        estimate.slowNanos = Math.clamp(estimate.slowNanos, HEDGE_MIN_NANOS, HEDGE_MAX_NANOS);
    }

    /** Takes note of how long a read has taken. After a pause, the earlier answers tell little. */
    void noteRead(long memberId, long sentNanos, long nowNanos) {
        Estimate estimate = of(memberId);
        if (estimate.endedNanos != 0 && isStale(memberId, sentNanos)) {
            estimate.meanNanos = nowNanos - sentNanos;
        }
        estimate.endedNanos = nowNanos;
        note(memberId, nowNanos - sentNanos);
    }

    boolean isStale(long memberId, long nowNanos) {
        return nowNanos - of(memberId).endedNanos > STALE_NANOS;
    }

    /** A member is late from a hedge until one of its requests ends. */
    void setLate(long memberId, boolean isLate) {
        of(memberId).isLate = isLate;
    }

    boolean isLate(long memberId) {
        return of(memberId).isLate;
    }

    double meanNanos(long memberId) {
        return of(memberId).meanNanos;
    }

    /** The mean as of about now, 0 when nothing is known; for any thread. */
    long meanMicros(long memberId) {
        Estimate known = estimates.get(memberId);
        return known == null ? 0 : (long) (known.meanNanos / 1000);
    }

    /** After how long a read that has not been answered is asked of somebody else too. */
    long hedgeNanos(long memberId, boolean isLastResort) {
        long slowNanos = (long) of(memberId).slowNanos;
        return isLastResort ? Math.min(HEDGE_MAX_NANOS, LAST_RESORT_FACTOR * slowNanos) : slowNanos;
    }
}
