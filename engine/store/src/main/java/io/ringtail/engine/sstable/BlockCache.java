package io.ringtail.engine.sstable;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Hot blocks, decompressed, outside the heap. This class owns the memory and the statistics; a {@link BlockRing} holds
 * the blocks.
 *
 * <p>One for all tables of a store; created by it. The first table that is opened allocates the ring, and the last one
 * that is unmapped frees it. So whoever holds a table may use the ring. Safe for concurrent use.
 */
public final class BlockCache {
    private static final int BLOCK_BITS = 28;

    private final long maxBytes;
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    // Guarded by this.
    private @Nullable BlockRing ring;
    private int tables;
    private long tablesRawBytes;

    /** At most {@code maxBytes} of blocks; 0 keeps none. */
    public BlockCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * The name of a block: its table's file id (36 bits) and its index in the table (28 bits). The summary of a
     * {@link LargeBlock} has the complement of that.
     */
    static long id(long fileId, int block) {
        return fileId << BLOCK_BITS | block;
    }

    /** A table is opened whose blocks have so many raw bytes. The ring is valid until it calls {@link #leave}. */
    synchronized BlockRing join(long rawBytes) {
        if (ring == null) {
            ring = new BlockRing(maxBytes);
        }
        tables++;
        tablesRawBytes += rawBytes;
        ring.expect(tablesRawBytes);
        return ring;
    }

    /** A table is gone. Its blocks are overwritten in their turn. */
    synchronized void leave(BlockRing joined, long rawBytes) {
        tablesRawBytes -= rawBytes;
        joined.expect(tablesRawBytes);
        if (--tables == 0) {
            ring = null;
            joined.close();
        }
    }

    void count(boolean isHit) {
        (isHit ? hits : misses).increment();
    }

    /** How many blocks it holds. Looks at all of them. */
    synchronized long count() {
        return ring == null ? 0 : ring.count();
    }

    /** Bytes of memory that it has touched. */
    public synchronized long bytes() {
        return ring == null ? 0 : ring.touchedBytes();
    }

    /** Lookups that found their block. */
    public long hits() {
        return hits.sum();
    }

    /** Lookups that did not. */
    public long misses() {
        return misses.sum();
    }
}
