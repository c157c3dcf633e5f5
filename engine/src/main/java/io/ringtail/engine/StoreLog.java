package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.manifest.ManifestState;
import java.io.IOException;
import java.util.Map;

/**
 * The commit log of a store: its writers, its notes and its sync policy. The store's other parts exist before the log,
 * because the replay needs them. Until {@link #opened} they may only ask {@link #isReplaying} and for positions.
 *
 * <p>Safe for concurrent use, unless a method names a lock. {@link Store} explains the methods that it passes on.
 */
final class StoreLog {
    private static final long SYNC_LAG_HELD_MILLIS = 1_800;

    private final StoreDirectory directory;
    private final WriteLock writeLock;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private CommitLog log;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private StoreWriters writers;

    @SuppressWarnings("NullAway.Init") // opened sets it
    private Notes notes;

    private boolean isReplaying = true;

    /** Guarded by the write lock. */
    private LogPosition lastRestart;

    private volatile SyncPolicy syncPolicy;

    StoreLog(StoreDirectory directory, WriteLock writeLock, SyncPolicy syncPolicy) {
        this.directory = directory;
        this.writeLock = writeLock;
        this.syncPolicy = syncPolicy;
        lastRestart = replayStart();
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

    SyncPolicy syncPolicy() {
        return syncPolicy;
    }

    void syncPolicy(SyncPolicy policy) {
        syncPolicy = policy;
        log.policy(policy);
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

    int pendingBytes() {
        return writers.pendingBytes();
    }

    long durabilityToAwait(boolean wrote) {
        boolean waits = switch (syncPolicy) {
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

    boolean isReadOnlyForGood() {
        return log.failure() != null;
    }

    long durablePosition() {
        return log.syncedPosition();
    }

    void awaitDurable() throws IOException {
        log.sync();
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

    LogPosition replayStart() {
        ManifestState state = directory.state();
        return new LogPosition(state.logSegment(), state.logOffset());
    }
}
