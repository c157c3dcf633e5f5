package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The memory of the {@link BlockCache}: a circular log of blocks with a lossy hash index, as in MICA (Lim and others,
 * 2014). Blocks of any size follow each other without gaps, and a new block overwrites the oldest ones.
 *
 * <pre>
 *   index    buckets of 8 slots: id (8) · position (8)
 *   misses   a part of the hash of each block that was missed lately (4 each)
 *   log      entries: id (8) · size (4) · unused (4) · bytes, aligned to 8
 * </pre>
 *
 * <p>A block comes in at its second miss, so reads that are spread over far more data than fits leave the cache alone.
 * A block that is hit shortly before it would be overwritten is appended again, which approximates LRU. The log wraps
 * early while the tables are small, and the index grows with them. So memory is touched only as far as the data need
 * it.
 *
 * <p>Safe for concurrent use. Writers hold {@code lock}; readers take no lock.
 *
 * <ol>
 *   <li>A <i>position</i> is the number of a lap and an offset in the log. No two entries have the same position.
 *   <li>A writer advances {@code head} before it writes. So what a reader has read of an entry is right if the entry
 *       {@linkplain #isIntact is intact} afterwards. Until then the bytes may be anything.
 * </ol>
 *
 * <p>A circular log needs no allocator, and does not fragment.
 */
final class BlockRing implements AutoCloseable {
    /** No position. */
    static final long ABSENT = 0;

    private static final long LAP = 1L << 40;
    private static final int SLOT_BYTES = 16;
    private static final int BUCKET_BYTES = 8 * SLOT_BYTES;
    private static final int ENTRY_HEADER_BYTES = 16;

    /** The log has one slot for so many of its bytes, which is half of a usual block. */
    private static final int BYTES_PER_SLOT = 2048;

    private static final int SLOTS_MIN = 256;
    private static final int SLOTS_AT_FIRST = 1 << 16;
    private static final int INDEX_GROWTH = 3;
    private static final int SLOTS_MAX = 1 << 24;

    /** One entry may take a quarter of the log. */
    private static final int ENTRY_SHARE = 4;

    /** A hit in the oldest eighth of the log renews its block. */
    private static final int RENEWED_SHARE = 8;

    private static final int LAP_BYTES_MIN = 1 << 20;

    private final Region region;
    private final long capacityBytes;
    private final int slotsMax;
    private final long missesOffset;
    private final long logOffset;
    private final ReentrantLock lock = new ReentrantLock();

    /** Guarded by {@code lock}. A larger block is not renewed: it would keep the lock for too long. */
    private final byte[] renewed = new byte[LargeBlock.MIN_BYTES];

    /** The position behind the newest entry. It begins so that {@link #ABSENT} is overwritten. */
    private volatile long head = 2 * LAP;

    private volatile long touchedLogBytes;
    private volatile long wantedLogBytes;

    /** The slots that are in use, and as many misses. It only grows, and they are zero before it does. */
    private volatile int slots;

    BlockRing(long capacityBytes) {
        this.capacityBytes = Math.min(capacityBytes, LAP / 2) & -Long.BYTES;
        slotsMax = Math.clamp(capacityBytes / BYTES_PER_SLOT, SLOTS_MIN, SLOTS_MAX) & -8;
        missesOffset = (long) slotsMax * SLOT_BYTES;
        logOffset = missesOffset + (long) slotsMax * Integer.BYTES;
        region = Regions.allocate(logOffset + this.capacityBytes);
        growIndex(Math.min(slotsMax, SLOTS_AT_FIRST));
    }

    /** Says how many bytes all blocks have that could be cached. One thread at a time calls this. */
    void expect(long rawBytes) {
        wantedLogBytes = Math.min(capacityBytes, LAP_BYTES_MIN + Math.clamp(rawBytes, 0, capacityBytes) * 3 / 2);
        long wantedSlots = wantedLogBytes / BYTES_PER_SLOT;
        if (wantedSlots > slots && slots < slotsMax) {
            growIndex((int) Math.min(slotsMax, INDEX_GROWTH * wantedSlots) & -8);
        }
    }

    /** Most blocks belong to another bucket afterwards, and are missed once more. */
    private void growIndex(int count) {
        zero((long) slots * SLOT_BYTES, (long) count * SLOT_BYTES);
        zero(missesOffset + (long) slots * Integer.BYTES, missesOffset + (long) count * Integer.BYTES);
        slots = count;
    }

    private void zero(long from, long to) {
        byte[] zeros = new byte[LargeBlock.MIN_BYTES];
        for (long at = from; at < to; at += zeros.length) {
            region.write(at, zeros, 0, (int) Math.min(zeros.length, to - at));
        }
    }

    private long lapBytes() {
        return Math.max(wantedLogBytes, touchedLogBytes);
    }

    long touchedBytes() {
        return (long) slots * (SLOT_BYTES + Integer.BYTES) + touchedLogBytes;
    }

    // ---- reading

    /** The position of a block, or {@link #ABSENT}. */
    long find(long id) {
        long position = guess(id);
        // A writer may have changed the slot between the two reads.
        return isIntact(position) && region.getLong(entryOffset(position)) == id ? position : ABSENT;
    }

    /** The position that the index has for a block, which may be overwritten or another block's; or {@link #ABSENT}. */
    long guess(long id) {
        long bucket = bucketOf(id);
        for (long slot = bucket; slot < bucket + BUCKET_BYTES; slot += SLOT_BYTES) {
            if (region.getLong(slot) == id) {
                return region.getLong(slot + Long.BYTES);
            }
        }
        return ABSENT;
    }

    /** Reads the bucket of a block. The result means nothing. */
    long touchBucket(long id) {
        return region.getLong(bucketOf(id)) + region.getLong(bucketOf(id) + BUCKET_BYTES - SLOT_BYTES);
    }

    /** Whether no writer has begun to overwrite the entry at a position. */
    boolean isIntact(long position) {
        VarHandle.acquireFence();
        return Long.compareUnsigned(head - position, LAP) <= 0;
    }

    Region region() {
        return region;
    }

    /** Where in the {@link #region} the bytes of the block at a position begin. */
    long offset(long position) {
        return entryOffset(position) + ENTRY_HEADER_BYTES;
    }

    /** Bytes of the block at a position; 0 if it has been overwritten. */
    int size(long position) {
        int size = region.getInt(entryOffset(position) + Long.BYTES);
        return isIntact(position) ? size : 0;
    }

    private long entryOffset(long position) {
        return logOffset + (position & (LAP - 1));
    }

    private long bucketOf(long id) {
        return Math.unsignedMultiplyHigh(hash(id), slots >>> 3) * BUCKET_BYTES;
    }

    private static long hash(long id) {
        long mixed = id * 0x9E3779B97F4A7C15L;
        return (mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L;
    }

    long count() {
        long count = 0;
        for (long slot = 0; slot < (long) slots * SLOT_BYTES; slot += SLOT_BYTES) {
            count += isIntact(region.getLong(slot + Long.BYTES)) ? 1 : 0;
        }
        return count;
    }

    // ---- the policy

    /** Remembers a miss, until another block's miss takes its place. */
    void missed(long id) {
        region.putInt(missOffset(id), (int) hash(id) | 1);
    }

    boolean wasMissed(long id) {
        return region.getInt(missOffset(id)) == ((int) hash(id) | 1);
    }

    private long missOffset(long id) {
        return missesOffset + Math.unsignedMultiplyHigh(hash(id), slots) * Integer.BYTES;
    }

    /** The block at a position was hit. If it is about to be overwritten, it is appended again. */
    void hit(long id, long position, int size) {
        long lapBytes = lapBytes();
        long age = head - position;
        long bytesLeft = (age > LAP / 2 ? LAP : lapBytes) - age;
        if (bytesLeft >= lapBytes / RENEWED_SHARE || size > renewed.length || !lock.tryLock()) {
            return;
        }
        try {
            if (find(id) == position) {
                region.read(offset(position), renewed, 0, size);
                append(id, renewed, size);
            }
        } finally {
            lock.unlock();
        }
    }

    // ---- writing

    /**
     * Copies a block in, unless it is too large.
     *
     * @param mayBlock whether to wait for another writer; if not, the block is left out then
     */
    void put(long id, byte[] block, int size, boolean mayBlock) {
        if (entryBytes(size) > capacityBytes / ENTRY_SHARE) {
            return;
        }
        if (mayBlock) {
            lock.lock();
        } else if (!lock.tryLock()) {
            return;
        }
        try {
            append(id, block, size);
        } finally {
            lock.unlock();
        }
    }

    private static long entryBytes(int size) {
        return (ENTRY_HEADER_BYTES + (long) size + Long.BYTES - 1) & -Long.BYTES;
    }

    private void append(long id, byte[] block, int size) {
        long bytes = entryBytes(size);
        long position = head;
        if ((position & (LAP - 1)) + bytes > lapBytes()) {
            position = (position & -LAP) + LAP;
        }
        head = position + bytes;
        VarHandle.storeStoreFence();
        touchedLogBytes = Math.max(touchedLogBytes, (position & (LAP - 1)) + bytes);
        region.putLong(entryOffset(position), id);
        region.putInt(entryOffset(position) + Long.BYTES, size);
        for (int at = 0; at < size; at += LargeBlock.CHUNK_BYTES) {
            region.write(offset(position) + at, block, at, Math.min(LargeBlock.CHUNK_BYTES, size - at));
        }
        VarHandle.releaseFence();
        long slot = slotFor(id);
        region.putLong(slot + Long.BYTES, position);
        region.putLong(slot, id);
    }

    /** The slot that has this id, or else the oldest of its bucket. */
    private long slotFor(long id) {
        long bucket = bucketOf(id);
        long oldest = bucket;
        for (long slot = bucket; slot < bucket + BUCKET_BYTES; slot += SLOT_BYTES) {
            if (region.getLong(slot) == id) {
                return slot;
            }
            if (region.getLong(slot + Long.BYTES) - region.getLong(oldest + Long.BYTES) < 0) {
                oldest = slot;
            }
        }
        return oldest;
    }

    @Override
    public void close() {
        region.close();
    }
}
