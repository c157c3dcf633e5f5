package io.ringtail.engine.commitlog;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Counts what {@link Segments} do. Guarded by their state lock. */
final class LogCounters {
    private final long replayedFrames;
    private final long replayedEntries;
    private final long cutBytes;
    private long appends;
    private long entries;
    private volatile long bytes;
    private long failedAppends;
    private long syncs;
    private long syncNanos;
    private long lastSyncNanos;
    private volatile @Nullable String lastError;

    LogCounters(RecoveredLog found) {
        replayedFrames = found.frameCount;
        replayedEntries = found.entryCount;
        cutBytes = found.cutBytes;
    }

    void appended(int entryCount, long byteCount) {
        appends++;
        entries += entryCount;
        bytes += byteCount;
    }

    void appendFailed(IOException cause) {
        failedAppends++;
        failed(cause);
    }

    /** Needs no lock. */
    void failed(IOException cause) {
        lastError = cause.getMessage();
    }

    void synced(long nanos) {
        syncs++;
        syncNanos += nanos;
        lastSyncNanos = nanos;
    }

    /** Needs no lock. */
    long bytes() {
        return bytes;
    }

    CommitLogStatistics statistics() {
        return new CommitLogStatistics(
                appends,
                entries,
                bytes,
                failedAppends,
                syncs,
                syncNanos,
                lastSyncNanos,
                replayedFrames,
                replayedEntries,
                cutBytes,
                lastError);
    }
}
