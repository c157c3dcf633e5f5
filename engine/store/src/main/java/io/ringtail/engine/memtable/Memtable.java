package io.ringtail.engine.memtable;

import io.ringtail.engine.io.MemoryAdvice;
import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * A sorted map from internal key to record in one piece of memory outside the heap. Where a key is, is the
 * {@link NodeIndex}'s; here is what is kept of it.
 *
 * <p>Created by the store, which has one active memtable and a few that are full and being flushed. Each stripe has one
 * {@link MemtableWriter} at a time. Any number of readers take no lock, and never wait for a writer.
 * <p>Whoever calls anything holds the memtable through the store's view; {@link #close} frees the memory, when
 * nobody holds it.
 *
 * <p>Keys are nodes of the index by their tokens. Keys with a subkey, the members of a collection, are nodes below one
 * of their collection's and type's own, the <i>nest</i>, whose name is what they all begin with: key and type. So a
 * member of ten million is found in as many steps as a key of ten million, and what all have in common is kept once.
 *
 * <pre>
 *   offset 0          the index' table
 *   then              nodes, branches, towers and records, in the order they were made, aligned to 8 bytes
 *
 *   record: sequence (4) · shape (4) · bytes
 *   shape:  has all (1 bit) · generation (9) · capacity in units of 8 (10) · size (12)
 *   from a capacity of 4 KiB on: sequence (4) · 0 (4) · capacity (4) · size (4) · where its bytes begin (4)
 *           · header, up to its end · value · room for more of it
 * </pre>
 *
 * <p>A large value always begins at the same place of its cell, whatever the size of the header before it. So a new
 * expiry writes the header only, and a {@linkplain MemtableWriter#patch patch} the bytes that change; readers copy out
 * the {@linkplain ValuePart part} they want.
 *
 * <p>Invariants, besides the index': (1) a record's bytes are written while its sequence is odd; a reader copies them
 * out, and looks at the node and the sequence again (a seqlock, after Linux); of a large record, whose copy may never
 * end while somebody keeps changing it, under the writers' lock after some attempts; (2) a cell's capacity never
 * changes, so that even a torn size reads within bounds; (3) a node has its record, and a nest a first member soon,
 * when it is published.
 *
 * <p>Why in place: a store whose clients overwrite the same keys would otherwise fill, and flush, memtables with
 * nothing but superseded records. What does not fit in place gets another cell, and the old one becomes one of the
 * {@link FreeCells}.
 *
 * <p>It is one file because the layout of a cell and the readers that take no lock have to be understood together.
 */
public final class Memtable implements AutoCloseable {
    /** What one entry takes beyond its key and record, at most: what its name takes, record header, alignment. */
    static final int ENTRY_OVERHEAD = NodeIndex.NAME_OVERHEAD + 64 + 16;

    /** Keys that can be prefetched at a time: about as many misses as a core can have under way. */
    public static final int PREFETCH_MAX = 32;

    /** Of one record. The processor fetches the rest of a longer record ahead by itself. */
    private static final int PREFETCHED_BYTES_MAX = 512;

    static final int CELL_SHAPE = 4;
    static final int CELL_BYTES = 8;
    /**
     * Beside the size of a small record: it was made of all that the store held of its key, so that no older memtable and
     * no table has more.
     */
    static final int HAS_ALL = Integer.MIN_VALUE;

    /**
     * Beside the size of a small record, from this bit on: the generation in which just these bytes were {@linkplain
     * MemtableWriter#keepAsBase kept as a base}; 0 if they were not.
     */
    static final int GENERATION_SHIFT = 22;

    private static final int GENERATION_MAX = 0x1FF;
    private static final int UNITS_SHIFT = 12;
    private static final int UNITS_MASK = (1 << GENERATION_SHIFT) - (1 << UNITS_SHIFT);
    private static final int SMALL_SIZE_MASK = (1 << UNITS_SHIFT) - 1;

    /** From this capacity on a cell has the form for large records. */
    static final int LARGE_CAPACITY = 4096;

    /** The largest record that gets a small cell. Only such a cell can be {@linkplain #markHasAll marked}. */
    public static final int SMALL_SIZE_MAX = LARGE_CAPACITY - 4;

    static final int LARGE_ROOM = 8;
    static final int LARGE_SIZE = 12;
    static final int LARGE_START = 16;
    /** Where the value of a large register begins, and a large causal record: behind room for any header. */
    static final int LARGE_BODY = 64;
    /** Attempts to copy out a large record before its reader keeps writers away. */
    private static final int LARGE_ATTEMPTS = 4;

    static final int COPY_BYTES = 64 << 10;
    private static final byte[] ZEROS = new byte[4096];
    /**
     * Address space behind the capacity. A writer that holds only some stripes cannot replace the memtable, so it
     * writes on into this. Once the capacity is passed, the next writer locks the whole store.
     */
    private static final long OVERFLOW_BYTES = 512 << 20;

    private static final long BYTES_MAX = 16L << 30;

    /** The index' table is sized for entries of this many bytes; other sizes make chains a little longer or shorter. */
    private static final int TYPICAL_ENTRY_BYTES = 128;

    /** Beyond so many it is sized for larger entries, because even an empty memtable takes all of its table. */
    private static final int TYPICAL_ENTRIES_MAX = 1 << 21;

    private static final int LARGE_ENTRY_BYTES = 512;

    final Region region;
    private final long capacityBytes;
    final NodeIndex index;
    private final WriteLock lock;
    private final MemtableWriter soleWriter;
    private volatile MemtableWriter[] writers;

    /** Changes only under the whole write lock. */
    int generation = 1;

    /** Set before the first node is published. */
    boolean hasEntries;

    /** A memtable that can hold {@code capacityBytes}, overheads included, up to 16 GiB, for one writer at a time. */
    public Memtable(long capacityBytes) {
        this(capacityBytes, new WriteLock());
    }

    /** @param lock what its writers hold */
    public Memtable(long capacityBytes, WriteLock lock) {
        this.lock = lock;
        this.capacityBytes = capacityBytes;
        long entries = Math.max(
                Math.min(capacityBytes / TYPICAL_ENTRY_BYTES, TYPICAL_ENTRIES_MAX), capacityBytes / LARGE_ENTRY_BYTES);
        int bits = Math.clamp(63 - Long.numberOfLeadingZeros(Math.max(1, entries)), Stripes.BITS, 26);
        long bytes = Math.max(capacityBytes, (4L << bits) + 64);
        region = Regions.allocate(bytes, lock.isStriped() ? Math.min(OVERFLOW_BYTES, BYTES_MAX - bytes) : 0);
        index = new NodeIndex(region, bits);
        soleWriter = new MemtableWriter(this, true);
        writers = new MemtableWriter[] {soleWriter};
    }

    /** The writer of whoever holds the whole write lock. */
    public MemtableWriter writer() {
        return soleWriter;
    }

    synchronized MemtableWriter addWriter() {
        MemtableWriter[] more = Arrays.copyOf(writers, writers.length + 1);
        more[writers.length] = new MemtableWriter(this, false);
        writers = more;
        return more[more.length - 1];
    }

    /** Nothing more will be written. Readers then find what all writers have counted in one place. */
    public synchronized void seal() {
        soleWriter.minHlc = minHlc();
        soleWriter.maxHlc = maxHlc();
        soleWriter.entryCount = entryCount();
        soleWriter.countAsDead(deadBytes());
        writers = new MemtableWriter[] {soleWriter};
    }

    /** Whether writers under stripes have gone beyond the capacity. */
    public boolean isOverfull() {
        return index.used() > capacityBytes;
    }

    /** The capacity a memtable needs for one record of this size, if it is to hold nothing else. */
    public static long capacityFor(long keySize, long recordSize) {
        return keySize + recordSize + ENTRY_OVERHEAD + (keySize + recordSize) / 16 + 4096;
    }

    /** Bytes used of the capacity, the index' table and superseded records included. */
    public long usedBytes() {
        return index.used();
    }

    /** Has the pages from one offset up to another put in place, within the capacity. Writers may be using them. */
    public void prefault(long from, long to) {
        boolean ignored = MemoryAdvice.supplyNow(region.address() + from, Math.min(to, capacityBytes) - from);
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public int entryCount() {
        VarHandle.acquireFence();
        int count = 0;
        for (MemtableWriter each : writers) {
            count += each.entryCount;
        }
        return count;
    }

    /** About how many entries are elements of collections that have tens of thousands here. Until it is sealed. */
    public int deepEntryCount() {
        return Arrays.stream(writers).mapToInt(each -> each.keys.deepEntryCount).sum();
    }

    /** About how many of the used bytes were left by records that have shrunk or been deleted. */
    public long deadBytes() {
        VarHandle.acquireFence();
        return Arrays.stream(writers).mapToLong(MemtableWriter::deadBytes).sum();
    }

    public boolean isEmpty() {
        VarHandle.acquireFence();
        return !hasEntries;
    }

    /** The greatest hybrid logical time in it, unsigned; 0 when empty. */
    public long maxHlc() {
        VarHandle.acquireFence();
        long max = 0;
        for (MemtableWriter each : writers) {
            long own = each.maxHlc;
            max = Long.compareUnsigned(own, max) > 0 ? own : max;
        }
        return max;
    }

    /**
     * The smallest hybrid logical time in it, unsigned; all ones when empty. Values that were {@linkplain
     * MemtableWriter#complete copied} here do not count.
     */
    public long minHlc() {
        VarHandle.acquireFence();
        long min = -1;
        for (MemtableWriter each : writers) {
            long own = each.minHlc;
            min = Long.compareUnsigned(own, min) < 0 ? own : min;
        }
        return min;
    }

    // ---- for writers

    /**
     * Copies the bytes of a key's causal record to the start of an array of 4 KiB. For the writer.
     *
     * @param mustBeBase whether only a header will do that was {@linkplain MemtableWriter#keepAsBase kept as a base}
     * @return their size; 0 if there is no such record, or it has a large cell
     */
    public int copyCausal(Key key, byte[] into, boolean mustBeBase) {
        long node = lookup(key);
        long cell = node == 0 ? 0 : NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (node == 0
                || isLarge(cell)
                || region.getByte(cell + CELL_BYTES) == Record.KIND_REGISTER
                || (mustBeBase && !isBase(cell))) {
            return 0;
        }
        return copySmall(cell, into);
    }

    /** The first word behind the sequence of a small cell. */
    static int shape(int capacity, int size) {
        return Math.ceilDiv(capacity, Long.BYTES) << UNITS_SHIFT | size;
    }

    boolean isLarge(long cell) {
        return region.getInt(cell + CELL_SHAPE) == 0;
    }

    int capacity(long cell) {
        int units = (region.getInt(cell + CELL_SHAPE) & UNITS_MASK) >>> UNITS_SHIFT;
        return units == 0 ? region.getInt(cell + LARGE_ROOM) : Math.min(units * Long.BYTES, SMALL_SIZE_MAX);
    }

    boolean isBase(long smallCell) {
        return (region.getInt(smallCell + CELL_SHAPE) & ~HAS_ALL) >>> GENERATION_SHIFT == generation;
    }

    int smallSize(long cell) {
        return region.getInt(cell + CELL_SHAPE) & SMALL_SIZE_MASK;
    }

    int copySmall(long cell, byte[] into) {
        int size = smallSize(cell);
        region.read(cell + CELL_BYTES, into, 0, size);
        return size;
    }

    /** Says that no older memtable and no table has more of a key than is held here. Does nothing to a large cell. */
    public void markHasAll(Key key) {
        long node = lookup(key);
        long cell = node == 0 ? 0 : NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (node != 0 && !isLarge(cell)) {
            region.putInt(cell + CELL_SHAPE, region.getInt(cell + CELL_SHAPE) | HAS_ALL);
        }
    }

    /** Has no header that is held now be a {@link MemtableWriter#base}. False, and nothing done, after 510 times. */
    public boolean forgetBases() {
        if (generation == GENERATION_MAX) {
            return false;
        }
        generation++;
        return true;
    }

    /**
     * The capacity a memtable needs for {@link MemtableWriter#mergeGrowing} of a record of this size to leave room for
     * as much again of others.
     */
    public static long capacityForGrowing(long keySize, long recordSize) {
        return 2 * capacityFor(keySize, recordSize + spareFor((int) recordSize));
    }

    static int spareFor(int valueSize) {
        return valueSize >>> 1;
    }

    /** Whether the value that is held here of a key can become so long in its place. */
    public boolean hasRoomToGrow(Key key, int size) {
        long node = lookup(key);
        if (node == 0) {
            return false;
        }
        int capacity = capacity(NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD)));
        return capacity >= LARGE_CAPACITY && size <= capacity - LARGE_BODY;
    }

    /**
     * Room for a value that is copied here to be patched. Whoever has asked for it {@linkplain #fill fills} it; readers
     * find it once it has been {@linkplain MemtableWriter#patch(Key, ValuePatch, Room) patched}.
     */
    public static final class Room {
        final long cell;
        final int capacity;
        int valueSize;
        int filledSize;

        Room(long cell, int capacity) {
            this.cell = cell;
            this.capacity = capacity;
        }

        /** How long a value may be. */
        public int capacity() {
            return capacity;
        }
    }

    /**
     * Writes some bytes of a value to its room, from one of them on. Called by any thread, which holds the memtable;
     * others wait for nothing.
     */
    public void fill(Room room, int start, byte[] bytes, int offset, int size) {
        if (start < 0 || size > room.capacity - start) {
            throw new IllegalArgumentException(
                    size + " bytes at " + start + " of a value with room for " + room.capacity);
        }
        region.write(room.cell + LARGE_BODY + start, bytes, offset, size);
    }

    /**
     * Says that all of a value is in its room, and writes zero bytes behind it. Called as {@link #fill} is.
     *
     * @param expectedSize how long the value is expected to become
     */
    public void filled(Room room, int valueSize, int expectedSize) {
        room.valueSize = valueSize;
        room.filledSize = Math.clamp(expectedSize, valueSize, room.capacity);
        writeZeros(room.cell, valueSize, room.filledSize);
    }

    void writeZeros(long cell, int from, int to) {
        for (int at = from; at < to; at += ZEROS.length) {
            region.write(cell + LARGE_BODY + at, ZEROS, 0, Math.min(ZEROS.length, to - at));
        }
    }

    /** What {@link MemtableWriter#accept} did. */
    public enum Outcome {
        /** Nothing held hides it, and it is merged. */
        MERGED,
        /** Nothing held hides it, and it was all there already. */
        UNCHANGED,
        /** A greater version is held; nothing was written. */
        REFUSED,
        /** A greater version of the value is held; the expiry that came with it is merged all the same. */
        REFUSED_MERGED,
        /** There is no room, and nothing was done. */
        NO_ROOM
    }

    /** Of the name that a key, or its nest, has in the table, the bytes behind the token. */
    static int tableNameSize(Key key) {
        return (key.hasSubkey() ? key.subkeyOffset() + 1 : key.size()) - Key.DATABASE_OFFSET;
    }

    /** Of the name that a member has in its nest, where the bytes behind its place begin. */
    static int nestNameOffset(Key key) {
        return key.subkeyOffset() + 1 + Long.BYTES;
    }

    static int nestNameSize(Key key) {
        return key.size() - nestNameOffset(key);
    }

    /** Where the bytes of a cell's record begin; for the writer, or for who looks at the sequence afterwards. */
    long recordAt(long cell) {
        return cell + (isLarge(cell) ? largeStart(cell) : CELL_BYTES);
    }

    /** Within bounds also while the writer changes it. */
    int largeStart(long cell) {
        return Math.clamp(region.getInt(cell + LARGE_START), LARGE_START + 4, LARGE_BODY);
    }

    // ---- reading

    /**
     * Brings what {@link #get} and a merge will look at for these keys into the processor's caches.
     *
     * <p>A lookup is a chain of cache misses, each waiting for the one before: bucket, node, record. The chains of
     * different keys do not wait for each other, so all buckets are read first, then all nodes, then all records, and
     * the misses of each round overlap. What is read is kept only so that the reads are not optimized away.
     *
     * @param count at most {@link #PREFETCH_MAX}
     * @param values whether values will be looked at, and not only the versions before them
     */
    public void prefetch(Key[] keys, int count, boolean values, Prefetch scratch) {
        long touched = 0;
        for (int i = 0; i < count; i++) {
            long nest = keys[i].hasSubkey() ? lookupInTable(keys[i]) : 0;
            scratch.nodes[i] = nest == 0 ? index.tableSlot(keys[i].token()) : nest + NodeIndex.RECORD;
            scratch.bits[i] = nest == 0 ? index.tableBits() : NodeIndex.NEST_BITS;
            scratch.wanted[i] = nest == 0 ? keys[i].token() : keys[i].subkeyPlace();
            scratch.keyIndexes[i] = i;
        }
        index.firstNear(scratch.nodes, scratch.bits, scratch.wanted, count, scratch.heads);
        int found = findCells(count, values && scratch.areBehindNodes, scratch);
        long[] cells = scratch.cells;
        // To wait for each record's size would take one more round. So the records before these tell how far to read.
        int reach = values ? scratch.reachBytes : 0;
        long last = region.size() - Integer.BYTES;
        for (int at = 0; at < reach + NodeIndex.CACHE_LINE_BYTES; at += NodeIndex.CACHE_LINE_BYTES) {
            int offset = Math.min(at, reach);
            for (int i = 0; i < found; i++) {
                touched += region.getInt(Math.min(last, cells[i] + offset));
            }
        }
        scratch.touched += touched;
        scratch.cellCount = found;
        if (found > 0) {
            int size = isLarge(cells[0])
                    ? region.getInt(cells[0] + LARGE_SIZE)
                    : region.getInt(cells[0] + CELL_SHAPE) & SMALL_SIZE_MASK;
            scratch.reachBytes = CELL_BYTES + Math.min(size, PREFETCHED_BYTES_MAX) - Integer.BYTES;
        }
    }

    /** A bit for each key of the last {@link #prefetch} that seems to have more than an expiry here. */
    public int keysWithValues(Prefetch scratch) {
        int keys = 0;
        for (int i = 0; i < scratch.cellCount; i++) {
            long record = recordAt(scratch.cells[i]);
            boolean hasValue = region.getByte(record) != Record.KIND_REGISTER
                    || (region.getByte(record + 1) & Record.FLAG_VALUE) != 0;
            keys |= (hasValue ? 1 : 0) << scratch.cellKeys[i];
        }
        return keys;
    }

    /** Follows all chains side by side, one node in each round. Returns how many lead to a record. */
    private int findCells(int count, boolean readsBehind, Prefetch scratch) {
        long[] nodes = scratch.nodes;
        long[] wanted = scratch.wanted;
        long[] places = scratch.places;
        int found = 0;
        int open = count;
        for (int round = 0; open > 0 && round < NodeIndex.CHAIN_LIMIT; round++) {
            // No branch here waits for memory. Where there is no node, the table is read.
            for (int i = 0; i < open; i++) {
                places[i] = index.place(nodes[i]);
            }
            long touched = 0;
            for (int i = 0; i < open; i++) {
                touched += readsBehind ? index.touchBehind(nodes[i]) : index.touchName(nodes[i]);
            }
            scratch.touched += touched;
            int left = 0;
            for (int i = 0; i < open; i++) {
                long node = nodes[i];
                if (node == 0 || Long.compareUnsigned(places[i], wanted[i]) > 0) {
                    continue;
                }
                if (places[i] == wanted[i] && !index.isNest(node)) {
                    long cell = cellOf(node);
                    scratch.cellKeys[found] = scratch.keyIndexes[i];
                    scratch.cells[found++] = cell;
                    scratch.areBehindNodes = cell > node && cell - node < 2 * NodeIndex.CACHE_LINE_BYTES;
                } else {
                    nodes[left] = index.nextNear(node);
                    scratch.keyIndexes[left] = scratch.keyIndexes[i];
                    wanted[left++] = wanted[i];
                }
            }
            open = left;
        }
        return found;
    }

    /** Room for one thread's {@link #prefetch}. */
    public static final class Prefetch {
        private final long[] nodes = new long[PREFETCH_MAX];
        private final long[] wanted = new long[PREFETCH_MAX];
        private final long[] cells = new long[PREFETCH_MAX];
        private final long[] places = new long[PREFETCH_MAX];
        private final int[] bits = new int[PREFETCH_MAX];
        private final int[] heads = new int[PREFETCH_MAX];
        private final int[] keyIndexes = new int[PREFETCH_MAX];

        /** For each of the first cells, the index of its key. */
        private final int[] cellKeys = new int[PREFETCH_MAX];

        private int cellCount;

        // Guesses from the last call. A record that has grown is not behind its node any more.
        private boolean areBehindNodes;
        private int reachBytes;

        @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
        private long touched;
    }

    /** Copies into {@code into} what {@code key} holds; false, and {@code into} untouched, when there is nothing. */
    public boolean get(Key key, Record into) {
        return get(key, into, ValuePart.ALL);
    }

    /**
     * The same of a part of the value: what it costs depends on the part, and not on the value's size. More may be read
     * than was asked for.
     */
    public boolean get(Key key, Record into, ValuePart part) {
        if (isEmpty()) {
            // After a restart or a flush; spares a miss in the bucket table.
            return false;
        }
        long node = lookup(key);
        if (node == 0) {
            return false;
        }
        load(node, into, part);
        return true;
    }

    /**
     * Whether {@code key} holds a last-write-wins value of just this version, with no end set. Compares in place; when
     * the writer is at it, or it holds anything else, the answer is false, and {@link #get} tells what there is.
     */
    public boolean holds(Key key, long hlc, long actor) {
        long node = isEmpty() ? 0 : lookup(key);
        if (node == 0) {
            return false;
        }
        long cell = cellOf(node);
        int sequence = region.getIntAcquire(cell);
        long record = recordAt(cell);
        boolean same = region.getByte(record) == Record.KIND_REGISTER
                && region.getByte(record + 1) == Record.FLAG_VALUE
                && region.getLong(record + 2) == hlc
                && region.getLong(record + 10) == actor;
        return same && (sequence & 1) == 0 && isUnchanged(node, cell, sequence);
    }

    private long cellOf(long node) {
        return NodeIndex.bytes(region.getIntAcquire(node + NodeIndex.RECORD));
    }

    /** Follows the reads of a cell. The node comes first, because the cell may have been another key's meanwhile. */
    private boolean isUnchanged(long node, long cell, int sequence) {
        VarHandle.loadLoadFence();
        return cellOf(node) == cell && region.getInt(cell) == sequence;
    }

    /** The node of a key, or the nest of a member; 0 if there is none. */
    private long lookupInTable(Key key) {
        long token = key.token();
        return index.lookup(
                index.tableSlot(token), index.tableBits(), token, key.bytes(), Key.DATABASE_OFFSET, tableNameSize(key));
    }

    private long lookup(Key key) {
        long node = lookupInTable(key);
        return node == 0 || !key.hasSubkey()
                ? node
                : index.lookup(
                        node + NodeIndex.RECORD, NodeIndex.NEST_BITS, key.subkeyPlace(), key.bytes(), nestNameOffset(key), nestNameSize(key));
    }

    /** Copies a node's record out, or at least a part of its value; again if the writer was at it meanwhile. */
    void load(long node, Record into, ValuePart part) {
        for (int attempts = 1; !tryLoad(node, into, part); attempts++) {
            // A reader that holds other stripes may not wait for the lock.
            if (attempts >= LARGE_ATTEMPTS && isLarge(cellOf(node)) && !lock.isHeldByCurrentThread()) {
                loadLocked(node, into, part);
                return;
            }
            Thread.onSpinWait();
        }
    }

    private void loadLocked(long node, Record into, ValuePart part) {
        lock.lock();
        try {
            boolean loaded = tryLoad(node, into, part);
            assert loaded;
        } finally {
            lock.unlock();
        }
    }

    private boolean tryLoad(long node, Record into, ValuePart part) {
        long cell = cellOf(node);
        int capacity = capacity(cell);
        if (capacity >= LARGE_CAPACITY) {
            return tryLoadLarge(node, cell, capacity, into, part);
        }
        int sequence = region.getIntAcquire(cell);
        int sizeAndFlag = region.getInt(cell + CELL_SHAPE);
        int size = sizeAndFlag & SMALL_SIZE_MASK;
        if ((sequence & 1) != 0 || size > capacity) {
            return false;
        }
        // The versions of a register come first; those of siblings are between their values.
        boolean isCut = part.hasNothing()
                && size > Record.MAX_HEADER_SIZE
                && region.getByte(cell + CELL_BYTES) == Record.KIND_REGISTER;
        int copied = isCut ? Record.MAX_HEADER_SIZE : size;
        byte[] array = into.ownArray(copied);
        region.read(cell + CELL_BYTES, array, 0, copied);
        if (!isUnchanged(node, cell, sequence)) {
            return false;
        }
        Record read = isCut ? into.wrapPart(array, 0, copied, 0, size) : into.wrapOwn(array, 0, copied);
        read.hasAll((sizeAndFlag & HAS_ALL) != 0);
        return true;
    }

    private boolean tryLoadLarge(long node, long cell, int capacity, Record into, ValuePart part) {
        int sequence = region.getIntAcquire(cell);
        int start = largeStart(cell);
        int size = region.getInt(cell + LARGE_SIZE);
        int headerSize = LARGE_BODY - start;
        if ((sequence & 1) != 0 || size < headerSize || size > capacity - start) {
            return false;
        }
        // A causal record has no header before its body, and is read whole.
        int valueSize = size - headerSize;
        int from = headerSize == 0 ? 0 : part.start(valueSize);
        int copied = headerSize == 0 ? size : part.end(valueSize) - from;
        byte[] array = into.ownArray(headerSize + copied);
        region.read(cell + start, array, 0, headerSize);
        // The JVM cannot stop a thread within a read, and every other thread would wait for a large one.
        for (int at = 0; at < copied; at += COPY_BYTES) {
            region.read(cell + LARGE_BODY + from + at, array, headerSize + at, Math.min(COPY_BYTES, copied - at));
        }
        if (!isUnchanged(node, cell, sequence)) {
            return false;
        }
        into.wrapPart(array, 0, headerSize + copied, from, size);
        return true;
    }

    /**
     * A walk over the keys whose tokens lie in {@code [fromToken, throughToken]}, unsigned. Sees each record as it is
     * when it gets there; keys that come meanwhile may be met. The caller holds the memtable for as long as the cursor
     * is open.
     */
    public RecordCursor cursor(long fromToken, long throughToken) {
        return cursor(fromToken, throughToken, ValuePart.ALL);
    }

    /** The same with at least a part of each value. */
    public RecordCursor cursor(long fromToken, long throughToken, ValuePart part) {
        return new MemtableCursor(this, index, fromToken, throughToken, part);
    }

    /** The same from behind a key on, wherever among those of its token that is. */
    public RecordCursor cursorBehind(Key behind, long throughToken, ValuePart part) {
        MemtableCursor cursor = new MemtableCursor(this, index, behind.token(), throughToken, part);
        long nest = behind.hasSubkey() ? lookupInTable(behind) : 0;
        cursor.passTo(behind.bytes(), Key.DATABASE_OFFSET, tableNameSize(behind));
        if (nest != 0) {
            cursor.passIn(nest, behind.subkeyPlace(), behind.bytes(), nestNameOffset(behind), nestNameSize(behind));
        }
        return cursor;
    }

    /** Frees the memory. Nobody may use the memtable afterwards. */
    @Override
    public void close() {
        region.close();
    }
}
