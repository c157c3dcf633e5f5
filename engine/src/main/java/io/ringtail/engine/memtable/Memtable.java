package io.ringtail.engine.memtable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from internal key to record in one piece of memory outside the heap. Where a key is, is the
 * {@link NodeIndex}'s; here is what is kept of it.
 *
 * <p>Created by the store, which has one active memtable and a few that are full and being flushed. One writer at a
 * time (the store's write lock guards {@link #merge}); any number of readers, which take no lock and never wait for the
 * writer. Whoever calls anything holds the memtable through the store's view; {@link #close} frees the memory, when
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
 *   record: sequence (4) · capacity (4) · size (4) · bytes
 *   from a capacity of 4 KiB on: sequence (4) · capacity (4) · size (4) · where its bytes begin (4) · header, up to its end · value · room for more of it
 * </pre>
 *
 * <p>A large value always begins at the same place of its cell, whatever the size of the header before it. So a new
 * expiry writes the header only, and a {@linkplain #patch patch} the bytes that change; readers copy out the
 * {@linkplain ValuePart part} they want.
 *
 * <p>Invariants, besides the index': (1) a record's bytes are written while its sequence is odd; a reader copies them
 * out and looks at the sequence again (a seqlock, after Linux); of a large record, whose copy may never end while
 * somebody keeps changing it, under the writers' lock after some attempts; (2) a record's capacity never changes, so
 * that even a torn size reads within bounds; (3) a node has its record, and a nest a first member soon, when it is
 * published.
 *
 * <p>Why in place: a store whose clients overwrite the same keys would otherwise fill, and flush, memtables with
 * nothing but superseded records. What does not fit in place gets a new cell, and the old one is lost until the
 * memtable goes.
 */
public final class Memtable implements AutoCloseable {
    /** What one entry takes beyond its key and record, at most: what its name takes, record header, alignment. */
    static final int ENTRY_OVERHEAD = NodeIndex.NAME_OVERHEAD + 64 + 16;

    /** Keys that can be prefetched at a time: about as many misses as a core can have under way. */
    public static final int PREFETCH_MAX = 32;

    /** Of one record. The processor fetches the rest of a longer record ahead by itself. */
    private static final int PREFETCHED_BYTES_MAX = 512;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int CELL_CAPACITY = 4;
    private static final int CELL_SIZE = 8;
    private static final int CELL_BYTES = 12;
    /**
     * Beside the size of a small record: it was made of all that the store held of its key, so that no older memtable and
     * no table has more.
     */
    private static final int HAS_ALL = Integer.MIN_VALUE;

    /**
     * Beside the size of a small record, from this bit on: the generation in which just these bytes were {@linkplain
     * #keepAsBase kept as a base}; 0 if they were not.
     */
    private static final int GENERATION_SHIFT = 16;

    private static final int GENERATION_MAX = 0x7FFF;
    private static final int SMALL_SIZE_MASK = (1 << GENERATION_SHIFT) - 1;

    /** From this capacity on a cell has the form for large records. */
    private static final int LARGE_CAPACITY = 4096;

    /** The largest record that gets a small cell. */
    private static final int SMALL_SIZE_MAX = LARGE_CAPACITY - 4;

    private static final int LARGE_START = 12;
    /** Where the value of a large register begins, and a large causal record: behind room for any header. */
    private static final int LARGE_BODY = 64;
    /** Attempts to copy out a large record before its reader keeps writers away. */
    private static final int LARGE_ATTEMPTS = 4;

    private static final int COPY_BYTES = 64 << 10;
    private static final byte[] ZEROS = new byte[4096];
    /** The index' table is sized for entries of this many bytes; other sizes make chains a little longer or shorter. */
    private static final int TYPICAL_ENTRY_BYTES = 128;

    private final Region region;
    private final long capacityBytes;
    private final NodeIndex index;
    private final Record existing = new Record();
    private final byte[] scratch = new byte[Record.MAX_HEADER_SIZE];
    private final Lock writers;

    // Written by the writer only. Read by others through a fence: for statistics, and once the memtable is full and
    // published as such.
    private long maxHlc;
    private long minHlc = -1L;
    private int entryCount;

    // The writer's alone.
    private long nestFound;
    private long refusedHlc;
    private long refusedActor;
    private int generation = 1;
    private final byte[] base = new byte[LARGE_CAPACITY];
    private int baseSize;
    /** The cell that a merge has written last, and whether it got the {@link #existing} record. */
    private long writtenCell;

    private boolean wroteMerged;

    /**
     * A memtable that can hold {@code capacityBytes}, overheads included, up to 16 GiB, for one thread or with a lock
     * of its own.
     */
    public Memtable(long capacityBytes) {
        this(capacityBytes, new ReentrantLock());
    }

    /** @param writers what the writer holds */
    public Memtable(long capacityBytes, Lock writers) {
        this.writers = writers;
        this.capacityBytes = capacityBytes;
        int bits = Math.clamp(63 - Long.numberOfLeadingZeros(Math.max(1, capacityBytes / TYPICAL_ENTRY_BYTES)), 4, 26);
        region = Regions.allocate(Math.max(capacityBytes, (4L << bits) + 64));
        index = new NodeIndex(region, bits);
    }

    /** The capacity a memtable needs for one record of this size, if it is to hold nothing else. */
    public static long capacityFor(long keySize, long recordSize) {
        return keySize + recordSize + ENTRY_OVERHEAD + (keySize + recordSize) / 16 + 4096;
    }

    /** Whether a key and a record of these sizes surely still fit. */
    private boolean hasRoom(int keySize, long recordSize) {
        return index.used() + keySize + recordSize + ENTRY_OVERHEAD <= capacityBytes;
    }

    /** Bytes used of the capacity, the index' table and superseded records included. */
    public long usedBytes() {
        VarHandle.acquireFence();
        return index.used();
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public int entryCount() {
        VarHandle.acquireFence();
        return entryCount;
    }

    public boolean isEmpty() {
        return entryCount() == 0;
    }

    /** The greatest hybrid logical time in it, unsigned; 0 when empty. */
    public long maxHlc() {
        VarHandle.acquireFence();
        return maxHlc;
    }

    /** The smallest hybrid logical time in it, unsigned; all ones when empty. */
    public long minHlc() {
        VarHandle.acquireFence();
        return minHlc;
    }

    // ---- writing

    /** Merges {@code incoming} into what {@code key} holds; false, and nothing done, when there is no room for it. */
    public boolean merge(Key key, Record incoming) {
        return put(key, incoming, false);
    }

    /**
     * {@link #merge} of a record that has in it all that {@code key} holds here: it takes its place, and nothing is
     * read.
     */
    public boolean replace(Key key, Record whole) {
        return put(key, whole, true);
    }

    private boolean put(Key key, Record incoming, boolean isWhole) {
        long node = find(key);
        if (node != 0) {
            return isWhole
                    ? store(node, NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD)), incoming, HAS_ALL)
                    : mergeAt(node, incoming);
        }
        if (!hasRoom(key.size(), incoming.size())) {
            return false;
        }
        insert(key, incoming, 0, isWhole ? HAS_ALL : 0);
        return true;
    }

    /**
     * Begins with the header that the last merge of a header has overwritten, if that was {@linkplain #keepAsBase kept
     * as a base}. For the writer.
     */
    public byte[] base() {
        return base;
    }

    /** Of the {@link #base}; 0 if there is none. */
    public int baseSize() {
        return baseSize;
    }

    /**
     * Makes the header that was merged last the {@link #base} of its key's next merge. Does nothing if the key holds
     * other bytes than the header's, or has a large cell.
     */
    public void keepAsBase(Record header) {
        if (region.getInt(writtenCell + CELL_CAPACITY) < LARGE_CAPACITY && (!wroteMerged || isExisting(header))) {
            long at = writtenCell + CELL_SIZE;
            region.putInt(at, region.getInt(at) | generation << GENERATION_SHIFT);
        }
    }

    private boolean isExisting(Record header) {
        return existing.isCausal()
                && Arrays.equals(existing.encoded(), 0, existing.size(), header.encoded(), 0, header.size());
    }

    /**
     * Copies the bytes of a key's causal record to the start of an array of 4 KiB. For the writer.
     *
     * @param mustBeBase whether only a header will do that was {@linkplain #keepAsBase kept as a base}
     * @return their size; 0 if there is no such record, or it has a large cell
     */
    public int copyCausal(Key key, byte[] into, boolean mustBeBase) {
        long node = lookup(key);
        long cell = node == 0 ? 0 : NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (node == 0
                || region.getInt(cell + CELL_CAPACITY) >= LARGE_CAPACITY
                || region.getByte(cell + CELL_BYTES) == Record.KIND_REGISTER
                || (mustBeBase && !isBase(cell))) {
            return 0;
        }
        return copySmall(cell, into);
    }

    private boolean isBase(long smallCell) {
        return (region.getInt(smallCell + CELL_SIZE) & ~HAS_ALL) >>> GENERATION_SHIFT == generation;
    }

    private int copySmall(long cell, byte[] into) {
        int size = region.getInt(cell + CELL_SIZE) & SMALL_SIZE_MASK;
        region.read(cell + CELL_BYTES, into, 0, size);
        return size;
    }

    /** Says that no older memtable and no table has more of a key than is held here. Does nothing to a large cell. */
    public void markHasAll(Key key) {
        long node = lookup(key);
        long cell = node == 0 ? 0 : NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (node != 0 && region.getInt(cell + CELL_CAPACITY) < LARGE_CAPACITY) {
            region.putInt(cell + CELL_SIZE, region.getInt(cell + CELL_SIZE) | HAS_ALL);
        }
    }

    /** Has no header that is held now be a {@link #base}. False, and nothing done, after 32,766 times. */
    public boolean forgetBases() {
        if (generation == GENERATION_MAX) {
            return false;
        }
        generation++;
        return true;
    }

    /**
     * {@link #merge} of a value that is likely to be {@linkplain #patch patched}: it gets room to grow by half, if
     * there is that much. False when there is not even room for the value.
     */
    public boolean mergeGrowing(Key key, Record incoming) {
        int spare = spareFor(incoming.valueSize());
        long node = find(key);
        if (node != 0 || !hasRoom(key.size(), incoming.size() + (long) spare)) {
            return put(key, incoming, false);
        }
        insert(key, incoming, spare, 0);
        return true;
    }

    /**
     * The capacity a memtable needs for {@link #mergeGrowing} of a record of this size to leave room for as much again
     * of others.
     */
    public static long capacityForGrowing(long keySize, long recordSize) {
        return 2 * capacityFor(keySize, recordSize + spareFor((int) recordSize));
    }

    private static int spareFor(int valueSize) {
        return valueSize >>> 1;
    }

    /**
     * Changes a large value in its place, if that is held here in just the version that is changed; what it costs
     * depends on the change alone, but for each time that a value outgrows its room.
     *
     * @return false, and nothing done, when something else is held or there is no room
     */
    public boolean patch(Key key, ValuePatch patch) {
        return patch(key, patch, Integer.MAX_VALUE);
    }

    /**
     * @param copiedMax how many bytes may be written beside those of the patch: of a value that outgrows its room, or
     * zeros before the patch. False when there would be more
     */
    public boolean patch(Key key, ValuePatch patch, int copiedMax) {
        long node = find(key);
        if (node == 0) {
            return false;
        }
        long cell = NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (region.getInt(cell + CELL_CAPACITY) < LARGE_CAPACITY) {
            return false;
        }
        loadCell(cell, existing, ValuePart.NONE);
        if (!patch.isOf(existing) || Record.compareVersion(patch.hlc(), patch.actor(), existing.hlc(), existing.actor()) <= 0) {
            return false;
        }
        int before = existing.wholeValueSize();
        int after = patch.sizeAfter(before);
        if (patch.start() - before > copiedMax) {
            return false;
        }
        patch.headerInto(existing);
        if (after <= region.getInt(cell + CELL_CAPACITY) - LARGE_BODY) {
            int sequence = beginChange(cell);
            writePatch(cell, patch, before, after);
            region.putIntRelease(cell, sequence + 2);
        } else {
            long body = (long) after + spareFor(after);
            if (after > copiedMax || !hasRoom(0, body)) {
                return false;
            }
            long grown = newLargeCell(body);
            copyValue(cell, grown, before);
            writePatch(grown, patch, before, after);
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(grown));
        }
        noteHlc(existing);
        return true;
    }

    /** Whether the value that is held here of a key can become so long in its place. */
    public boolean hasRoomToGrow(Key key, int size) {
        long node = find(key);
        if (node == 0) {
            return false;
        }
        int capacity = region.getInt(NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD)) + CELL_CAPACITY);
        return capacity >= LARGE_CAPACITY && size <= capacity - LARGE_BODY;
    }

    /**
     * Room for a value that is copied here to be patched. Whoever has asked for it {@linkplain #fill fills} it; readers
     * find it once it has been {@linkplain #patch(Key, ValuePatch, Room) patched}.
     */
    public static final class Room {
        private final long cell;
        private final int capacity;
        private int valueSize;
        private int filledSize;

        private Room(long cell, int capacity) {
            this.cell = cell;
            this.capacity = capacity;
        }

        /** How long a value may be. */
        public int capacity() {
            return capacity;
        }
    }

    /** Takes room for a value that is to become so long, and to grow by half; null when there is not so much. */
    public @Nullable Room takeRoom(Key key, int size) {
        long body = (long) size + spareFor(size);
        if (!hasRoom(key.size(), body)) {
            return null;
        }
        long cell = newLargeCell(body);
        return new Room(cell, region.getInt(cell + CELL_CAPACITY) - LARGE_BODY);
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

    /**
     * Changes the value that is in a room, which is the newest of its key, and has readers find it there.
     *
     * @return false, and nothing done, when there is no room for what it becomes
     */
    public boolean patch(Key key, ValuePatch patch, Room room) {
        int after = patch.sizeAfter(room.valueSize);
        long node = find(key);
        if (after > room.capacity || node == 0 && !hasRoom(key.size(), 0)) {
            return false;
        }
        patch.headerInto(existing);
        writePatch(room.cell, patch, room.filledSize, after);
        noteHlc(existing);
        if (node == 0) {
            link(makeNode(key), room.cell);
        } else {
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(room.cell));
        }
        return true;
    }

    /**
     * Has a key hold the value that is in a room, in place of all that it holds here.
     *
     * @param header the record but for its value
     * @return false, and nothing done, when a part of what the key holds is later, or there is no room for the key
     */
    public boolean merge(Key key, Record header, Room room) {
        long node = find(key);
        boolean canBe = node == 0
                ? hasRoom(key.size(), 0)
                : supersedes(header, NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD)));
        if (!canBe) {
            return false;
        }
        int ignored = writeLargeHeader(room.cell, header, room.valueSize);
        noteHlc(header);
        if (node == 0) {
            link(makeNode(key), room.cell);
        } else {
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(room.cell));
        }
        return true;
    }

    /** Writes the header, which {@link #existing} has, and the bytes that change. */
    private void writePatch(long cell, ValuePatch patch, int before, int after) {
        int ignored = writeLargeHeader(cell, existing, after);
        writeZeros(cell, before, patch.start());
        region.write(cell + LARGE_BODY + patch.start(), patch.array(), patch.offset(), patch.size());
    }

    private void writeZeros(long cell, int from, int to) {
        for (int at = from; at < to; at += ZEROS.length) {
            region.write(cell + LARGE_BODY + at, ZEROS, 0, Math.min(ZEROS.length, to - at));
        }
    }

    private void copyValue(long from, long to, int size) {
        byte[] copied = new byte[Math.min(size, COPY_BYTES)];
        for (int at = 0; at < size; at += copied.length) {
            int part = Math.min(copied.length, size - at);
            region.read(from + LARGE_BODY + at, copied, 0, part);
            region.write(to + LARGE_BODY + at, copied, 0, part);
        }
    }

    /** What {@link #accept} did. */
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

    /**
     * {@link #merge} that tells whether what this memtable holds hides {@code incoming}: as {@link Record#isHiddenBy}
     * has it, in one probe. When it does, {@link #refusedHlc} and {@link #refusedActor} say by which version.
     */
    public Outcome accept(Key key, Record incoming) {
        long node = find(key);
        if (node != 0) {
            return acceptAt(node, incoming);
        }
        if (!hasRoom(key.size(), incoming.size())) {
            return Outcome.NO_ROOM;
        }
        insert(key, incoming, 0, 0);
        return Outcome.MERGED;
    }

    /** The hybrid time of what hid the record that {@link #accept} refused last; for the writer. */
    public long refusedHlc() {
        return refusedHlc;
    }

    /** The actor of what hid the record that {@link #accept} refused last; for the writer. */
    public long refusedActor() {
        return refusedActor;
    }

    private Outcome acceptAt(long node, Record incoming) {
        long cell = NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (supersedes(incoming, cell)) {
            return store(node, cell, incoming) ? Outcome.MERGED : Outcome.NO_ROOM;
        }
        loadToMerge(cell, incoming);
        boolean hidden = incoming.isHiddenBy(existing);
        if (hidden) {
            refusedHlc = existing.hidingHlc(incoming);
            refusedActor = existing.hidingActor(incoming);
        }
        if (existing.covers(incoming)) {
            return hidden ? Outcome.REFUSED : Outcome.UNCHANGED;
        }
        if (!store(node, cell, existing.merge(incoming))) {
            return Outcome.NO_ROOM;
        }
        return hidden ? Outcome.REFUSED_MERGED : Outcome.MERGED;
    }

    /** The node of a key, or 0; for the writer, who may {@link #insert} it then. */
    private long find(Key key) {
        long node = index.find(
                index.tableSlot(key.token()), index.tableBits(), key.token(), key.bytes(), Key.DATABASE_OFFSET, tableNameSize(key));
        nestFound = node;
        return node != 0 && key.hasSubkey() ? findInNest(node, key) : node;
    }

    private long findInNest(long nest, Key key) {
        return index.find(nest + NodeIndex.RECORD, NodeIndex.NEST_BITS, key.subkeyPlace(), key.bytes(), nestNameOffset(key), nestNameSize(key));
    }

    /** Of the name that a key, or its nest, has in the table, the bytes behind the token. */
    private static int tableNameSize(Key key) {
        return (key.hasSubkey() ? key.subkeyOffset() + 1 : key.size()) - Key.DATABASE_OFFSET;
    }

    /** Of the name that a member has in its nest, where the bytes behind its place begin. */
    private static int nestNameOffset(Key key) {
        return key.subkeyOffset() + 1 + Long.BYTES;
    }

    private static int nestNameSize(Key key) {
        return key.size() - nestNameOffset(key);
    }

    /** Puts in what was just looked for in vain. */
    private void insert(Key key, Record incoming, int spare, int hasAll) {
        noteHlc(incoming);
        long node = makeNode(key);
        baseSize = 0;
        wroteMerged = false;
        writtenCell = newCell(incoming, incoming.size(), spare, hasAll);
        link(node, writtenCell);
    }

    private void link(long node, long cell) {
        region.putInt(node + NodeIndex.RECORD, NodeIndex.units(cell));
        index.link(node);
        entryCount = entryCount + 1;
    }

    private long makeNode(Key key) {
        long place = key.token();
        int offset = Key.DATABASE_OFFSET;
        int size = tableNameSize(key);
        if (key.hasSubkey()) {
            if (nestFound == 0) {
                long nest = index.make(place, key.bytes(), offset, size, true);
                region.putInt(nest + NodeIndex.RECORD, 0);
                index.link(nest);
                long none = findInNest(nest, key);
                assert none == 0 : none;
            }
            place = key.subkeyPlace();
            offset = nestNameOffset(key);
            size = nestNameSize(key);
        }
        return index.make(place, key.bytes(), offset, size, false);
    }

    private boolean mergeAt(long node, Record incoming) {
        long cell = NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (supersedes(incoming, cell)) {
            return store(node, cell, incoming);
        }
        loadToMerge(cell, incoming);
        return store(node, cell, existing.merge(incoming));
    }

    /**
     * Whether {@code incoming} takes the place of all that the cell holds, told from the versions alone, which siblings
     * do not do.
     */
    private boolean supersedes(Record incoming, long cell) {
        long record = recordAt(cell);
        if (!incoming.hasValue() || incoming.isCausal() || region.getByte(record) != Record.KIND_REGISTER) {
            return false;
        }
        int flags = region.getByte(record + 1);
        long at = record + 2;
        if ((flags & Record.FLAG_VALUE) != 0) {
            if (Record.compareVersion(incoming.hlc(), incoming.actor(), region.getLong(at), region.getLong(at + 8)) <= 0) {
                return false;
            }
            at += 16;
        }
        return (flags & Record.FLAG_EXPIRY) == 0
                || Record.compareVersion(
                                incoming.hlc(), incoming.actor(), region.getLong(at + 8), region.getLong(at + 16))
                        > 0;
    }

    /** Where the bytes of a cell's record begin; for the writer, or for who looks at the sequence afterwards. */
    private long recordAt(long cell) {
        return region.getInt(cell + CELL_CAPACITY) < LARGE_CAPACITY ? cell + CELL_BYTES : cell + largeStart(cell);
    }

    /** Within bounds also while the writer changes it. */
    private int largeStart(long cell) {
        return Math.clamp(region.getInt(cell + LARGE_START), LARGE_START + 4, LARGE_BODY);
    }

    /**
     * Has {@link #existing} be what the cell holds, as far as a merge with {@code incoming} looks at it: values only
     * when it may compare them.
     */
    private void loadToMerge(long cell, Record incoming) {
        if (region.getInt(cell + CELL_CAPACITY) >= LARGE_CAPACITY && !incoming.isCausal()) {
            loadCell(cell, existing, ValuePart.NONE);
            boolean isSameVersion =
                    incoming.hasValue() && existing.hasValue() && incoming.hlc() == existing.hlc() && incoming.actor() == existing.actor();
            if (!isSameVersion) {
                return;
            }
        }
        loadCell(cell, existing, ValuePart.ALL);
    }

    private boolean store(long node, long cell, Record record) {
        // What it had all of it still has.
        return store(node, cell, record, region.getInt(cell + CELL_SIZE) & HAS_ALL);
    }

    private boolean store(long node, long cell, Record record, int hasAll) {
        int size = record.size();
        int capacity = region.getInt(cell + CELL_CAPACITY);
        boolean isLarge = capacity >= LARGE_CAPACITY;
        boolean inPlace = isLarge ? largeBodySize(record) <= capacity - LARGE_BODY : size <= capacity;
        assert inPlace || !record.isPart();
        // Headers of collections grow again and again, by a little. So do sparse HyperLogLogs.
        int spare = !inPlace && (record.isCausal() || size - capacity <= capacity >>> 5) ? size >>> 2 : 0;
        if (size <= SMALL_SIZE_MAX) {
            // Only a small cell can hold a base.
            spare = Math.min(spare, SMALL_SIZE_MAX - size);
        }
        if (!inPlace && !hasRoom(0, size + spare)) {
            return false;
        }
        noteHlc(record);
        baseSize = !isLarge && record.isCausal() && isBase(cell) ? copySmall(cell, base) : 0;
        wroteMerged = record == existing;
        writtenCell = inPlace ? cell : newCell(record, size, spare, hasAll);
        if (inPlace) {
            int sequence = beginChange(cell);
            if (isLarge) {
                writeLarge(cell, record);
            } else {
                region.putInt(cell + CELL_SIZE, size | hasAll);
                writeRecord(cell + CELL_BYTES, record);
            }
            region.putIntRelease(cell, sequence + 2);
        } else {
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(writtenCell));
        }
        return true;
    }

    /**
     * Has readers see that what they read of the cell is no good; they go on once the sequence is two more than what is
     * returned.
     */
    private int beginChange(long cell) {
        int sequence = region.getInt(cell);
        region.putIntRelease(cell, sequence + 1);
        VarHandle.storeStoreFence();
        return sequence;
    }

    /** @param spare bytes that the record may grow by in its place */
    private long newCell(Record record, int size, int spare, int hasAll) {
        // What alignment would waste is capacity instead.
        int capacity = (int) (((CELL_BYTES + (long) size + spare + 7) & ~7) - CELL_BYTES);
        if (capacity < 0 || capacity >= LARGE_CAPACITY) {
            long cell = newLargeCell((long) largeBodySize(record) + spare);
            writeLarge(cell, record);
            return cell;
        }
        long cell = index.allocate(CELL_BYTES + capacity);
        region.putInt(cell, 0);
        region.putInt(cell + CELL_CAPACITY, capacity);
        region.putInt(cell + CELL_SIZE, size | hasAll);
        writeRecord(cell + CELL_BYTES, record);
        return cell;
    }

    /** A cell's capacity counts from its start when it is large. */
    private long newLargeCell(long bodySize) {
        int capacity = (int) Math.min(Integer.MAX_VALUE & ~7, (LARGE_BODY + bodySize + 7) & ~7L);
        long cell = index.allocate(capacity);
        region.putInt(cell, 0);
        region.putInt(cell + CELL_CAPACITY, capacity);
        return cell;
    }

    /** Bytes of a record behind its header, which has room of its own in a large cell. */
    private static int largeBodySize(Record record) {
        return record.isCausal() ? record.size() : record.valueSize();
    }

    private void writeLarge(long cell, Record record) {
        if (record.isCausal()) {
            region.putInt(cell + LARGE_START, LARGE_BODY);
            region.putInt(cell + CELL_SIZE, record.size());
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

    private int writeLargeHeader(long cell, Record record, int valueSize) {
        int headerSize = record.encodeHeader(scratch, 0);
        region.putInt(cell + LARGE_START, LARGE_BODY - headerSize);
        region.putInt(cell + CELL_SIZE, headerSize + valueSize);
        region.write(cell + LARGE_BODY - headerSize, scratch, 0, headerSize);
        return headerSize;
    }

    private void writeRecord(long offset, Record record) {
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

    private void noteHlc(Record record) {
        long max = record.maxHlc();
        long min = record.minHlc();
        if (Long.compareUnsigned(max, maxHlc) > 0) {
            maxHlc = max;
        }
        if (Long.compareUnsigned(min, minHlc) < 0) {
            minHlc = min;
        }
    }

    // ---- reading

    /**
     * Brings what {@link #get} and {@link #merge} will look at for these keys into the processor's caches.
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
        // A loop of a few instructions, so that the processor has all of its misses under way at once.
        for (int i = 0; i < count; i++) {
            touched += region.getInt(index.tableSlot(keys[i].token()));
        }
        for (int i = 0; i < count; i++) {
            scratch.nodes[i] = firstNear(keys[i]);
            scratch.wanted[i] = keys[i].hasSubkey() ? keys[i].subkeyPlace() : keys[i].token();
        }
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
        if (found > 0) {
            boolean isLarge = region.getInt(cells[0] + CELL_CAPACITY) >= LARGE_CAPACITY;
            int size = region.getInt(cells[0] + CELL_SIZE) & (isLarge ? ~HAS_ALL : SMALL_SIZE_MASK);
            scratch.reachBytes = CELL_BYTES + Math.min(size, PREFETCHED_BYTES_MAX) - Integer.BYTES;
        }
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
                    long cell = NodeIndex.bytes(region.getIntAcquire(node + NodeIndex.RECORD));
                    scratch.cells[found++] = cell;
                    scratch.areBehindNodes = cell - node < 2 * NodeIndex.CACHE_LINE_BYTES;
                } else {
                    nodes[left] = index.nextNear(node);
                    wanted[left++] = wanted[i];
                }
            }
            open = left;
        }
        return found;
    }

    private long firstNear(Key key) {
        long token = key.token();
        if (!key.hasSubkey()) {
            return index.firstNear(index.tableSlot(token), index.tableBits(), token);
        }
        long nest = index.lookup(index.tableSlot(token), index.tableBits(), token, key.bytes(), Key.DATABASE_OFFSET, tableNameSize(key));
        return nest == 0 ? 0 : index.firstNear(nest + NodeIndex.RECORD, NodeIndex.NEST_BITS, key.subkeyPlace());
    }

    /** Room for one thread's {@link #prefetch}. */
    public static final class Prefetch {
        private final long[] nodes = new long[PREFETCH_MAX];
        private final long[] wanted = new long[PREFETCH_MAX];
        private final long[] cells = new long[PREFETCH_MAX];
        private final long[] places = new long[PREFETCH_MAX];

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
        long cell = NodeIndex.bytes(region.getIntAcquire(node + NodeIndex.RECORD));
        int sequence = region.getIntAcquire(cell);
        long record = recordAt(cell);
        boolean same = region.getByte(record) == Record.KIND_REGISTER
                && region.getByte(record + 1) == Record.FLAG_VALUE
                && region.getLong(record + 2) == hlc
                && region.getLong(record + 10) == actor;
        VarHandle.loadLoadFence();
        return same && (sequence & 1) == 0 && region.getInt(cell) == sequence;
    }

    private long lookup(Key key) {
        long token = key.token();
        long node = index.lookup(index.tableSlot(token), index.tableBits(), token, key.bytes(), Key.DATABASE_OFFSET, tableNameSize(key));
        return node == 0 || !key.hasSubkey()
                ? node
                : index.lookup(
                        node + NodeIndex.RECORD, NodeIndex.NEST_BITS, key.subkeyPlace(), key.bytes(), nestNameOffset(key), nestNameSize(key));
    }

    /** Copies a node's record out, or at least a part of its value. */
    void load(long node, Record into, ValuePart part) {
        loadCell(NodeIndex.bytes(region.getIntAcquire(node + NodeIndex.RECORD)), into, part);
    }

    /** Copies out, again if the writer was at it meanwhile. */
    private void loadCell(long cell, Record into, ValuePart part) {
        int capacity = region.getInt(cell + CELL_CAPACITY);
        if (capacity >= LARGE_CAPACITY) {
            loadLarge(cell, capacity, into, part);
            return;
        }
        while (true) {
            int sequence = region.getIntAcquire(cell);
            if ((sequence & 1) != 0) {
                Thread.onSpinWait();
                continue;
            }
            int sizeAndFlag = region.getInt(cell + CELL_SIZE);
            int size = sizeAndFlag & SMALL_SIZE_MASK;
            if (size > capacity) {
                continue;
            }
            // The versions of a register come first; those of siblings are between their values.
            boolean isCut = part.hasNothing()
                    && size > Record.MAX_HEADER_SIZE
                    && region.getByte(cell + CELL_BYTES) == Record.KIND_REGISTER;
            int copied = isCut ? Record.MAX_HEADER_SIZE : size;
            byte[] array = into.ownArray(copied);
            region.read(cell + CELL_BYTES, array, 0, copied);
            VarHandle.loadLoadFence();
            if (region.getInt(cell) == sequence) {
                if (isCut) {
                    into.wrapPart(array, 0, copied, 0, size);
                } else {
                    into.wrapOwn(array, 0, copied).hasAll((sizeAndFlag & HAS_ALL) != 0);
                }
                return;
            }
        }
    }

    private void loadLarge(long cell, int capacity, Record into, ValuePart part) {
        for (int attempt = 0; attempt < LARGE_ATTEMPTS; attempt++) {
            if (tryLoadLarge(cell, capacity, into, part)) {
                return;
            }
            Thread.onSpinWait();
        }
        writers.lock();
        try {
            boolean loaded = tryLoadLarge(cell, capacity, into, part);
            assert loaded;
        } finally {
            writers.unlock();
        }
    }

    private boolean tryLoadLarge(long cell, int capacity, Record into, ValuePart part) {
        int sequence = region.getIntAcquire(cell);
        int start = largeStart(cell);
        int size = region.getInt(cell + CELL_SIZE);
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
        VarHandle.loadLoadFence();
        if (region.getInt(cell) != sequence) {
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
    public RecordCursor cursorBehind(Key behind, long throughToken) {
        return cursorBehind(behind, throughToken, ValuePart.ALL);
    }

    /** The same with at least a part of each value. */
    public RecordCursor cursorBehind(Key behind, long throughToken, ValuePart part) {
        MemtableCursor cursor = new MemtableCursor(this, index, behind.token(), throughToken, part);
        long nest = 0;
        if (behind.hasSubkey()) {
            nest = index.lookup(
                    index.tableSlot(behind.token()), index.tableBits(), behind.token(), behind.bytes(), Key.DATABASE_OFFSET, tableNameSize(behind));
        }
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
