package io.ringtail.engine.memtable;

import static io.ringtail.engine.memtable.Memtable.CELL_BYTES;
import static io.ringtail.engine.memtable.Memtable.CELL_SHAPE;
import static io.ringtail.engine.memtable.Memtable.COPY_BYTES;
import static io.ringtail.engine.memtable.Memtable.LARGE_BODY;
import static io.ringtail.engine.memtable.Memtable.LARGE_ROOM;
import static io.ringtail.engine.memtable.Memtable.LARGE_SIZE;
import static io.ringtail.engine.memtable.Memtable.LARGE_START;
import static io.ringtail.engine.memtable.Memtable.SMALL_SIZE_MAX;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Overwrite;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Writes records into the cells of a {@link Memtable}, whose header has their layout. Confined to one {@link
 * MemtableWriter}.
 */
final class CellWriter {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    final FreeCells free;

    private final Memtable memtable;
    private final NodeWriter nodes;
    private final Region region;
    private final byte[] scratch = new byte[Math.max(Record.MAX_HEADER_SIZE, Overwrite.HEAD_BYTES)];

    CellWriter(Memtable memtable, NodeWriter nodes) {
        this.memtable = memtable;
        this.nodes = nodes;
        region = memtable.region;
        free = new FreeCells(memtable);
    }

    /**
     * Has readers see that what they read of the cell is no good; they go on once the sequence is two more than what is
     * returned.
     */
    int beginChange(long cell) {
        int sequence = region.getInt(cell);
        region.putIntRelease(cell, sequence + 1);
        VarHandle.storeStoreFence();
        return sequence;
    }

    /**
     * A header takes no free cell, because its sequence tells how often it has changed.
     *
     * @param spare bytes that the record may grow by in its place
     */
    long newCell(Record record, int size, int spare, int hasAll) {
        if ((long) size + spare > SMALL_SIZE_MAX) {
            long bodySize = (long) largeBodySize(record) + spare;
            long cell = record.isCollection() ? newLargeCell(bodySize) : takeLargeCell(bodySize);
            writeLarge(cell, record);
            endTaking(cell);
            return cell;
        }
        // What alignment would waste is capacity instead.
        int wanted = (size + spare + 7) & ~7;
        long taken = record.isCollection() ? 0 : free.take(Math.min(wanted, SMALL_SIZE_MAX));
        int capacity = taken == 0 ? wanted : memtable.capacity(taken);
        long cell = taken == 0 ? nodes.allocate(CELL_BYTES + capacity) : taken;
        if (taken == 0) {
            region.putInt(cell, 0);
        }
        region.putInt(cell + CELL_SHAPE, Memtable.shape(capacity, size) | hasAll);
        writeRecord(cell + CELL_BYTES, record);
        endTaking(cell);
        return cell;
    }

    /**
     * The room that a record has left in its cell by shrinking. A record that fills a third may have been given the
     * rest to grow into. This depends on the cell's content alone, so sums of it do not drift as cells change hands.
     */
    int unusedBytes(long cell) {
        int capacity = memtable.capacity(cell);
        int size = sizeOf(cell);
        return size < capacity / 3 ? capacity - size : 0;
    }

    private int sizeOf(long cell) {
        return memtable.isLarge(cell) ? region.getInt(cell + LARGE_SIZE) : memtable.smallSize(cell);
    }

    /** A free cell or a new one. {@link #endTaking} follows when it has its record. */
    long takeLargeCell(long bodySize) {
        long taken = free.take(largeCapacity(bodySize));
        return taken == 0 ? newLargeCell(bodySize) : taken;
    }

    /** Makes the sequence of a cell even again, if it was free. Comes before a node leads to the cell. */
    void endTaking(long cell) {
        region.putIntRelease(cell, (region.getInt(cell) + 1) & ~1);
    }

    private static int largeCapacity(long bodySize) {
        return (int) Math.min(Integer.MAX_VALUE & ~7, (LARGE_BODY + bodySize + 7) & ~7L);
    }

    /** A cell's capacity counts from its start when it is large. */
    long newLargeCell(long bodySize) {
        int capacity = largeCapacity(bodySize);
        long cell = nodes.allocate(capacity);
        region.putInt(cell, 0);
        region.putInt(cell + CELL_SHAPE, 0);
        region.putInt(cell + LARGE_ROOM, capacity);
        return cell;
    }

    /** Bytes of a record behind its header, which has room of its own in a large cell. */
    static int largeBodySize(Record record) {
        return record.isCausal() ? record.size() : record.valueSize();
    }

    void writeLarge(long cell, Record record) {
        if (record.isCausal()) {
            region.putInt(cell + LARGE_START, LARGE_BODY);
            region.putInt(cell + LARGE_SIZE, record.size());
            region.write(cell + LARGE_BODY, record.encoded(), 0, record.size());
            return;
        }
        int headerSize = writeLargeHeader(cell, record, record.wholeValueSize());
        assert headerSize <= Record.MAX_HEADER_SIZE;
        if (!record.isPart()) {
            region.write(cell + LARGE_BODY, record.valueArray(), record.valueOffset(), record.valueSize());
        }
        // Else the value is the cell's own, of which the merge has read no more than it needed.
    }

    int writeLargeHeader(long cell, Record record, int valueSize) {
        int headerSize = record.encodeHeader(scratch, 0);
        region.putInt(cell + LARGE_START, LARGE_BODY - headerSize);
        region.putInt(cell + LARGE_SIZE, headerSize + valueSize);
        region.write(cell + LARGE_BODY - headerSize, scratch, 0, headerSize);
        return headerSize;
    }

    void writeRecord(long offset, Record record) {
        if (record.isCausal()) {
            region.write(offset, record.encoded(), 0, record.size());
            return;
        }
        int headerSize = record.encodeHeader(scratch, 0);
        // Field by field: a wide copy of bytes that were just written would wait until all earlier writes have ended.
        region.putByte(offset, scratch[0]);
        region.putByte(offset + 1, scratch[1]);
        for (int at = 2; at < headerSize; at += Long.BYTES) {
            region.putLong(offset + at, (long) LONG.get(scratch, at));
        }
        if (record.valueSize() > 0) {
            region.write(offset + headerSize, record.valueArray(), record.valueOffset(), record.valueSize());
        }
    }

    /** Writes the header, and the bytes that change. */
    void writePatch(long cell, Record header, ValuePatch patch, int before, int after) {
        int ignored = writeLargeHeader(cell, header, after);
        memtable.writeZeros(cell, before, patch.start());
        region.write(cell + LARGE_BODY + patch.start(), patch.array(), patch.offset(), patch.size());
    }

    void copyValue(long from, long to, int size) {
        byte[] copied = new byte[Math.min(size, COPY_BYTES)];
        for (int at = 0; at < size; at += copied.length) {
            int part = Math.min(copied.length, size - at);
            region.read(from + LARGE_BODY + at, copied, 0, part);
            region.write(to + LARGE_BODY + at, copied, 0, part);
        }
    }

    /** Whether {@code incoming} takes the place of all that the cell holds, told from the versions alone. */
    boolean supersedes(Record incoming, long cell) {
        long record = memtable.recordAt(cell);
        if (incoming.isCausal()) {
            int size = Math.min(Overwrite.HEAD_BYTES, sizeOf(cell));
            region.read(record, scratch, 0, size);
            return Overwrite.isTotal(incoming.causal(), scratch, size);
        }
        if (!incoming.hasValue() || region.getByte(record) != Record.KIND_REGISTER) {
            return false;
        }
        int flags = region.getByte(record + 1);
        long at = record + 2;
        if ((flags & Record.FLAG_VALUE) != 0) {
            if (Record.compareVersion(incoming.hlc(), incoming.actor(), region.getLong(at), region.getLong(at + 8))
                    <= 0) {
                return false;
            }
            at += 16;
        }
        return (flags & Record.FLAG_EXPIRY) == 0
                || Record.compareVersion(
                                incoming.hlc(), incoming.actor(), region.getLong(at + 8), region.getLong(at + 16))
                        > 0;
    }
}
