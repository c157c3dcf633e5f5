package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLogListener;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store takes writes now, and how fast. Safe for concurrent use. {@link Store} explains the methods
 * that it passes on.
 *
 * <p>Writes are refused while the log cannot be written (for good, once a sync has failed) and while too many memtables
 * wait for a flush that fails. A full disk refuses only some {@linkplain WriteKind kinds} of writes. The listener is
 * told when the refusal of ordinary writes begins and when it ends.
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

    /** @param takesRemovals whether the flush lacks only room, which removals make */
    private record FlushRefusal(String reply, boolean takesRemovals) {}

    private final StoreContext context;
    private final StoreListener listener;
    private final Memtables memtables;
    private final StoreLog log;
    private final @Nullable DiskPressure pressure;

    private volatile @Nullable FlushRefusal flushRefusal;
    private volatile boolean toldRefusing;

    WriteAdmission(StoreContext context, @Nullable DiskPressure pressure) {
        this.context = context;
        this.listener = context.listener();
        this.memtables = context.memtables();
        this.log = context.log();
        this.pressure = pressure;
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
        if (memtables.view().full.size() > context.options().fullMemtablesMax() + unflushedMax) {
            return "MISCONF writes are refused until memory has been written out: the disk does not keep up";
        }
        return refusalByFailure(kind, bytes);
    }

    /** The reason, in words fit for a client; null when writes are taken. Costs a few volatile reads. */
    private @Nullable String refusalByFailure(WriteKind kind, long bytes) {
        String reason = log.commitLog().writable() && flushRefusal == null ? null : describe(kind);
        return reason == null && pressure != null ? pressure.refusal(kind, bytes) : reason;
    }

    private @Nullable String describe(WriteKind kind) {
        IOException failure = log.commitLog().failure();
        if (failure != null) {
            return "MISCONF the store is read-only since syncing its commit log failed: " + failure.getMessage();
        }
        IOException reason = log.commitLog().unwritableReason();
        if (reason != null) {
            return "MISCONF writes are refused until the commit log can be written again: " + reason.getMessage();
        }
        FlushRefusal ofFlush = flushRefusal;
        return ofFlush != null && (kind == WriteKind.ADDS || !ofFlush.takesRemovals) ? ofFlush.reply : null;
    }

    /** Tells the listener if it is otherwise than it was told last. */
    private void tellChange() {
        if (log.isReplaying()) {
            // The log tells of failures while it is being opened.
            return;
        }
        String reason = refusalByFailure(WriteKind.ADDS, 0);
        boolean before = toldRefusing;
        toldRefusing = reason != null;
        if (reason != null && !before) {
            listener.refusingWrites(reason);
        } else if (reason == null && before) {
            listener.takingWrites();
        }
    }

    long throttleNanos() {
        if (context.options().threads() == null) {
            return 0;
        }
        long nanos = WriteThrottle.nanosForFlushes(
                memtables.view(), context.options().fullMemtablesMax());
        return log.commitLog().policy() == SyncPolicy.EVERYSEC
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
        tellChange();
    }

    /** Called when a flush has failed: from a certain backlog on, writes are refused until one succeeds. */
    void flushFailed(IOException cause) {
        listener.backgroundFailure("flush", cause);
        // No version may be made before the manifest knows of this run, not even for a removal.
        boolean hasBegun = context.directory().beginFailure() == null;
        if (memtables.tooManyWait() || !hasBegun) {
            flushRefusal = new FlushRefusal(
                    "MISCONF writes are refused until memory can be written out: " + cause.getMessage(),
                    hasBegun && pressure != null && cause instanceof DiskFullException);
        }
        tellChange();
    }

    void flushSucceeded() {
        flushRefusal = null;
        tellChange();
    }

    /** Whether a flush may leave out what later memtables have deleted: its installation syncs their log first. */
    boolean flushesSparingly() {
        return !log.isReplaying() && pressure != null && pressure.isShort();
    }

    final class LogEvents implements CommitLogListener {
        private volatile boolean writeFailing;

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
