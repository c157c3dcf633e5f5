package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.Threads;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a {@link CommitLog}. It syncs as the policy says, makes the next segment ahead of need, seals full ones,
 * and retries failed writes. Without a thread factory there is no thread, and somebody calls {@link #runOnce}. Safe for
 * concurrent use.
 */
final class LogSyncer {
    private static final long IDLE_NANOS = 1_000_000_000L;

    /** Tries again to write what is pending. */
    interface Append {
        void run() throws IOException;
    }

    private final CommitLogOptions options;
    private final Segments segments;
    private final Append append;
    private final long syncIntervalNanos;
    private final long retryIntervalNanos;
    private final @Nullable Thread thread;

    private volatile SyncPolicy policy;
    private volatile boolean stopping;
    /** Somebody has something for the log's thread since it last began to look. */
    private volatile boolean wanted;

    LogSyncer(CommitLogOptions options, Segments segments, Append append) {
        this.options = options;
        this.segments = segments;
        this.append = append;
        policy = options.policy();
        syncIntervalNanos = options.syncInterval().toNanos();
        retryIntervalNanos = options.retryInterval().toNanos();
        thread = Threads.maybeCreate(options.threads(), "store-log", this::runUntilStopped);
    }

    void start() {
        if (thread != null) {
            thread.start();
        }
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    SyncPolicy policy() {
        return policy;
    }

    void policy(SyncPolicy newPolicy) {
        policy = newPolicy;
        wake();
    }

    private void runUntilStopped() {
        while (!stopping) {
            wanted = false;
            long waitNanos = runOnce();
            if (waitNanos > 0 && !stopping && !wanted) {
                LockSupport.parkNanos(this, waitNanos);
                boolean ignored = Thread.interrupted(); // an interrupt wakes it, and says nothing else
            }
        }
    }

    /**
     * The flag stays where the permit may go: a thread that waits for a lock takes what was meant to wake it from its
     * rest.
     */
    void wake() {
        wanted = true;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    long runOnce() {
        if (segments.failure() != null) {
            return IDLE_NANOS;
        }
        if (segments.writeFailure() != null) {
            retry();
        }
        if (segments.wantsPreparation()) {
            segments.prepareSegment();
        }
        segments.dropFromCache();
        long waitNanos = IDLE_NANOS;
        switch (policy) {
            case ALWAYS -> {
                segments.sync(true);
                if (segments.appended() > segments.synced() && segments.failure() == null) {
                    waitNanos = 0;
                }
            }
            case EVERYSEC -> {
                segments.sync(nanosToNextSync() <= 0);
                waitNanos = Math.max(0, nanosToNextSync()); // from start to start, however long a sync takes
            }
            case NO -> segments.sync(false);
        }
        return segments.wantsRetry() ? Math.min(waitNanos, retryIntervalNanos) : waitNanos;
    }

    private long nanosToNextSync() {
        return segments.lastSyncStartNanos()
                + syncIntervalNanos
                - options.nanoClock().getAsLong();
    }

    private void retry() {
        if (!segments.hasRoom()) {
            segments.prepareSegment();
        }
        if (segments.hasRoom()) {
            try {
                append.run();
            } catch (IOException e) {
                assert segments.writeFailure() != null || segments.failure() != null : e; // told and counted by append
            }
        }
    }

    /** Returns when the thread has ended. */
    void stop() {
        stopping = true;
        segments.stopPreparing();
        if (!isCurrentThread()) {
            wake();
            Threads.join(thread);
        }
    }
}
