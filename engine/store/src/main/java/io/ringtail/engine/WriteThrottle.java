package io.ringtail.engine;

/** Backpressure: how long a writer pauses after an append, so that flushes and syncs keep up. Pure. */
final class WriteThrottle {
    private static final long SYNC_LAG_SLOWED_MILLIS = 1_500;
    private static final long PAUSE_NANOS_MAX = 50_000_000;

    /** The pause grows to this while a single flush is late. */
    private static final long GENTLE_PAUSE_NANOS_MAX = PAUSE_NANOS_MAX / 10;

    /** Each further memtable that waits doubles the pause, because the next step is to refuse writes. */
    private static final int DOUBLINGS_MAX = 3;

    /** The pause for a mostly dead memtable grows no further after so many times its allowance. */
    private static final int ALLOWANCES_MAX = 3;

    private WriteThrottle() {}

    static long nanosForFlushes(View view, int fullMemtablesMax) {
        if (view.full.isEmpty()) {
            return 0;
        }
        long usedBytes = view.active.memtable.usedBytes();
        int behind = view.full.size() - (fullMemtablesMax - 1);
        if (behind > 1) {
            return PAUSE_NANOS_MAX << Math.min(behind - 2, DOUBLINGS_MAX);
        }
        long nanos = behind > 0 ? gentleNanos((double) usedBytes / view.active.memtable.capacityBytes()) : 0;
        long allowanceBytes = view.full.getFirst().allowanceBytes;
        if (allowanceBytes > 0) {
            double allowances = Math.clamp((double) usedBytes / allowanceBytes, 1, ALLOWANCES_MAX);
            nanos = Math.max(nanos, gentleNanos(allowances - 1));
        }
        return nanos;
    }

    private static long gentleNanos(double fill) {
        return (long) (fill * fill * GENTLE_PAUSE_NANOS_MAX);
    }

    static long nanosForSyncs(long lagMillis) {
        return Math.clamp((lagMillis - SYNC_LAG_SLOWED_MILLIS) * 100_000, 0, PAUSE_NANOS_MAX);
    }
}
