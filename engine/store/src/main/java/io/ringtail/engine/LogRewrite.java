package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.commitlog.FrameBuffer;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.Courtesy;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shortens a log that clients have filled by overwriting the same keys: logs all records of the active memtable again,
 * and lets the older log go. A flush would do that too, but it costs several times as much, and the keys in use would
 * then be read from tables.
 *
 * <p>Clients go on writing. A copy may follow a later record of its key, because merges commute. Patches do not: they
 * have to follow their value. So a memtable with patches is not rewritten. A copy is never the base of a difference:
 * the first header of each key behind the rewrite's start is logged whole. Confined to the flusher's thread.
 */
final class LogRewrite {
    /** Bytes that are copied under the write lock at a time, and the largest value that is. */
    private static final int BATCH_BYTES = 128 << 10;

    /** The most bytes that are copied between two syncs. */
    private static final long UNSYNCED_BYTES_MAX = 4 << 20;

    private final StoreContext context;
    private final TableInstaller installer;
    private final CommitLog log;
    private final MemtableHandle active;
    private final long loggedBefore;
    private long copiedBytes;
    private long syncedBytes;

    /** The caller holds a view with that memtable, and no full one. */
    LogRewrite(StoreContext context, TableInstaller installer, MemtableHandle active) {
        this.context = context;
        this.installer = installer;
        this.log = context.log().commitLog();
        this.active = active;
        loggedBefore = log.appendedBytes();
    }

    /** Returns false if the memtable has to be flushed instead. */
    boolean run() throws IOException {
        LogPosition start = restart();
        if (start == null || !copyRecords()) {
            return false;
        }
        log.sync();
        installer.installLogStart(start, List.of(), null);
        return true;
    }

    /** Returns null if the memtable has to be flushed instead. */
    private @Nullable LogPosition restart() {
        return context.writeLock().callLocked(() -> {
            if (!canRun() || !active.memtable.forgetBases()) {
                return null;
            }
            LogPosition start = context.log().restart();
            // At once: a quote behind the restart may be a base, and so needs its note.
            context.log().notes().logAgain();
            return start;
        });
    }

    /** The caller holds the write lock. */
    private boolean canRun() {
        return !active.isPatched && context.memtables().view().active == active && log.writable();
    }

    private boolean copyRecords() throws IOException {
        try (RecordCursor cursor = active.memtable.cursor(0, -1, new ValuePart().bytes(0, BATCH_BYTES - 1));
                FrameBuffer batch = new FrameBuffer()) {
            Courtesy courtesy = ThreadNice.courtesy();
            while (cursor.next()) {
                courtesy.worked(cursor.record().size());
                if (cursor.record().isPart() || cursor.record().size() > BATCH_BYTES) {
                    return false;
                }
                batch.add(cursor.key(), cursor.record());
                if (batch.size() >= BATCH_BYTES && !add(batch)) {
                    return false;
                }
                maybeAwaitDisk();
            }
            return add(batch);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Copies come faster than a disk takes them, and clients are throttled when syncs fall behind. So the rewrite waits
     * for the disk itself. It hurries only while clients log more than it does, or the log would outgrow its bound.
     */
    private void maybeAwaitDisk() throws IOException {
        long stepBytes = Math.min(UNSYNCED_BYTES_MAX, context.options().memtableBytes() / 8);
        if (copiedBytes - syncedBytes >= stepBytes && log.appendedBytes() - loggedBefore <= 2 * copiedBytes) {
            syncedBytes = copiedBytes;
            log.sync();
        }
    }

    private boolean add(FrameBuffer batch) throws IOException {
        context.writeLock().lock();
        try {
            if (!canRun()) {
                return false;
            }
            copiedBytes += batch.size();
            log.addAll(batch);
        } finally {
            context.writeLock().unlock();
        }
        long ignored = log.append();
        log.maybePrepareSegment();
        return true;
    }
}
