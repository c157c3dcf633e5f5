package io.ringtail.engine.compaction;

import io.ringtail.engine.sstable.Sstable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the tables of a tight disk or of a store at rest, oldest first, and finds those that are worth writing
 * again alone. The counts of a table do not tell what other tables have deleted of it, so each table is read whole. A
 * rest follows each pass.
 *
 * <p>One for each store; confined to the thread that compacts.
 */
public final class ReclaimPass {
    /** The least share of a table that has to go, while the disk is tight and while it is short. */
    private static final double GAIN_MIN = 0.1;

    private static final double GAIN_MIN_WHEN_SHORT = 0.002;
    /** The rest for each byte that a pass has read: 20 MB a second, and 200 MB. */
    private static final int REST_NANOS_PER_BYTE = 50;

    private static final int REST_NANOS_PER_BYTE_WHEN_SHORT = 5;
    private static final long REST_NANOS_MIN = 500_000_000;

    private final CompactionRunner runner;
    private final LongSupplier nanos;

    /** The pass goes on with the file ids above the first, through the second. Equal between passes. */
    private long doneId;

    private long lastId;
    private long readBytes;
    private long endedNanos;

    public ReclaimPass(CompactionRunner runner, LongSupplier nanos) {
        this.runner = runner;
        this.nanos = nanos;
        endedNanos = nanos.getAsLong() - REST_NANOS_MIN;
    }

    public boolean isBetweenPasses() {
        return doneId == lastId;
    }

    /** The table to look at now; null during a rest. */
    public @Nullable Sstable next(List<Sstable> tables, boolean isShort) {
        if (isBetweenPasses()) {
            long restNanos = readBytes * (isShort ? REST_NANOS_PER_BYTE_WHEN_SHORT : REST_NANOS_PER_BYTE);
            if (nanos.getAsLong() - endedNanos < Math.max(REST_NANOS_MIN, restNanos)) {
                return null;
            }
            doneId = -1;
            lastId = tables.stream().mapToLong(Sstable::fileId).max().orElse(-1);
            readBytes = 0;
        }
        Sstable next = tables.stream()
                .filter(table -> table.fileId() > doneId && table.fileId() <= lastId && table.damage() == null)
                .min(Comparator.comparingLong(Sstable::fileId))
                .orElse(null);
        doneId = next == null ? lastId : next.fileId();
        endedNanos = nanos.getAsLong();
        return next;
    }

    /**
     * The task that writes a table again, if enough of it goes and the rest has room.
     *
     * @param tables all live tables; the caller keeps them open
     */
    public Optional<CompactionTask> taskFor(
            Sstable table, List<Sstable> tables, Horizon horizon, boolean isShort, long roomBytes) throws IOException {
        double kept = runner.keptShare(
                table, tables.stream().filter(other -> other != table).toList(), horizon);
        endedNanos = nanos.getAsLong();
        readBytes += table.bytes();
        return 1 - kept >= (isShort ? GAIN_MIN_WHEN_SHORT : GAIN_MIN) && kept * table.bytes() <= roomBytes
                ? Optional.of(new CompactionTask(CompactionTask.Kind.RECLAIM, List.of(TableInfo.of(table))))
                : Optional.empty();
    }
}
