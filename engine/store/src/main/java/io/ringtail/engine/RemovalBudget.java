package io.ringtail.engine;

import io.ringtail.engine.record.WriteKind;
import java.util.concurrent.TimeUnit;

/**
 * How much a store may still log while its disk is short. A removal takes room first and gives room back later. If
 * removals took all of the reserve, no table could be written again, and nothing would ever come back.
 *
 * <p>Near the end of the budget clients are asked to wait, as long as reclaiming gets on. At the end they are refused.
 * {@link WriteKind#MIXED} reaches both points earlier. Safe for concurrent use; {@link #renew} is confined to one
 * thread.
 */
final class RemovalBudget {
    /** Clients wait no longer than this for a sign of progress. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** @param loggedBytes the count of the log when {@code bytes} were left */
    private record Grant(long bytes, long loggedBytes, long reserveBytes) {

        /** What is logged goes into a table too, before the log is freed. */
        long left(WriteKind kind, long loggedNow) {
            return bytes - 2 * (loggedNow - loggedBytes) - (kind == WriteKind.MIXED ? reserveBytes / 4 : 0);
        }
    }

    private volatile Grant grant = new Grant(0, 0, 0);
    private volatile long progressNanos;

    private long measuredBytes;

    /**
     * @param spareBytes of the reserve, beside the room for writing one table again
     * @param loggedBytes all that the log has taken since the start
     */
    void renew(long spareBytes, long reserveBytes, long loggedBytes, long nowNanos) {
        // A new table and the files that it replaces both take room for a moment, so one low measurement says little.
        long before = measuredBytes - 2 * (loggedBytes - grant.loggedBytes);
        measuredBytes = spareBytes;
        grant = new Grant(Math.max(spareBytes, before), loggedBytes, reserveBytes);
        if (!isLow(WriteKind.MIXED, loggedBytes)) {
            progressNanos = nowNanos;
        }
    }

    /** Notes that room has come back. */
    void progressed(long nowNanos) {
        progressNanos = nowNanos;
    }

    boolean takes(WriteKind kind, long loggedBytes) {
        return grant.left(kind, loggedBytes) > 0;
    }

    boolean asksToWait(WriteKind kind, long loggedBytes, long nowNanos) {
        return isLow(kind, loggedBytes) && nowNanos - progressNanos < PATIENCE_NANOS;
    }

    private boolean isLow(WriteKind kind, long loggedBytes) {
        Grant now = grant;
        return now.left(kind, loggedBytes) < now.reserveBytes / 8;
    }
}
