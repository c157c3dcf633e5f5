package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.MappedFaults;
import io.ringtail.engine.io.Region;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Takes blocks out of a mapped table: verifies, then decompresses. The scratch space one thread needs for it.
 *
 * <p>{@link #load} and {@link #copyTo} belong together, so that the caller can choose the target once the size is
 * known. Nothing of a block is believed, its raw size included, before its checksum is right; the size of a block
 * stored raw follows from the index, which was verified when the table was opened.
 *
 * <p>Confined to one thread.
 */
final class BlockReader {
    private static final int KEPT_BYTES = 256 << 10;

    private final CRC32C crc = new CRC32C();
    private byte[] stored = new byte[8192];
    private byte[] summary = {};
    private Region region;
    private Path path;
    private long offset;
    private int size;
    private int rawSize;

    BlockReader(Region region, Path path) {
        this.region = region;
        this.path = path;
    }

    /** Points it to another table. */
    BlockReader of(Region region, Path path) {
        this.region = region;
        this.path = path;
        return this;
    }

    /**
     * Looks at the block in {@code [offset, end)}; a compressed one is copied to the scratch space and verified.
     *
     * @return its raw size
     */
    int load(long offset, long end) throws CorruptionException {
        // The place was read from the file, too.
        MappedFaults.deliver();
        if (end - offset <= SstableFormat.BLOCK_HEADER_SIZE || end - offset > Integer.MAX_VALUE) {
            throw new CorruptionException(path, offset, "the index says that a block of " + (end - offset) + " bytes is here");
        }
        this.offset = offset;
        this.size = (int) (end - offset);
        byte compression = region.getByte(offset + 8);
        if (compression == Compression.NONE.id()) {
            rawSize = region.getInt(offset + 4);
            if (rawSize != size - SstableFormat.BLOCK_HEADER_SIZE) {
                throw new CorruptionException(path, offset, "block of " + size + " bytes says it has " + rawSize);
            }
            return rawSize;
        }
        if (size > SstableFormat.STREAMED_ENTRY_BYTES * 2) {
            throw new CorruptionException(path, offset, "compressed block of " + size + " bytes");
        }
        if (stored.length < size || stored.length > KEPT_BYTES) {
            stored = new byte[Math.max(size, 8192)];
        }
        region.read(offset, stored, 0, size);
        crc.reset();
        crc.update(stored, 4, size - 4);
        requireChecksum((int) Block.INT.get(stored, 0));
        rawSize = (int) Block.INT.get(stored, 4);
        if (rawSize < 14 || rawSize > SstableFormat.STREAMED_ENTRY_BYTES * 2) {
            throw new CorruptionException(path, offset, "block that says it has " + rawSize + " bytes");
        }
        return rawSize;
    }

    /** Where the block last loaded begins. */
    long offset() {
        return offset;
    }

    int rawSize() {
        return rawSize;
    }

    /** Whether the block last loaded is stored otherwise than raw. */
    boolean isCompressed() {
        return region.getByte(offset + 8) != Compression.NONE.id();
    }

    /** Gives up the copy of a large block; {@link #load} is to be called before anything else. */
    void letGo() {
        if (stored.length > KEPT_BYTES) {
            stored = new byte[8192];
        }
    }

    /** Writes the raw bytes of the block last loaded to {@code target[0, rawSize)}; a raw one is verified now. */
    void copyTo(byte[] target) throws CorruptionException {
        int header = SstableFormat.BLOCK_HEADER_SIZE;
        byte compression = region.getByte(offset + 8);
        if (compression == Compression.NONE.id()) {
            region.read(offset, stored, 0, header);
            crc.reset();
            crc.update(stored, 4, header - 4);
            // The JVM cannot stop a thread within one of these calls, and every other thread would wait for a large
            // one.
            for (int at = 0; at < rawSize; at += LargeBlock.CHUNK_BYTES) {
                int count = Math.min(LargeBlock.CHUNK_BYTES, rawSize - at);
                region.read(offset + header + at, target, at, count);
                crc.update(target, at, count);
            }
            requireChecksum((int) Block.INT.get(stored, 0));
            MappedFaults.deliver();
        } else if (!Compression.decompress(stored[8], stored, header, size - header, target, rawSize)) {
            throw new CorruptionException(path, offset, "block does not decompress to " + rawSize + " bytes");
        }
    }

    /** The summary of a {@link LargeBlock} if the ring has it, in an array that the next call overwrites; else null. */
    byte @Nullable [] cachedSummary(BlockRing ring, long blockId) {
        long position = ring.find(~blockId);
        int summarySize = position == BlockRing.ABSENT ? 0 : ring.size(position);
        if (summarySize == 0) {
            return null;
        }
        if (summary.length < summarySize) {
            summary = new byte[2 * summarySize];
        }
        ring.region().read(ring.offset(position), summary, 0, summarySize);
        if (!ring.isIntact(position)) {
            return null;
        }
        ring.hit(~blockId, position, summarySize);
        return summary;
    }

    /**
     * Verifies the raw block last loaded chunk by chunk, so that a large one is never in memory as a whole.
     *
     * @return its summary, as {@link LargeBlock} has it; null, and nothing verified, when what it holds has no parts
     */
    byte @Nullable [] summarize() throws CorruptionException {
        int header = SstableFormat.BLOCK_HEADER_SIZE;
        if (stored.length < LargeBlock.CHUNK_BYTES) {
            stored = new byte[LargeBlock.CHUNK_BYTES];
        }
        region.read(offset, stored, 0, header);
        int expected = (int) Block.INT.get(stored, 0);
        crc.reset();
        crc.update(stored, 4, header - 4);
        byte[] made = null;
        for (int from = 0; from < rawSize; from += LargeBlock.CHUNK_BYTES) {
            int count = Math.min(LargeBlock.CHUNK_BYTES, rawSize - from);
            region.read(offset + header + from, stored, 0, count);
            MappedFaults.deliver();
            made = made == null ? LargeBlock.beginSummary(stored, rawSize) : made;
            if (made == null) {
                return null;
            }
            crc.update(stored, 0, count);
            LargeBlock.addChecksums(made, rawSize, from, stored, count);
        }
        requireChecksum(expected);
        return made;
    }

    private void requireChecksum(int expected) throws CorruptionException {
        int computed = (int) crc.getValue();
        if (computed != expected) {
            // The words are put together only for a block that is damaged.
            Checksums.require("block of " + size + " bytes", expected, computed, path, offset);
        }
    }
}
