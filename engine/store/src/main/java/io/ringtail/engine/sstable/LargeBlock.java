package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads parts of one large value that is stored raw, without reading the rest of it again.
 *
 * <p>A block has one checksum, so the first who reads any of it reads all. Of what was verified then its <i>summary</i>
 * stays in the {@link BlockCache}: all before the value, and a checksum for each chunk of the block. A later read takes
 * the chunks that hold what it wants from the mapped file, and compares them with that.
 *
 * <pre>
 *   head: the block's raw bytes up to the value · CRC32C of each chunk of the raw block (4 each)
 * </pre>
 *
 * <p>Pure functions.
 */
final class LargeBlock {
    /** From this size on a raw block is not cached: the page cache has the same bytes. */
    static final int MIN_BYTES = 32 << 10;

    /**
     * A larger block has one entry, and takes too long to read for an event loop. Its summary is made in advance, and
     * no array is kept for it.
     */
    static final int HUGE_BYTES = 1 << 20;

    /** The largest chunk. More than the longest head. */
    static final int CHUNK_BYTES = 128 << 10;

    private static final int CHUNK_BYTES_MIN = 4096;

    /** A block has about so many chunks, unless they would be too small or too large. */
    private static final int USUAL_CHUNKS = 128;

    private LargeBlock() {}

    /** The summary of a raw block that has just been verified; null when what it holds has no parts. */
    static byte @Nullable [] summary(byte[] raw, int size) {
        byte[] summary = beginSummary(raw, size);
        if (summary != null) {
            addChecksums(summary, size, 0, raw, size);
        }
        return summary;
    }

    /**
     * A summary without its checksums; null when what the block holds has no parts. The block need not be verified.
     *
     * @param first the block's first {@link #CHUNK_BYTES}, or all of it
     * @param size of the raw block
     */
    static byte @Nullable [] beginSummary(byte[] first, int size) {
        try {
            if (Block.count(first) != 1 || first[recordOffset(first, size)] != Record.KIND_REGISTER) {
                return null;
            }
            int headSize = headSize(first, size);
            int chunks = Math.ceilDiv(size, chunkBytes(size));
            return headSize > Math.min(size, CHUNK_BYTES) ? null : Arrays.copyOf(first, headSize + 4 * chunks);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            // The caller reads the block whole then, and finds out whether it is damaged or malformed.
            return null;
        }
    }

    /** Writes the checksums of {@code bytes[0, count)}: whole chunks of the raw block, from byte {@code from} on. */
    static void addChecksums(byte[] summary, int size, int from, byte[] bytes, int count) {
        int chunkBytes = chunkBytes(size);
        int offset = headSize(summary, size) + from / chunkBytes * 4;
        CRC32C crc = new CRC32C();
        for (int at = 0; at < count; at += chunkBytes, offset += 4) {
            Block.INT.set(summary, offset, Checksums.of(crc, bytes, at, Math.min(chunkBytes, count - at)));
        }
    }

    private static int chunkBytes(int size) {
        return Math.clamp(Integer.highestOneBit(size / USUAL_CHUNKS), CHUNK_BYTES_MIN, CHUNK_BYTES);
    }

    /** Where in the raw block the first chunk begins that has any of a part. */
    static int chunksStart(byte[] summary, int size, ValuePart part) {
        int headSize = headSize(summary, size);
        return (headSize + part.start(size - headSize)) / chunkBytes(size) * chunkBytes(size);
    }

    /** Where in the raw block the last chunk ends that has any of a part; {@link #chunksStart} when it has no bytes. */
    static int chunksEnd(byte[] summary, int size, ValuePart part) {
        int headSize = headSize(summary, size);
        int start = part.start(size - headSize);
        int end = part.end(size - headSize);
        return start == end
                ? chunksStart(summary, size, part)
                : (int) Math.min(size, Math.ceilDiv((long) headSize + end, chunkBytes(size)) * chunkBytes(size));
    }

    /**
     * Reads the record of a block's only entry, with the value's bytes that are in {@code [from, to)} of the raw block:
     * whole chunks.
     *
     * @param rawOffset where in the file the raw block begins
     * @return false when a chunk is not what it was
     */
    static boolean read(byte[] summary, int size, Region region, long rawOffset, int from, int to, Record into) {
        int headSize = headSize(summary, size);
        int record = recordOffset(summary, size);
        int headerSize = headSize - record;
        int chunkBytes = chunkBytes(size);
        byte[] array = into.ownArray(headerSize + to - from);
        CRC32C crc = new CRC32C();
        for (int at = from; at < to; at += chunkBytes) {
            int expected = (int) Block.INT.get(summary, headSize + at / chunkBytes * 4);
            int count = Math.min(chunkBytes, to - at);
            region.read(rawOffset + at, array, headerSize + at - from, count);
            if (Checksums.of(crc, array, headerSize + at - from, count) != expected) {
                return false;
            }
        }
        // The chunks may begin with some of the head. The header goes right before the first byte of the value.
        int skipped = Math.clamp(headSize - from, 0, to - from);
        System.arraycopy(summary, record, array, skipped, headerSize);
        into.wrapPart(array, skipped, headerSize + to - from - skipped, Math.max(0, from - headSize), size - record);
        return true;
    }

    private static int recordOffset(byte[] head, int size) {
        return Block.recordOffset(head, Block.entryOffset(head, size, 1, 0));
    }

    /** Bytes before the value in a raw block of {@code size} bytes. */
    static int headSize(byte[] summary, int size) {
        int record = recordOffset(summary, size);
        return record + Block.registerHeaderSize(summary[record + 1]);
    }
}
