package io.ringtail.engine;

import io.ringtail.engine.commitlog.FrameBuffer;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What one writer of a store needs for itself: its way into the active memtable, and where its log entries go. Confined
 * to the holder of the whole write lock, or to one thread that locks stripes: see {@link StoreWriters}.
 */
final class StoreWriter {

    /** Gives the buffer for the next entry. */
    final Supplier<FrameBuffer> log;

    final Record patchHeader = new Record();

    /** See {@link Notes#quote}. */
    @Nullable
    Record quoted;

    long quotedId;
    int quotedOffset;

    private final UnaryOperator<MemtableWriter> choice;
    private @Nullable Memtable memtable;
    private @Nullable MemtableWriter cells;

    /** @param choice turns a memtable's sole writer into the one to use */
    StoreWriter(Supplier<FrameBuffer> log, UnaryOperator<MemtableWriter> choice) {
        this.log = log;
        this.choice = choice;
    }

    MemtableWriter into(MemtableHandle active) {
        MemtableWriter known = cells;
        if (known == null || memtable != active.memtable) {
            memtable = active.memtable;
            known = choice.apply(active.memtable.writer());
            cells = known;
        }
        return known;
    }

    /** Logs the record that this writer has just merged into a memtable. */
    void logMerged(MemtableWriter active, Key key, Record record, boolean isWhole) {
        if (record.isCollection() && record.size() <= Difference.RECORD_BYTES_MAX) {
            log.get().addHeader(key, record, isWhole, active.base(), active.baseSize());
            active.keepAsBase(record);
        } else if (isWhole) {
            log.get().addWhole(key, record);
        } else {
            log.get().add(key, record);
        }
    }
}
