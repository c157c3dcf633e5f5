package io.ringtail.engine;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Has a store that is hardly used give back what load has taken: its log, its memtable, and the room of records that
 * were overwritten or deleted. A store that is still read is left alone, because tables are slower than the memtable.
 *
 * <p>Made by the store. {@link #noteUse} is safe for concurrent use. The other methods say whose they are.
 */
final class Rest {
    private static final long QUIET_MILLIS_MAX = 20_000;

    /** A process that was stopped has not rested meanwhile. */
    private static final long LOOK_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A store is quiet while it logs less than this part of a segment in the time that it has to be quiet for. */
    private static final int QUIET_SHARE = 32;

    /** Less than this part of a segment is not worth a table. */
    private static final int LOAD_SHARE = 4;

    /** A pass reads all tables. It pays only if the writes since the last one can have replaced this part of them. */
    private static final int RECLAIMED_SHARE = 10;

    private enum Phase {
        IN_USE,
        /** Resident trees become records, so that the log can go with the memtable. */
        WRITING_BACK,
        RESTING
    }

    private final Memtables memtables;
    private final StoreLog log;
    private final Supplier<StoreStatistics> statistics;
    private final LongSupplier nanos;
    private final long quietNanosMin;
    private final long segmentBytes;
    private volatile Phase phase = Phase.IN_USE;
    private volatile boolean isUsed;

    // Confined to the thread that flushes. The bytes are counted as by StoreLog.loggedBytes.
    private long lookedNanos;
    private long quietNanos;
    private long quietSinceBytes;
    private long flushedBytes;

    /** Confined to the thread that compacts. */
    private long reclaimedBytes;

    Rest(StoreContext context, Supplier<StoreStatistics> statistics) {
        this.memtables = context.memtables();
        this.log = context.log();
        this.statistics = statistics;
        nanos = context.options().sources().nanos();
        quietNanosMin = TimeUnit.MILLISECONDS.toNanos(
                Math.min(QUIET_MILLIS_MAX, context.options().memtableAgeMillis()));
        segmentBytes = context.options().logSegmentBytes();
        lookedNanos = nanos.getAsLong();
    }

    /** Called once, when the log is open. The bytes that the store has found in it count as load. */
    void replayed(long replayedBytes) {
        quietSinceBytes = log.loggedBytes();
        flushedBytes = quietSinceBytes - replayedBytes;
        reclaimedBytes = flushedBytes;
    }

    void noteUse() {
        isUsed = true;
    }

    // ---- for the thread that flushes

    /** Called about twice a second. */
    void look() {
        long nowNanos = nanos.getAsLong();
        long loggedBytes = log.loggedBytes();
        quietNanos += Math.min(nowNanos - lookedNanos, LOOK_NANOS_MAX);
        lookedNanos = nowNanos;
        if (isUsed || (phase != Phase.WRITING_BACK && loggedBytes - quietSinceBytes > segmentBytes / QUIET_SHARE)) {
            isUsed = false;
            phase = Phase.IN_USE;
            quietNanos = 0;
            quietSinceBytes = loggedBytes;
        } else if (phase == Phase.IN_USE && quietNanos >= quietNanosMin) {
            phase = loggedBytes - flushedBytes >= segmentBytes / LOAD_SHARE ? Phase.WRITING_BACK : Phase.RESTING;
        }
    }

    /** Any thread may ask. */
    boolean wantsWriteBack() {
        return phase == Phase.WRITING_BACK && !isUsed;
    }

    /** No tree is dirty any more. */
    void writtenBack() {
        memtables.rotateIfActive(memtables.view().active);
        flushedBytes = log.loggedBytes();
        quietSinceBytes = flushedBytes;
        phase = Phase.RESTING;
    }

    // ---- for the thread that compacts

    boolean allowsReclaim() {
        return phase == Phase.RESTING && !isUsed && memtables.view().full.isEmpty();
    }

    /** Whether another pass over all tables pays. */
    boolean wantsPass() {
        long writtenBytes = log.loggedBytes() - reclaimedBytes;
        return writtenBytes >= segmentBytes / LOAD_SHARE
                && writtenBytes >= statistics.get().tableBytes() / RECLAIMED_SHARE;
    }

    void passBegun() {
        reclaimedBytes = log.loggedBytes();
    }
}
