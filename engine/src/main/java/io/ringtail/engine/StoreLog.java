package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.lock.WriteLock;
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

    /** Guarded by the write lock. */
    private LogPosition lastRestart;

    StoreLog(WriteLock writeLock, LogPosition replayStart) {
        this.writeLock = writeLock;
        lastRestart = replayStart;
    }

    /** Ends the replay. The caller opens the store, and no other thread runs yet. */
    void opened(CommitLog opened, Map<Long, byte[]> noted) {
        log = opened;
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

    /** The latest position that a replay may be told to begin at. The caller holds the write lock. */
    LogPosition lastRestart() {
        return lastRestart;
    }

    /** See {@link CommitLog#restart}. */
    LogPosition restart() {
        lastRestart = log.restart();
        return lastRestart;
    }
}
