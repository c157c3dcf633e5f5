package io.ringtail.bench.load;

import java.util.Arrays;
import org.HdrHistogram.Histogram;

/** The latencies of a {@link ScheduledLoad}: all together, and by the time they were due. Confined to one thread. */
public final class Waits {
    /** Into so many equal intervals the time is divided. */
    public static final int INTERVALS = 60;

    private static final long LIMIT_NANOS = 3_600_000_000_000L;

    private final double seconds;
    private final Histogram all = new Histogram(LIMIT_NANOS, 3);
    private final Histogram[] intervals = new Histogram[INTERVALS];
    private long driverPausedNanos;

    public Waits(double seconds) {
        this.seconds = seconds;
        Arrays.setAll(intervals, _ -> new Histogram(LIMIT_NANOS, 2));
    }

    /** Counts requests that were due so long after the start. */
    public void add(long dueNanos, long waitNanos, int count) {
        long nanos = Math.clamp(waitNanos, 0, LIMIT_NANOS);
        all.recordValueWithCount(nanos, count);
        int index = (int) Math.min(INTERVALS - 1, dueNanos / (seconds * 1e9) * INTERVALS);
        intervals[index].recordValueWithCount(nanos, count);
    }

    void ended(long pausedNanos) {
        driverPausedNanos = pausedNanos;
    }

    public long count() {
        return all.getTotalCount();
    }

    /** The percentile 100 is the longest wait. */
    public double millis(double percentile) {
        return all.getValueAtPercentile(percentile) / 1e6;
    }

    /** The same of each interval; 0 for an interval without requests. */
    public double[] millisOverTime(double percentile) {
        return Arrays.stream(intervals)
                .mapToDouble(interval -> interval.getValueAtPercentile(percentile) / 1e6)
                .toArray();
    }

    /** The time that is left out because the driver itself stood still. */
    public double driverPausedMillis() {
        return driverPausedNanos / 1e6;
    }
}
