package io.ringtail.engine;

import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.util.function.LongSupplier;

/**
 * Judges whether most of the active memtable is dead. Jobs that come and go, and keys that expire, would fill all of it
 * otherwise. Writers count what they delete. Nobody sees a key expire, so those are estimated from a slice of the ring.
 * Confined to the thread that flushes.
 */
final class DeadBytes {

    /** Dead bytes are not worth a flush while they are less than this part of the capacity, and less than the bound. */
    private static final int WORTH_SHARE = 10;

    private static final long WORTH_BYTES_MAX = 24 << 20;

    private static final int ALLOWANCE_SHARE = 8;

    /** A slice is one of 2 to the power of this. */
    private static final int SLICE_BITS = 8;

    /** A slice may have all elements of a huge collection. */
    private static final int SAMPLED_MAX = 16_384;

    /** About what a record takes in a memtable beside its key and its bytes. */
    private static final int ENTRY_BYTES = 32;

    private final long worthBytes;
    private final LongSupplier wallMillis;

    private long sampledAtBytes;
    private long slice;

    DeadBytes(StoreOptions options) {
        worthBytes = Math.min(WORTH_BYTES_MAX, options.memtableBytes() / WORTH_SHARE);
        wallMillis = options.sources().wallMillis();
    }

    /** The caller holds a view with that memtable. */
    boolean areMostOf(Memtable active) {
        long usedBytes = active.usedBytes();
        long deadBytes = active.deadBytes();
        if (usedBytes > worthBytes && Math.abs(usedBytes - sampledAtBytes) > worthBytes / 4) {
            sampledAtBytes = usedBytes;
            deadBytes += expiredBytesOfNextSlice(active) << SLICE_BITS;
        }
        return deadBytes > worthBytes && 2 * deadBytes > usedBytes;
    }

    /**
     * What writers may add at full speed while a mostly dead memtable is flushed. Without a bound, each such memtable
     * is larger than the last when the flusher is behind, and memory follows the capacity instead of the data.
     */
    long allowanceBytes(Memtable dead) {
        return Math.max(worthBytes, dead.usedBytes() / ALLOWANCE_SHARE);
    }

    private long expiredBytesOfNextSlice(Memtable active) {
        long nowMillis = wallMillis.getAsLong();
        long firstToken = slice++ << (Long.SIZE - SLICE_BITS);
        long bytes = 0;
        try (RecordCursor cursor = active.cursor(firstToken, firstToken | (-1L >>> SLICE_BITS), ValuePart.NONE)) {
            for (int sampled = 0; sampled < SAMPLED_MAX && cursor.next(); sampled++) {
                Record record = cursor.record();
                long endMillis = record.lastEndMillis();
                if (endMillis != 0 && endMillis <= nowMillis) {
                    long unreadBytes = record.wholeValueSize() - record.valueSize();
                    bytes += ENTRY_BYTES + cursor.key().size() + record.size() + unreadBytes;
                }
            }
        }
        return bytes;
    }
}
