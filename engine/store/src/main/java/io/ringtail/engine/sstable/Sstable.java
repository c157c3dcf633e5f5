package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Checksums;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.MappedFaults;
import io.ringtail.engine.io.Region;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An open table: immutable, memory-mapped, sorted by internal key.
 *
 * <p>Header, footer, properties, index and filter are verified when it is opened; a block each time it is taken from
 * the file. Bytes that fail are reported as {@link CorruptionException} and never served.
 *
 * <p>Safe for concurrent use. Counted by reference: {@link #open} gives the first reference, every reader takes one
 * with {@link #tryRetain} (or relies on somebody's who does) and gives it back with {@link #release}; a cursor holds
 * its own. After the last release the file is unmapped and, when {@link #markObsolete} was called, deleted, both on the
 * context's reclaimer. Reading without a reference may end the process.
 *
 * <p>A miss reads at most one cache line of the filter. A hit reads a few lines of the index and one block, found in
 * the {@link BlockCache} or decompressed; of keys looked up in their order, a {@link BlockRun} does that once.
 *
 * <p>It is one file because opening, lookups and the count of references all guard one mapping of the file.
 */
public final class Sstable {
    private static final int CHECK_CHUNK_BYTES = 64 << 10;
    private static final ThreadLocal<@Nullable Scratch> SCRATCH = new ThreadLocal<>();

    /** What a thread needs to look up keys, whatever the table. */
    private record Scratch(BlockReader reader, BlockRun run) {}

    private final SstableContext context;
    private final Path path;
    private final long fileId;
    final Region region;
    private final SstableProperties properties;
    final SparseIndex index;
    final BloomFilter filter;
    private final Residency residency;
    final BlockRing ring;
    private final long minToken;
    private final long maxToken;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile boolean obsolete;
    private volatile @Nullable CorruptionException damage;
    /** Once the disk has failed there, everything passes. */
    private volatile boolean filterIsUnreadable;

    private Sstable(SstableContext context, Path path, long fileId, Region region, SstableProperties properties) {
        this.context = context;
        this.path = path;
        this.fileId = fileId;
        this.region = region;
        this.properties = properties;
        this.index = new SparseIndex(region, properties);
        this.filter = new BloomFilter(
                region, properties.filterEnd() - (long) properties.filterLines() * BloomFilter.LINE_BYTES,
                properties.filterLines());
        this.residency = new Residency(region.address(), region.size(), context.files().tellsResidency(path));
        this.minToken = properties.minToken();
        this.maxToken = properties.maxToken();
        this.ring = context.cache().join(properties.rawBytes());
    }

    /**
     * Maps and verifies a table.
     *
     * @throws CorruptionException when the file is not a whole, undamaged table with this id
     */
    public static Sstable open(SstableContext context, Path path, long fileId) throws IOException {
        if (context.files().size(path) < FileHeader.SIZE + FileFooter.SIZE) {
            throw new CorruptionException(path, 0, "too small for a table");
        }
        Region region = context.files().map(path);
        try {
            return verified(context, path, fileId, region);
        } catch (IOException | RuntimeException e) {
            region.close();
            throw e;
        } catch (InternalError e) {
            region.close();
            throw MappedFaults.unreadable(path, 0, e);
        }
    }

    private static Sstable verified(SstableContext context, Path path, long fileId, Region region) throws IOException {
        SstableProperties properties;
        try {
            properties = verifyEnds(region, path, fileId);
            String defect = new SparseIndex(region, properties).defect(properties);
            if (defect != null) {
                throw new CorruptionException(path, properties.indexOffset(), defect);
            }
        } finally {
            MappedFaults.deliver();
        }
        return new Sstable(context, path, fileId, region, properties);
    }

    private static SstableProperties verifyEnds(Region region, Path path, long fileId) throws CorruptionException {
        byte[] header = bytes(region, 0, FileHeader.SIZE);
        FileHeader parsed =
                FileHeader.parse(header, path).require(SstableFormat.FILE_TYPE, SstableFormat.VERSION, path);
        long footerOffset = region.size() - FileFooter.SIZE;
        FileFooter footer =
                FileFooter.parse(bytes(region, footerOffset, FileFooter.SIZE), path, region.size());
        if (parsed.fileId() != fileId || footer.fileId() != fileId) {
            throw new CorruptionException(
                    path, 0, "file id " + parsed.fileId() + " and " + footer.fileId() + ", expected " + fileId);
        }
        long end = footer.contentSize();
        int size = end < SstableFormat.BLOCKS_OFFSET + 4 ? -1 : region.getInt(end - 4);
        if (size < 0 || size > end - 4 - SstableFormat.BLOCKS_OFFSET) {
            throw new CorruptionException(path, end - 4, "properties of " + size + " bytes");
        }
        long offset = end - 4 - size;
        verifySection(region, path, "properties", offset, end, footer.contentChecksum());
        ByteBuffer encoded = ByteBuffer.wrap(bytes(region, offset, size));
        SstableProperties properties = SstableProperties.decode(encoded, path, offset);
        verifyLayout(properties, path, offset);
        verifySection(region, path, "index", properties.indexOffset(), properties.boundariesOffset(),
                properties.indexCrc());
        verifySection(region, path, "boundaries", properties.boundariesOffset(), properties.filterOffset(),
                properties.boundariesCrc());
        verifySection(region, path, "filter", properties.filterOffset(), offset, properties.filterCrc());
        return properties;
    }

    private static void verifyLayout(SstableProperties properties, Path path, long offset)
            throws CorruptionException {
        long filterSize = (long) properties.filterLines() * BloomFilter.LINE_BYTES;
        boolean right = properties.blocks() > 0
                && properties.boundaries() >= 0
                && properties.filterLines() > 0
                && properties.entries() > 0
                && properties.indexOffset() > SstableFormat.BLOCKS_OFFSET
                && properties.filterEnd() == offset
                && properties.boundariesOffset() - SstableFormat.indexSize(properties.blocks())
                        == properties.indexOffset()
                && properties.filterOffset() - (long) properties.boundaries() * SstableFormat.BOUNDARY_SIZE
                        >= properties.boundariesOffset()
                && properties.filterEnd() - filterSize >= properties.filterOffset()
                && properties.filterEnd() - filterSize - properties.filterOffset() < BloomFilter.LINE_BYTES;
        if (!right) {
            throw new CorruptionException(path, offset, "sections do not fit the file");
        }
    }

    private static void verifySection(Region region, Path path, String what, long offset, long end, int expected)
            throws CorruptionException {
        CRC32C crc = new CRC32C();
        byte[] chunk = new byte[(int) Math.min(CHECK_CHUNK_BYTES, end - offset)];
        for (long at = offset; at < end; at += chunk.length) {
            int part = (int) Math.min(chunk.length, end - at);
            region.read(at, chunk, 0, part);
            crc.update(chunk, 0, part);
        }
        Checksums.require(what, expected, (int) crc.getValue(), path, offset);
    }

    private static byte[] bytes(Region region, long offset, int size) {
        byte[] bytes = new byte[size];
        region.read(offset, bytes, 0, size);
        return bytes;
    }

    // ---- what it is

    public Path path() {
        return path;
    }

    public long fileId() {
        return fileId;
    }

    public SstableProperties properties() {
        return properties;
    }

    /** Bytes of the file. */
    public long bytes() {
        return region.size();
    }

    /** Bytes of filter and index: what should stay in memory for fast lookups. */
    public long lookupBytes() {
        return properties.filterEnd() - properties.indexOffset();
    }

    // ---- lookup

    /**
     * Has the pages of the file that are in memory, as those just written are, mapped at once. Else whoever reads of a
     * page first stops for that, event loops among them, and after each flush and compaction again.
     */
    public void mapWhatIsInMemory() {
        residency.mapResident();
    }

    /** Whether the table can hold a key with this {@link Key#filterHash}; about 1 % of absent keys pass. */
    public boolean mayContain(Key key, long filterHash) {
        long token = key.token();
        return Long.compareUnsigned(token, minToken) >= 0
                && Long.compareUnsigned(token, maxToken) <= 0
                && (filterIsUnreadable || passesFilter(filterHash));
    }

    private boolean passesFilter(long filterHash) {
        try {
            boolean passes = filter.mayContain(filterHash) || !FileFooter.isAtEndOf(region);
            MappedFaults.deliver();
            return passes;
        } catch (InternalError e) {
            damaged(MappedFaults.unreadable(path, properties.filterOffset(), e));
            filterIsUnreadable = true;
            return true;
        }
    }

    // ---- damage

    /** What was first found damaged, or could not be read, since the table was opened; null when nothing was. */
    public @Nullable CorruptionException damage() {
        return damage;
    }

    /** Notes that something is damaged, and tells of it if it is the first; returns the same. */
    CorruptionException damaged(CorruptionException found) {
        if (damage == null) {
            damage = found;
            context.damageFound().accept(found);
        }
        return found;
    }

    /**
     * Throws if the file has been cut since it was mapped. Behind its new end, up to the end of a page, it has zeros
     * then: in the filter and the index they say that there is nothing. In blocks checksums tell.
     */
    void requireWhole() throws CorruptionException {
        if (!FileFooter.isAtEndOf(region)) {
            throw new CorruptionException(path, region.size() - FileFooter.SIZE, "no footer at the end any more: the file has been cut");
        }
    }

    /** Where a block begins, for a message; where the index does if that cannot be read. */
    long placeOf(int block) {
        try {
            long place = index.offset(block);
            MappedFaults.deliver();
            return place;
        } catch (InternalError | IndexOutOfBoundsException e) {
            return properties.indexOffset();
        }
    }

    /** Whether the system tells what of the table is in memory. */
    public boolean tellsResidency() {
        return context.files().tellsResidency(path);
    }

    /**
     * Looks for a key.
     *
     * <p>When {@link Lookup#FOUND}, {@code into} is the record, in its own array. Otherwise {@code into} is
     * undefined.
     *
     * @param filterHash the key's {@link Key#filterHash}, computed once for all tables
     * @param mayBlock whether to wait for the disk; when false, a block neither cached nor in the page cache is
     *     {@link Lookup#COLD}
     */
    public Lookup get(Key key, long filterHash, Record into, boolean mayBlock) throws IOException {
        return get(key, filterHash, into, ValuePart.ALL, mayBlock);
    }

    /** The same of a part of the value: of a large one no more is read, if it has been read before and not long ago. */
    public Lookup get(Key key, long filterHash, Record into, ValuePart part, boolean mayBlock) throws IOException {
        if (!mayContain(key, filterHash)) {
            return Lookup.MISSING;
        }
        IOException problem;
        try {
            return find(key, into, part, mayBlock);
        } catch (CorruptionException e) {
            problem = damaged(e);
        } catch (InternalError e) {
            problem = damaged(MappedFaults.unreadable(path, placeOf(key), e));
        } catch (UncheckedIOException e) {
            problem = e.getCause();
        }
        if (mayBlock) {
            throw problem;
        }
        // A thread that may wait meets it again, and tells.
        return Lookup.COLD;
    }

    private long placeOf(Key key) {
        try {
            int block = index.find(key);
            MappedFaults.deliver();
            return placeOf(block);
        } catch (InternalError | IndexOutOfBoundsException e) {
            return properties.indexOffset();
        }
    }

    private Lookup find(Key key, Record into, ValuePart part, boolean mayBlock) throws IOException {
        try {
            Lookup lookup = findInBlock(key, into, part, mayBlock);
            if (lookup == Lookup.MISSING) {
                requireWhole();
            }
            return lookup;
        } catch (IndexOutOfBoundsException e) {
            throw malformed(0, e);
        } finally {
            MappedFaults.deliver();
        }
    }

    private Lookup findInBlock(Key key, Record into, ValuePart part, boolean mayBlock) throws IOException {
        int block = index.find(key);
        if (block < 0) {
            return Lookup.MISSING;
        }
        try {
            Lookup cached = CachedBlock.get(ring, BlockCache.id(fileId, block), key, into, part);
            context.cache().count(cached != Lookup.COLD);
            return cached != Lookup.COLD ? cached : findInFile(block, key, into, part, mayBlock);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            MappedFaults.deliver();
            throw malformed(block, e);
        }
    }

    private Lookup findInFile(int block, Key key, Record into, ValuePart part, boolean mayBlock) throws IOException {
        long id = BlockCache.id(fileId, block);
        long offset = index.offset(block);
        long end = index.offset(block + 1);
        Scratch scratch = scratch();
        BlockRun run = scratch.run;
        if (run.goesOnIn(region, offset)) {
            return read(run.raw(), run.size(), key, into, part);
        }
        BlockReader reader = scratch.reader.of(region, path);
        boolean isLarge = end - offset >= LargeBlock.MIN_BYTES;
        boolean needsLittle = isLarge && (part.isEnough() || part == ValuePart.WARM && isWarm(offset, end, mayBlock));
        byte[] summary = needsLittle ? reader.cachedSummary(ring, id) : null;
        if (summary != null) {
            return getPart(summary, key, offset, end, into, part, mayBlock);
        }
        if (mayBlock) {
            residency.readWaiting(offset, end);
        } else if (!residency.isResident(offset, end)) {
            readSoon(offset, end);
            return Lookup.COLD;
        }
        int size = reader.load(offset, end);
        if (isLarge && !reader.isCompressed()) {
            summary = needsLittle ? summarize(id, reader, mayBlock) : null;
            return summary != null
                    ? getPart(summary, key, offset, end, into, part, mayBlock)
                    : getWhole(id, reader, key, into, mayBlock);
        }
        if (size > LargeBlock.HUGE_BYTES) {
            // It is cached at its first miss, because decompressing it takes milliseconds.
            byte[] raw = part.isEnough() ? new byte[size] : into.ownArray(size);
            reader.copyTo(raw);
            ring.put(id, raw, size, mayBlock);
            return read(raw, size, key, into, part.isEnough() ? part : null);
        }
        run.begin(region, id, reader, ring);
        if (ring.wasMissed(id)) {
            ring.put(id, run.raw(), size, mayBlock);
        }
        return read(run.raw(), size, key, into, part);
    }

    /** Has the block of a key read from the disk, unless it is cached. Does not wait. */
    public void readAhead(Key key) {
        try {
            int block = index.find(key);
            if (block >= 0 && ring.find(BlockCache.id(fileId, block)) == BlockRing.ABSENT) {
                readSoon(index.offset(block), index.offset(block + 1));
            }
            MappedFaults.deliver();
        } catch (IndexOutOfBoundsException | InternalError metAgainByTheRead) {
            return;
        }
    }

    private void readSoon(long offset, long end) {
        // Of a large value, often only a part is wanted.
        if (end <= offset || end - offset >= LargeBlock.HUGE_BYTES || !tryRetain()) {
            return;
        }
        try {
            context.readAhead().execute(() -> {
                try {
                    residency.readSoon(offset, end);
                } finally {
                    release();
                }
            });
        } catch (RejectedExecutionException e) {
            release();
        }
    }

    /** Whether this thread could read a large block without waiting for the disk. */
    private boolean isWarm(long offset, long end, boolean mayBlock) {
        if (!mayBlock) {
            return residency.isResident(offset, end);
        }
        for (long from = offset; from < end; from += Residency.MAX_BYTES) {
            if (!residency.isResident(from, Math.min(end, from + Residency.MAX_BYTES))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reads the record of a key from a raw block.
     *
     * @param part what has to be copied; null if the block is in the record's own array, where the record may stay
     */
    private static Lookup read(byte[] raw, int size, Key key, Record into, @Nullable ValuePart part) {
        int entry = Block.find(raw, size, key);
        if (entry < 0) {
            return Lookup.MISSING;
        }
        int count = Block.count(raw);
        int record = Block.recordOffset(raw, Block.entryOffset(raw, size, count, entry));
        int recordSize = Block.entryOffset(raw, size, count, entry + 1) - record;
        if (part == null && raw[record] != Record.KIND_ELEMENTS) {
            into.wrap(raw, record, recordSize);
        } else {
            Block.copyRecord(raw, record, recordSize, into, part == null ? ValuePart.ALL : part);
        }
        return Lookup.FOUND;
    }

    /** {@link #get} from the large raw block that a reader has loaded: one copy from the file, and its checksum. */
    private Lookup getWhole(long id, BlockReader reader, Key key, Record into, boolean mayBlock)
            throws CorruptionException {
        int size = reader.rawSize();
        byte[] raw = into.ownArray(size);
        reader.copyTo(raw);
        // Others may be waiting for just the versions, which an event loop reads only from the summary.
        boolean lacksSummary = size > LargeBlock.HUGE_BYTES && ring.find(~id) == BlockRing.ABSENT;
        byte[] summary = lacksSummary ? LargeBlock.summary(raw, size) : null;
        if (summary != null) {
            ring.put(~id, summary, summary.length, mayBlock);
        }
        return read(raw, size, key, into, null);
    }

    /** {@link #get} from a block that is stored raw, in {@code [offset, end)}, and has been verified. */
    private Lookup getPart(byte[] summary, Key key, long offset, long end, Record into, ValuePart part, boolean mayBlock)
            throws CorruptionException {
        long rawOffset = offset + SstableFormat.BLOCK_HEADER_SIZE;
        int size = (int) (end - rawOffset);
        if (Block.find(summary, size, key) < 0) {
            return Lookup.MISSING;
        }
        int from = LargeBlock.chunksStart(summary, size, part);
        int to = LargeBlock.chunksEnd(summary, size, part);
        if (!mayBlock && from < to && !residency.isResident(rawOffset + from, rawOffset + to)) {
            return Lookup.COLD;
        }
        if (!LargeBlock.read(summary, size, region, rawOffset, from, to, into)) {
            throw new CorruptionException(path, rawOffset + from, "a large value is not what it was when it was read before");
        }
        return Lookup.FOUND;
    }

    CorruptionException malformed(int block, RuntimeException cause) {
        CorruptionException corruption =
                new CorruptionException(path, placeOf(block), "malformed block: " + cause.getMessage());
        corruption.initCause(cause);
        return damaged(corruption);
    }

    private Scratch scratch() {
        Scratch scratch = SCRATCH.get();
        if (scratch == null) {
            scratch = new Scratch(new BlockReader(region, path), new BlockRun());
            SCRATCH.set(scratch);
        }
        return scratch;
    }

    /** About how many stored bytes the blocks take that have tokens in the range, both ends inclusive, unsigned. */
    public long bytesBetween(long fromToken, long throughToken) {
        try {
            long from = index.offset(index.firstBlockFrom(fromToken));
            long through = throughToken == -1
                    ? index.offset(index.blocks())
                    : index.offset(index.firstBlockFrom(throughToken + 1));
            MappedFaults.deliver();
            return through - from;
        } catch (InternalError e) {
            throw new UncheckedIOException(damaged(MappedFaults.unreadable(path, properties.indexOffset(), e)));
        }
    }

    // ---- iteration

    /** All pairs. The cursor takes a reference, which its {@code close} gives back. */
    public RecordCursor cursor() {
        return cursor(0, -1);
    }

    /**
     * The pairs with tokens from {@code fromToken} through {@code throughToken}, both inclusive, unsigned. Blocks are
     * not put into the cache. A failing read is thrown from {@code next} as an {@link java.io.UncheckedIOException}.
     */
    public RecordCursor cursor(long fromToken, long throughToken) {
        return cursor(fromToken, throughToken, ValuePart.ALL);
    }

    /** The same with at least a part of each value. */
    public RecordCursor cursor(long fromToken, long throughToken, ValuePart part) {
        return new SstableCursor(this, fromToken, throughToken, part, () -> index.firstBlockFrom(fromToken), null);
    }

    /** The same from behind a key on, which is not to be changed before the cursor is closed. */
    public RecordCursor cursorBehind(Key behind, long throughToken, ValuePart part) {
        IntSupplier firstBlock = () -> index.firstBlockBehind(behind);
        return new SstableCursor(this, behind.token(), throughToken, part, firstBlock, behind);
    }

    /** All pairs from the first of a block on. */
    public RecordCursor cursorFrom(int block) {
        return new SstableCursor(this, 0, -1, ValuePart.ALL, () -> block, null);
    }

    /** Whether a block has but one entry, which is large. Told by the index alone. */
    public boolean isLargeValue(int block) {
        try {
            long bytes = index.offset(block + 1) - index.offset(block);
            MappedFaults.deliver();
            return bytes > LargeBlock.HUGE_BYTES;
        } catch (InternalError e) {
            throw new UncheckedIOException(damaged(MappedFaults.unreadable(path, properties.indexOffset(), e)));
        }
    }

    /**
     * The summary of a large raw block, from the cache or made now; null when what it holds has no parts.
     *
     * @param reader that has loaded the block
     */
    byte @Nullable [] summary(int block, BlockReader reader) throws CorruptionException {
        long id = BlockCache.id(fileId, block);
        byte[] summary = reader.cachedSummary(ring, id);
        return summary != null ? summary : summarize(id, reader, true);
    }

    private byte @Nullable [] summarize(long id, BlockReader reader, boolean mayBlock) throws CorruptionException {
        byte[] summary = reader.summarize();
        if (summary != null) {
            ring.put(~id, summary, summary.length, mayBlock);
        }
        return summary;
    }

    /**
     * Verifies the blocks of large values that are stored raw, and keeps their summaries, so that event loops can read
     * versions from them without waiting. For a table that has just been written, and is in memory. Blocks that cannot
     * be read are left to whoever needs them.
     */
    public void summarizeLargeValues() {
        BlockReader reader = new BlockReader(region, path);
        try {
            for (int block = 0; block < index.blocks(); block++) {
                long offset = index.offset(block);
                long end = index.offset(block + 1);
                if (end - offset > LargeBlock.HUGE_BYTES) {
                    int size = reader.load(offset, end);
                    if (size > LargeBlock.HUGE_BYTES && !reader.isCompressed()) {
                        byte[] ignored = summary(block, reader);
                    }
                }
            }
            MappedFaults.deliver();
        } catch (CorruptionException e) {
            CorruptionException ignored = damaged(e);
        } catch (InternalError e) {
            CorruptionException ignored = damaged(MappedFaults.unreadable(path, 0, e));
        }
    }

    // ---- lifetime

    /** Takes a reference; false when the last one is gone already. */
    public boolean tryRetain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** Gives a reference back; the last one has the file unmapped. */
    public void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException(path + " released once too often");
        }
        if (left == 0) {
            context.reclaimer().execute(this::reclaim);
        }
    }

    /** Has the file deleted once nobody reads it any more. The caller still releases its own reference. */
    public void markObsolete() {
        obsolete = true;
    }

    private void reclaim() {
        region.close();
        context.cache().leave(ring, properties.rawBytes());
        if (obsolete) {
            try {
                context.files().delete(path);
            } catch (IOException e) {
                context.deletionFailed().accept(path, e);
            }
        }
    }

    @Override
    public String toString() {
        return "Sstable[" + path.getFileName() + " " + properties.entries() + " entries]";
    }
}
