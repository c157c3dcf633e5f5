package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLogListener;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store takes writes now, and how fast: backpressure, a full disk, a failed flush or sync. It tells
 * the listener when that changes. Safe for concurrent use. {@link Store} explains the methods that it passes on.
 */
final class WriteAdmission {
    /** Full memtables beyond what is allowed, while writers are slowed as much as can be, at which they are refused. */
    private static final int UNFLUSHED_MAX = 4;
    /**
     * Full memtables beyond what is allowed that replay of the log may leave when the disk is full: what a running
     * store may have, and two more, since what is under way when writes begin to be refused still gets in, and since
     * the memtables of a replay end elsewhere.
     */
    static final int REPLAYED_UNFLUSHED_MAX = UNFLUSHED_MAX + 2;

    private final StoreOptions options;
    private final StoreListener listener;
    private final StoreDirectory directory;
    private final Memtables memtables;
    private final StoreLog log;
    private final @Nullable DiskPressure pressure;

    @SuppressWarnings("NullAway.Init") // begin sets it
    private Writability writability;

    WriteAdmission(
            StoreOptions options,
            StoreListener listener,
            StoreDirectory directory,
            Memtables memtables,
            StoreLog log,
            @Nullable DiskPressure pressure) {
        this.options = options;
        this.listener = listener;
        this.directory = directory;
        this.memtables = memtables;
        this.log = log;
        this.pressure = pressure;
    }

    /** Called once, when the log is open. */
    void begin() {
        writability = new Writability(log.commitLog(), listener, pressure);
    }

    /** Null when the store keeps no reserve. */
    @Nullable
    DiskPressure pressure() {
        return pressure;
    }

    @Nullable
    String refusal(WriteKind kind, long bytes) {
        // Clearing takes no memory, and leaves nothing to write out.
        int unflushedMax = kind == WriteKind.URGENT && pressure != null ? REPLAYED_UNFLUSHED_MAX : UNFLUSHED_MAX;
        if (memtables.view().full.size() > options.fullMemtablesMax() + unflushedMax) {
            return "MISCONF writes are refused until memory has been written out: the disk does not keep up";
        }
        return writability.refusal(kind, bytes);
    }

    long throttleNanos() {
        if (options.threads() == null) {
            return 0;
        }
        long nanos = WriteThrottle.nanosForFlushes(memtables.view(), options.fullMemtablesMax());
        return log.syncPolicy() == SyncPolicy.EVERYSEC
                ? Math.max(nanos, WriteThrottle.nanosForSyncs(log.commitLog().syncLagMillis()))
                : nanos;
    }

    /** Keeps the reserve, and makes room on a tight disk. Called by the thread that flushes. */
    void lookAtDisk() {
        if (pressure == null) {
            return;
        }
        try {
            pressure.look();
        } catch (IOException e) {
            listener.backgroundFailure("keeping the reserve of the disk", e);
        }
        writability.tellChange();
    }

    /** Called when a flush has failed: from a certain backlog on, writes are refused until one succeeds. */
    void flushFailed(IOException cause) {
        listener.backgroundFailure("flush", cause);
        writability.flushFailed(cause, memtables.tooManyWait(), directory.beginFailure() == null);
    }

    void flushSucceeded() {
        writability.flushSucceeded();
    }

    /** Whether a flush may leave out what later memtables have deleted: its installation syncs their log first. */
    boolean flushesSparingly() {
        return !log.isReplaying() && pressure != null && pressure.isShort();
    }

    final class LogEvents implements CommitLogListener {
        private volatile boolean writeFailing;

        private void tellChange() {
            Writability known = writability;
            // Null while the log is being opened.
            if (known != null) {
                known.tellChange();
            }
        }

        @Override
        public void synced(long position) {
            listener.durable(position);
        }

        @Override
        public void failed(IOException cause) {
            listener.backgroundFailure("sync of the commit log", cause);
            tellChange();
            listener.durableNoMore();
        }

        @Override
        public void writeFailed(IOException cause) {
            if (!writeFailing) {
                // Once, and not for each of the attempts that follow, ten a second.
                writeFailing = true;
                listener.backgroundFailure("write to the commit log", cause);
            }
            tellChange();
        }

        @Override
        public void writableAgain() {
            writeFailing = false;
            tellChange();
        }

        @Override
        public void unknownFile(Path file) {
            listener.unknownFile(file);
        }

        @Override
        public void misnamedSegmentRead(Path file, Path copy) {
            listener.misnamedSegmentRead(file, copy);
        }

        @Override
        public void basesMissing(long count) {
            String what = count + " changes of collections are left out, because a repair has lost their base";
            listener.backgroundFailure("replay of the commit log", new IOException(what));
        }

        @Override
        public void tornTailCut(Path file, long offset, long bytes, long wholeFrames) {
            listener.tornTailCut(file, offset, bytes);
        }
    }
}
