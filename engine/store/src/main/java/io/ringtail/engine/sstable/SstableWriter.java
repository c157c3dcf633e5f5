package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes one table from pairs in strictly ascending key order.
 *
 * <p>Created by a flush or a compaction, which calls {@link #add} for each pair and {@link #finish} once; closing
 * without {@link #finish} deletes the file. When {@link #finish} returns, the file's bytes are durable; its name is
 * durable once the caller has synced the directory.
 *
 * <p>Holds a block, a write buffer, and for each entry 8 bytes (its filter hash) and for each block 16: about 7 MiB for
 * a table of 64 MiB of small entries, outside the heap. Confined to one thread.
 */
public final class SstableWriter implements Closeable {
    private static final int WRITE_BUFFER_BYTES = 256 << 10;
    /**
     * Synced whenever so many bytes have been written: hundreds of megabytes at once would keep the commit log from the
     * disk for a tenth of a second and more.
     */
    static final int SYNC_BYTES = 8 << 20;
    /** Padding, properties with short keys, and footer. */
    private static final int TAIL_BYTES = 512;

    /** One write buffer a thread, while no writer uses it: direct memory is given back late. */
    private static final ThreadLocal<@Nullable ByteBuffer> SPARE_BUFFER = new ThreadLocal<>();

    private final FileSystem files;
    private final Path path;
    private final long fileId;
    private final SstableOptions options;
    private final WritableFile file;
    private final ByteBuffer buffer;
    private final CRC32C crc = new CRC32C();
    private final BlockBuilder block = new BlockBuilder();
    private byte[] stored = new byte[8192];
    private long position;

    private final Words hashes = new Words();
    private int entries;
    private final Words blockTokens = new Words();
    private final Words blockOffsets = new Words();
    private int blocks;

    private ByteBuffer boundaryHeads = ByteBuffer.allocate(SstableFormat.BOUNDARY_SIZE * 16);
    private ByteBuffer boundaryKeys = ByteBuffer.allocate(1024);

    private byte @Nullable [] minKey;
    private byte[] lastKey = new byte[128];
    private int lastKeySize;

    private long tombstones;
    private long expiring;
    private long expiryUpdates;
    private long minExpireAtMillis = Long.MAX_VALUE;
    private long maxExpireAtMillis;
    private long minHlc = -1;
    private long maxHlc;
    private long rawBytes;
    private final long[] databases = new long[4];
    private long synced;
    private boolean finished;

    /**
     * Creates {@code path}, which must not exist.
     *
     * @param storeId goes into the file's header, as {@code fileId} does
     */
    public SstableWriter(FileSystem files, Path path, long storeId, long fileId, SstableOptions options)
            throws IOException {
        this.files = files;
        this.path = path;
        this.fileId = fileId;
        this.options = options;
        this.file = files.create(path);
        ByteBuffer spare = SPARE_BUFFER.get();
        this.buffer = spare != null ? spare.clear() : ByteBuffer.allocateDirect(WRITE_BUFFER_BYTES);
        SPARE_BUFFER.remove();
        try {
            put(FileHeader.encode(SstableFormat.FILE_TYPE, SstableFormat.VERSION, storeId, fileId), 0, FileHeader.SIZE);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /**
     * Adds a pair, of which nothing is kept.
     *
     * @throws IllegalArgumentException when the key is not greater than the one before, the record is empty, or the two
     *     are too large for one block
     */
    public void add(Key key, Record record) throws IOException {
        if (record.isEmpty()) {
            throw new IllegalArgumentException("empty record for " + key);
        }
        long entrySize = BlockBuilder.entrySize(key, record);
        if (entrySize > SstableFormat.MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException("entry of " + entrySize + " bytes for " + key);
        }
        if (lastKeySize > 0 && Key.compare(lastKey, 0, lastKeySize, key.bytes(), 0, key.size()) >= 0) {
            throw new IllegalArgumentException("keys out of order in " + path + ": " + key + " after token "
                    + Long.toUnsignedString(Key.token(lastKey, 0)));
        }
        boolean isStreamed = entrySize >= SstableFormat.STREAMED_ENTRY_BYTES || options.storesRaw(record.tailSize());
        if (block.count() > 0 && (isStreamed || block.rawSizeWith(entrySize) > options.blockTargetBytes())) {
            writeBlock();
        }
        if (block.count() == 0) {
            beginBlock(key);
        }
        if (isStreamed) {
            writeStreamed(key, record);
        } else {
            block.add(key, record);
        }
        count(key, record);
    }

    private void count(Key key, Record record) {
        hashes.add(key.filterHash());
        entries++;
        databases[key.database() >>> 6] |= 1L << key.database();
        countHlc(record.minHlc());
        countHlc(record.maxHlc());
        if (record.hasExpiryUpdate()) {
            expiryUpdates++;
        }
        if (record.isTombstone()) {
            tombstones++;
        } else if (record.lastEndMillis() != 0 && !record.isCollection()) {
            // Whether a collection is over only all of its header tells, which is in other tables, too.
            expiring++;
            minExpireAtMillis = Math.min(minExpireAtMillis, record.firstEndMillis());
            maxExpireAtMillis = Math.max(maxExpireAtMillis, record.lastEndMillis());
        }
        if (lastKey.length < key.size()) {
            lastKey = new byte[Math.max(key.size(), lastKey.length * 2)];
        }
        System.arraycopy(key.bytes(), 0, lastKey, 0, key.size());
        lastKeySize = key.size();
        if (minKey == null) {
            minKey = Arrays.copyOf(lastKey, lastKeySize);
        }
    }

    private void countHlc(long hlc) {
        if (Long.compareUnsigned(hlc, minHlc) < 0) {
            minHlc = hlc;
        }
        if (Long.compareUnsigned(hlc, maxHlc) > 0) {
            maxHlc = hlc;
        }
    }

    /** About how many bytes the file would have if finished now; rather more: the block being filled counts raw. */
    public long bytes() {
        return position
                + block.rawSize()
                + SstableFormat.indexSize(blocks)
                + (long) entries * options.filterBitsPerKey() / 8
                + boundaryHeads.position()
                + boundaryKeys.position()
                + TAIL_BYTES;
    }

    // ---- blocks

    private void beginBlock(Key key) {
        blockTokens.add(key.token());
        blockOffsets.add(position);
        if (lastKeySize > 0 && Key.token(lastKey, 0) == key.token()) {
            addBoundary(key);
        }
        blocks++;
    }

    /** The shortest prefix of the key that is still greater than the key before it. */
    private void addBoundary(Key key) {
        int size = Arrays.mismatch(lastKey, 0, lastKeySize, key.bytes(), 0, key.size()) + 1;
        boundaryHeads = room(boundaryHeads, SstableFormat.BOUNDARY_SIZE);
        boundaryHeads.putInt(blocks).putInt(size).putLong(boundaryKeys.position());
        boundaryKeys = room(boundaryKeys, size);
        boundaryKeys.put(key.bytes(), 0, size);
    }

    private static ByteBuffer room(ByteBuffer buffer, int size) {
        if (buffer.remaining() >= size) {
            return buffer;
        }
        int capacity = Math.addExact(buffer.position(), Math.max(size, buffer.position()));
        return ByteBuffer.allocate(capacity).put(buffer.flip());
    }

    private void writeBlock() throws IOException {
        int rawSize = block.rawSize();
        byte[] raw = block.finish();
        Compression compression = options.compression();
        int header = SstableFormat.BLOCK_HEADER_SIZE;
        int bound = header + compression.bound(rawSize);
        if (stored.length < bound || stored.length > 2 << 20) {
            stored = new byte[Math.max(bound, 8192)];
        }
        int size = compression.compress(raw, rawSize, stored, header, options.zstdLevel());
        if (compression != Compression.NONE && size > rawSize - (rawSize >>> 3)) {
            compression = Compression.NONE;
            size = compression.compress(raw, rawSize, stored, header, options.zstdLevel());
        }
        Block.INT.set(stored, 4, rawSize);
        stored[8] = compression.id();
        Block.INT.set(stored, 0, Checksums.of(crc, stored, 4, header - 4 + size));
        put(stored, 0, header + size);
        rawBytes += rawSize;
        block.clear();
    }

    /** A block of one entry with a value so large that it is written from where it is. */
    private void writeStreamed(Key key, Record record) throws IOException {
        int header = SstableFormat.BLOCK_HEADER_SIZE;
        int headSize = BlockBuilder.headSizeOfSingle(key, record);
        if (stored.length < header + headSize) {
            stored = new byte[header + headSize];
        }
        int rawSize = Math.addExact(headSize, record.tailSize());
        Block.INT.set(stored, 4, rawSize);
        stored[8] = Compression.NONE.id();
        BlockBuilder.putHeadOfSingle(key, record, stored, header);
        crc.reset();
        crc.update(stored, 4, header - 4 + headSize);
        // The JVM cannot stop a thread within one update, and every other thread would wait for a large one.
        for (int at = 0; at < record.tailSize(); at += LargeBlock.CHUNK_BYTES) {
            int count = Math.min(LargeBlock.CHUNK_BYTES, record.tailSize() - at);
            crc.update(record.tailArray(), record.tailOffset() + at, count);
        }
        Block.INT.set(stored, 0, (int) crc.getValue());
        put(stored, 0, header + headSize);
        put(record.tailArray(), record.tailOffset(), record.tailSize());
        rawBytes += rawSize;
    }

    // ---- the end

    /**
     * Writes what follows the blocks, and syncs and closes the file.
     *
     * @throws IllegalStateException when nothing was added
     */
    public SstableProperties finish() throws IOException {
        if (minKey == null || finished) {
            throw new IllegalStateException(path + (finished ? ": already finished" : ": no entries"));
        }
        if (block.count() > 0) {
            writeBlock();
        }
        blockOffsets.add(position);
        long indexOffset = position;
        crc.reset();
        putLongs(blockTokens);
        putLongs(blockOffsets);
        int indexCrc = (int) crc.getValue();
        long boundariesOffset = position;
        int boundaries = boundaryHeads.position() / SstableFormat.BOUNDARY_SIZE;
        int boundariesCrc = putBoundaries();
        long filterOffset = position;
        int filterLines = BloomFilter.linesFor(entries, options.filterBitsPerKey());
        int filterCrc = putFilter(filterLines);
        SstableProperties properties = new SstableProperties(
                entries,
                tombstones,
                expiring,
                expiryUpdates,
                minExpireAtMillis,
                maxExpireAtMillis,
                minHlc,
                maxHlc,
                rawBytes,
                indexOffset - SstableFormat.BLOCKS_OFFSET,
                blocks,
                boundaries,
                filterLines,
                databases,
                indexOffset,
                boundariesOffset,
                filterOffset,
                position,
                indexCrc,
                boundariesCrc,
                filterCrc,
                minKey,
                Arrays.copyOf(lastKey, lastKeySize));
        putProperties(properties);
        flushBuffer();
        file.sync();
        file.close();
        end();
        return properties;
    }

    /** Writes words and adds them to the checksum. */
    private void putLongs(Words words) throws IOException {
        int count = words.count();
        byte[] chunk = new byte[8192];
        int at = 0;
        for (int i = 0; i < count; i++) {
            Block.LONG.set(chunk, at, words.get(i));
            at += 8;
            if (at == chunk.length || i == count - 1) {
                crc.update(chunk, 0, at);
                put(chunk, 0, at);
                at = 0;
            }
        }
    }

    private int putBoundaries() throws IOException {
        crc.reset();
        crc.update(boundaryHeads.array(), 0, boundaryHeads.position());
        crc.update(boundaryKeys.array(), 0, boundaryKeys.position());
        put(boundaryHeads.array(), 0, boundaryHeads.position());
        put(boundaryKeys.array(), 0, boundaryKeys.position());
        return (int) crc.getValue();
    }

    private int putFilter(int filterLines) throws IOException {
        byte[] padding = new byte[(int) (-position & (BloomFilter.LINE_BYTES - 1))];
        crc.reset();
        crc.update(padding, 0, padding.length);
        put(padding, 0, padding.length);
        try (Words words = new Words()) {
            BloomFilter.build(hashes, filterLines, words);
            putLongs(words);
        }
        return (int) crc.getValue();
    }

    /** Properties, their size, and the footer, whose checksum covers both. */
    private void putProperties(SstableProperties properties) throws IOException {
        byte[] encoded = properties.encode().array();
        byte[] tail = Arrays.copyOf(encoded, encoded.length + 4);
        Block.INT.set(tail, encoded.length, encoded.length);
        put(tail, 0, tail.length);
        put(FileFooter.encode(position, fileId, Checksums.of(crc, tail, 0, tail.length)), 0, FileFooter.SIZE);
    }

    // ---- bytes

    private void put(byte[] bytes, int offset, int size) throws IOException {
        int at = offset;
        int end = offset + size;
        while (at < end) {
            if (!buffer.hasRemaining()) {
                flushBuffer();
            }
            int part = Math.min(buffer.remaining(), end - at);
            buffer.put(bytes, at, part);
            at += part;
        }
        position += size;
    }

    private void flushBuffer() throws IOException {
        buffer.flip();
        if (buffer.hasRemaining()) {
            file.write(buffer);
        }
        buffer.clear();
        if (file.position() - synced >= SYNC_BYTES) {
            file.sync();
            synced = file.position();
        }
    }

    /** Without effect after {@link #finish}; otherwise gives the table up and deletes the file. */
    @Override
    public void close() throws IOException {
        if (!finished) {
            end();
            try {
                file.close();
            } finally {
                files.delete(path);
            }
        }
    }

    private void end() {
        finished = true;
        hashes.close();
        blockTokens.close();
        blockOffsets.close();
        SPARE_BUFFER.set(buffer);
    }
}
