package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;

/**
 * Looks for a key in a {@link Block} that lies in the {@link BlockRing}, and copies out only its record. A writer may
 * overwrite the block meanwhile. So every offset is checked against the block's size, and nothing is believed before
 * the ring says that the block is intact. Pure functions.
 */
final class CachedBlock {
    private static final int MISSING = -1;
    private static final int UNREADABLE = -2;
    private static final int CACHE_LINE_BYTES = 64;
    private static final int TOUCHED_TOKEN_BYTES = 3 * CACHE_LINE_BYTES;
    private static final int TOUCHED_ENTRY_BYTES = 8 * CACHE_LINE_BYTES;

    private CachedBlock() {}

    /** Returns {@link Lookup#COLD} if the block is not cached, or has to be read from its table to tell. */
    static Lookup get(BlockRing ring, long id, Key key, Record into, ValuePart part) {
        long position = ring.find(id);
        int size = position == BlockRing.ABSENT ? 0 : ring.size(position);
        if (size < Integer.BYTES) {
            return Lookup.COLD;
        }
        Region region = ring.region();
        long block = ring.offset(position);
        int count = region.getInt(block);
        if (count < 0 || !fits(count, size)) {
            return Lookup.COLD;
        }
        int index = find(region, block, size, count, key);
        Lookup lookup = index == MISSING && ring.isIntact(position) ? Lookup.MISSING : Lookup.COLD;
        if (index >= 0) {
            int restSize = key.size() - Key.DATABASE_OFFSET;
            long start = (long) entryOffset(region, block, size, count, index) + Varints.size(restSize) + restSize;
            int end = entryOffset(region, block, size, count, index + 1);
            boolean isInside = start > 0 && start + 2 <= end && end <= size;
            if (isInside && copy(ring, position, block + start, (int) (end - start), into, part)) {
                lookup = Lookup.FOUND;
            }
        }
        if (lookup != Lookup.COLD) {
            ring.hit(id, position, size);
        }
        return lookup;
    }

    /** Reads the beginning of the block at a position that was guessed. The result means nothing. */
    static long touchTokens(BlockRing ring, long position) {
        return position == BlockRing.ABSENT ? 0 : touch(ring.region(), ring.offset(position), TOUCHED_TOKEN_BYTES);
    }

    /** Reads the entry of a token in that block. The result means nothing. */
    static long touchEntry(BlockRing ring, long position, long token) {
        Region region = ring.region();
        long block = ring.offset(position);
        int size = ring.size(position);
        int count = size < Integer.BYTES ? 0 : region.getInt(block);
        if (count <= 0 || !fits(count, size)) {
            return 0;
        }
        int index = 0;
        for (int left = count; left > 1; left -= left >>> 1) {
            int middle = index + (left >>> 1);
            boolean isReached = Long.compareUnsigned(region.getLong(block + Integer.BYTES + 8L * middle), token) <= 0;
            index = isReached ? middle : index;
        }
        int start = Math.clamp(entryOffset(region, block, size, count, index), 0, size);
        int end = entryOffset(region, block, size, count, index + 1);
        return touch(region, block + start, Math.min(end - start, TOUCHED_ENTRY_BYTES));
    }

    private static long touch(Region region, long offset, int bytes) {
        long touched = 0;
        for (int at = 0; at < bytes; at += CACHE_LINE_BYTES) {
            touched += region.getByte(Math.min(offset + at, region.size() - 1));
        }
        return touched;
    }

    private static boolean fits(int count, int size) {
        return Integer.BYTES + count * (size >= Block.WIDE_FROM ? 12L : 10L) <= size;
    }

    /** The index of the entry with a key, {@link #MISSING} or {@link #UNREADABLE}. */
    private static int find(Region region, long block, int size, int count, Key key) {
        long token = key.token();
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(region.getLong(block + Integer.BYTES + 8L * middle), token);
            if (order == 0) {
                int entry = entryOffset(region, block, size, count, middle);
                int restSize = entry < 0 || entry > size - 3 ? -1 : keyVarint(region, block + entry);
                int rest = entry + Varints.size(restSize);
                if (restSize < 0 || restSize > size - rest) {
                    return UNREADABLE;
                }
                order = region.compare(
                        block + rest, restSize, key.bytes(), Key.DATABASE_OFFSET, key.size() - Key.DATABASE_OFFSET);
            }
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return MISSING;
    }

    private static int entryOffset(Region region, long block, int size, int count, int index) {
        if (index == count) {
            return size;
        }
        long offsets = block + Integer.BYTES + 8L * count;
        // A narrow offset is read together with the two bytes before it.
        return size >= Block.WIDE_FROM
                ? region.getInt(offsets + 4L * index)
                : region.getInt(offsets + 2L * index - 2) & 0xFFFF;
    }

    /** A varint of up to three bytes; -1 for a longer one. */
    private static int keyVarint(Region region, long offset) {
        int value = 0;
        for (int i = 0; i < 3; i++) {
            byte each = region.getByte(offset + i);
            value |= (each & 0x7F) << 7 * i;
            if (each >= 0) {
                return value;
            }
        }
        return -1;
    }

    /** Copies a record into its own array. Returns false if it was overwritten. */
    private static boolean copy(BlockRing ring, long position, long offset, int size, Record into, ValuePart part) {
        Region region = ring.region();
        int headerSize = Block.cutHeaderSize(region.getByte(offset), region.getByte(offset + 1), size, part);
        int from = headerSize == 0 ? 0 : part.start(size - headerSize);
        int copied = headerSize == 0 ? size : part.end(size - headerSize) - from;
        byte[] array = into.ownArray(headerSize + copied);
        if (headerSize > 0) {
            region.read(offset, array, 0, headerSize);
        }
        // The JVM cannot stop a thread within a read, and every other thread would wait for a large one.
        for (int at = 0; at < copied; at += LargeBlock.CHUNK_BYTES) {
            int count = Math.min(LargeBlock.CHUNK_BYTES, copied - at);
            region.read(offset + headerSize + from + at, array, headerSize + at, count);
        }
        if (!ring.isIntact(position)) {
            return false;
        }
        Block.wrapCopy(array, headerSize + copied, from, size, into);
        return true;
    }
}
