package io.ringtail.engine;

import io.ringtail.engine.compaction.CompactionTask;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one store does about a tight disk. It flushes early, so that the log goes and deletions get into tables. It
 * leaves out merges that have no room. And it has the {@link Compactor} reclaim tables one by one.
 *
 * <p>The pressure stays on for a while after the disk was tight. Otherwise only the first deletions would give their
 * room back. Made by the store. Safe for concurrent use; {@link #look} is confined to the thread that flushes.
 */
final class DiskPressure {
    private static final long LINGER_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FLUSH_NANOS_WHEN_SHORT = TimeUnit.MILLISECONDS.toNanos(500);

    private final StoreContext context;
    private final StoreBackups backups;
    private final Supplier<StoreStatistics> statistics;
    private final DiskReserve reserve;
    private final Path directory;
    private final LongSupplier nanos;
    private final RemovalBudget budget = new RemovalBudget();
    private volatile long untilNanos;
    /** When the disk last had room, or got some back. */
    private volatile long roomNanos;

    private volatile long lacksRoomUntilNanos;

    // Confined to the thread that flushes.
    private long flushedNanos;
    private long flushedLogBytes;
    private boolean wasShort;

    DiskPressure(
            StoreContext context, DiskReserve reserve, StoreBackups backups, Supplier<StoreStatistics> statistics) {
        this.context = context;
        this.backups = backups;
        this.statistics = statistics;
        this.reserve = reserve;
        directory = context.options().directory();
        nanos = context.options().sources().nanos();
        untilNanos = nanos.getAsLong();
        flushedNanos = untilNanos;
        roomNanos = untilNanos;
        lacksRoomUntilNanos = untilNanos;
        budget.progressed(untilNanos);
    }

    boolean isOn() {
        return isShort() || nanos.getAsLong() - untilNanos < 0;
    }

    boolean isTight() {
        return reserve.isTight();
    }

    boolean isShort() {
        return reserve.isShort();
    }

    boolean lacksRoom() {
        return isShort() || nanos.getAsLong() - lacksRoomUntilNanos < 0;
    }

    boolean isMakingRoom() {
        return isShort() && nanos.getAsLong() - roomNanos < RemovalBudget.PATIENCE_NANOS;
    }

    void prolong() {
        untilNanos = nanos.getAsLong() + LINGER_NANOS;
    }

    long roomForTable() {
        return reserve.roomForTable();
    }

    /** Whether an ordinary task has room. If it has not, reclaiming does what it can instead. */
    boolean admits(CompactionTask task) {
        if (task.kind() == CompactionTask.Kind.DROP || task.inputBytes() <= reserve.roomForMerge()) {
            return true;
        }
        prolong();
        return false;
    }

    /** Notes that a table has been written again, and is smaller. */
    void reclaimed() {
        prolong();
        roomNanos = nanos.getAsLong();
        budget.progressed(roomNanos);
    }

    /** Why the disk has no room for a write of about so many bytes, as an error reply; null if it has. */
    @Nullable
    String refusal(WriteKind kind, long bytes) {
        String cause = reserve.shortage();
        if (cause == null) {
            return kind.adds() && reserve.isTooLarge(bytes) ? refuseLarge(bytes) : null;
        }
        long logged = context.log().loggedBytes() + (kind.adds() ? bytes : 0);
        if (kind == WriteKind.URGENT || (kind != WriteKind.ADDS && budget.takes(kind, logged))) {
            return null;
        }
        return kind.adds()
                ? "MISCONF the disk is full, and only commands that delete are taken: " + cause
                : "MISCONF the disk is full and its reserve is used up; FLUSHDB and FLUSHALL are taken: " + cause;
    }

    private String refuseLarge(long bytes) {
        prolong();
        lacksRoomUntilNanos = nanos.getAsLong() + FLUSH_NANOS;
        return "MISCONF the disk is too full for a write of " + bytes + " bytes: no space left on device";
    }

    /** See {@link Store#asksToWait}. */
    boolean asksToWait(WriteKind kind) {
        return isShort()
                && (kind == WriteKind.MIXED || kind == WriteKind.REMOVES)
                && budget.asksToWait(kind, context.log().loggedBytes(), nanos.getAsLong());
    }

    void look() throws IOException {
        StoreStatistics held = statistics.get();
        reserve.look(directory, held.tableBytes() + Math.max(held.logBytes(), held.memtableBytes()));
        View view = context.memtables().view();
        long unflushedBytes = Math.min(view.active.memtable.usedBytes() / 2, reserve.sizeBytes() / 8);
        long spareBytes = reserve.spareBytes() - unflushedBytes;
        budget.renew(spareBytes, reserve.sizeBytes(), context.log().loggedBytes(), nanos.getAsLong());
        if (!isShort()) {
            roomNanos = nanos.getAsLong();
        }
        if (reserve.isTight()) {
            prolong();
        }
        // A slow backup must not keep the disk full. One that begins on the full disk may be the rescue, and goes on.
        boolean isShort = isShort();
        if (isShort && !wasShort) {
            backups.unpinAll();
        }
        wasShort = isShort;
        if (isShort && backups.dropArchive()) {
            context.listener().archiveDropped();
        }
        // The log also grows by notes, while the memtable stays empty.
        boolean hasNews = held.memtableEntries() > 0 || held.logBytesWritten() != flushedLogBytes;
        boolean isDue = nanos.getAsLong() - flushedNanos >= (isShort() ? FLUSH_NANOS_WHEN_SHORT : FLUSH_NANOS);
        if (isOn() && hasNews && isDue && view.full.isEmpty()) {
            context.memtables().rotateIfActive(view.active);
            flushedNanos = nanos.getAsLong();
            flushedLogBytes = held.logBytesWritten();
        }
    }
}
