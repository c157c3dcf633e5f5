package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.CommitLogStatistics;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.resident.ResidentHost.LogStart;
import java.util.Map;

/**
 * The commit log of a store, with its writers and its notes. The store's other parts exist before the log, because the
 * replay needs them. Until {@link #opened} they may only ask {@link #isReplaying} and {@link #lastRestart}.
 *
 * <p>Safe for concurrent use, unless a method names a lock. {@link Store} explains the methods that it passes on.
 */
final class StoreLog {
    private static final long SYNC_LAG_HELD_MILLIS = 1_800;
    private final WriteLock writeLock;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private CommitLog log;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private StoreWriters writers;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private Notes notes;

    private volatile boolean isReplaying = true;

    /** Written under the write lock. */
    private volatile LogStart lastRestart;

    /** What the start has replayed stays in the log. */
    private long replayedNanos;

    StoreLog(WriteLock writeLock, LogPosition replayStart) {
        this.writeLock = writeLock;
        lastRestart = new LogStart(replayStart.toLong(), 0);
    }

    /** Ends the replay. The caller opens the store, and no other thread runs yet. */
    void opened(CommitLog opened, Map<Long, byte[]> noted) {
        log = opened;
        replayedNanos = ReplayCost.nanosOf(log.statistics().replayedEntries(), log.bytes());
        writers = new StoreWriters(writeLock, log);
        notes = new Notes(noted, writers);
        isReplaying = false;
    }

    boolean isReplaying() {
        return isReplaying;
    }

    CommitLog commitLog() {
        return log;
    }

    StoreWriters writers() {
        return writers;
    }

    Notes notes() {
        return notes;
    }

    boolean hasPending() {
        writeLock.awaitWriters();
        writeLock.lockFrame();
        try {
            return log.hasPending();
        } finally {
            writeLock.frameLock().unlock();
        }
    }

    long durabilityToAwait(boolean wrote) {
        boolean waits = switch (log.policy()) {
            case ALWAYS -> true;
            case EVERYSEC -> wrote && log.syncLagMillis() > SYNC_LAG_HELD_MILLIS;
            case NO -> false;
        };
        if (!waits || log.failure() != null) {
            return 0;
        }
        long appended = log.appendedPosition();
        return appended > log.syncedPosition() ? appended : 0;
    }

    long loggedBytes() {
        return log.appendedBytes();
    }

    /** The {@link ReplayCost} of all that the log has held in this run. */
    long replayNanos() {
        CommitLogStatistics logged = log.statistics();
        return replayedNanos + ReplayCost.nanosOf(logged.entries(), logged.bytes());
    }

    /** The latest position that a replay may be told to begin at. */
    LogStart lastRestart() {
        return lastRestart;
    }

    /** See {@link CommitLog#restart}. */
    LogPosition restart() {
        LogPosition position = log.restart();
        lastRestart = new LogStart(position.toLong(), replayNanos());
        return position;
    }
}
