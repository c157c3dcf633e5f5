package io.ringtail.cluster.antientropy;

/**
 * Decides how long each cycle of {@link AntiEntropy} takes, what it leaves out, and when the next one begins.
 *
 * <p>After a start, cycles compare the hashes of all slots until one of them is whole: a disk that was rolled back
 * unnoticed may hold keys that no stamp accounts for. With few records these cycles are brisk. So a new cluster is done
 * with them before its data come, and does not hash all that is being loaded. Confined to the loop of the cycles.
 */
final class CyclePlanner {
    /** So often slots that are in sync are compared too. That finds damaged files, and bugs. */
    private static final int CYCLES_BETWEEN_WHOLE = 60;

    /** A brisk cycle hashes no faster than a usual one does with 600,000 records. */
    private static final int BRISK_RECORDS_PER_MILLI = 10;

    private static final long FIRST_RETRY_MILLIS = 1_000;

    /** @param spanMillis the time over which its comparisons are spread */
    record Cycle(long spanMillis, boolean comparesAll) {}

    private int cycleCount;
    private boolean hasComparedAll;
    private long retryMillis = FIRST_RETRY_MILLIS;

    Cycle begin(long intervalMillis, long recordCount) {
        cycleCount++;
        return hasComparedAll
                ? new Cycle(intervalMillis, cycleCount % CYCLES_BETWEEN_WHOLE == 0)
                : new Cycle(Math.min(intervalMillis, recordCount / BRISK_RECORDS_PER_MILLI), true);
    }

    /** Returns the time from the beginning of a cycle that has ended to that of the next one. */
    long end(Cycle cycle, boolean isWhole, long intervalMillis) {
        hasComparedAll |= isWhole;
        if (hasComparedAll) {
            return intervalMillis;
        }
        // While a cluster forms, epochs change and links are missing. A member may also stay away for long.
        long periodMillis = Math.min(intervalMillis, Math.max(cycle.spanMillis, retryMillis));
        retryMillis = 2 * periodMillis;
        return periodMillis;
    }
}
