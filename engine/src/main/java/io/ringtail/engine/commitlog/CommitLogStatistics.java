package io.ringtail.engine.commitlog;

/**
 * What a log has done since it was opened. Immutable.
 *
 * @param entries written in frames
 * @param bytes written in frames
 * @param failedAppends attempts that failed and were kept
 * @param syncs of files
 * @param lastSyncNanos the last of them took
 * @param replayedEntries at start
 * @param cutBytes of a torn tail, at start
 */
public record CommitLogStatistics(
        long entries,
        long bytes,
        long failedAppends,
        long syncs,
        long lastSyncNanos,
        long replayedEntries,
        long cutBytes) {}
