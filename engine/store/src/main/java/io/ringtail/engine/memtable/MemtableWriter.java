package io.ringtail.engine.memtable;

import static io.ringtail.engine.memtable.Memtable.CELL_BYTES;
import static io.ringtail.engine.memtable.Memtable.CELL_SHAPE;
import static io.ringtail.engine.memtable.Memtable.ENTRY_OVERHEAD;
import static io.ringtail.engine.memtable.Memtable.GENERATION_SHIFT;
import static io.ringtail.engine.memtable.Memtable.HAS_ALL;
import static io.ringtail.engine.memtable.Memtable.LARGE_BODY;
import static io.ringtail.engine.memtable.Memtable.LARGE_CAPACITY;
import static io.ringtail.engine.memtable.Memtable.SMALL_SIZE_MAX;
import static io.ringtail.engine.memtable.Memtable.spareFor;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.memtable.Memtable.Outcome;
import io.ringtail.engine.memtable.Memtable.Room;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.Witnesses;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a {@link Memtable}, whose header has their layout. Several writers work at the same time, each
 * on keys of the stripes that its thread has locked. Confined to one thread at a time.
 */
public final class MemtableWriter {

    /** A header that outgrows its cell after so many changes is likely to go on growing. */
    private static final int GROWING_CHANGES = 4;

    /** About what a deleted key takes with its node. */
    private static final int TOMBSTONE_BYTES = 64;
    /** Later than any hybrid time, which is unsigned. */
    private static final long NO_TIME = -1;

    // Other threads read these through a fence.
    long maxHlc;
    long minHlc = NO_TIME;
    int entryCount;

    /** Those outside of free cells. */
    private long deadBytes;

    private final Memtable memtable;
    private final Region region;
    private final NodeIndex index;
    final KeyNodes keys;
    private final CellWriter cells;
    private final long limitBytes;
    private final Record existing = new Record();
    private final byte[] base = new byte[LARGE_CAPACITY];
    private int baseSize;
    private long refusedHlc;
    private long refusedActor;

    /** The cell that a merge has written last, and whether it got the {@link #existing} record. */
    private long writtenCell;

    private boolean wroteMerged;

    /** @param isAlone whether it writes only under the whole write lock */
    MemtableWriter(Memtable memtable, boolean isAlone) {
        this.memtable = memtable;
        region = memtable.region;
        index = memtable.index;
        NodeWriter nodes = new NodeWriter(region, index, isAlone);
        keys = new KeyNodes(region, index, nodes);
        cells = new CellWriter(memtable, nodes);
        limitBytes = isAlone ? memtable.capacityBytes() : region.size();
    }

    /** Another writer of the same memtable, for a thread that locks stripes. It may go beyond the capacity. */
    public MemtableWriter beside() {
        return memtable.addWriter();
    }

    /** See {@link Memtable#deadBytes}. One writer's may be negative. */
    long deadBytes() {
        return deadBytes + cells.free.deadBytes;
    }

    /** Takes over the dead bytes of all writers, when nothing more will be written. */
    void countAsDead(long bytes) {
        deadBytes = bytes - cells.free.deadBytes;
    }

    /** Whether a key and a record of these sizes surely still fit. */
    private boolean hasRoom(int keySize, long recordSize) {
        return index.used() + keySize + recordSize + ENTRY_OVERHEAD <= limitBytes;
    }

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

    /**
     * Merges a register that has all that older memtables and tables hold of a key into the key's register, and marks
     * that as complete. Does nothing if the key has no small register here, or if there is no room.
     */
    public void complete(Key key, Record all) {
        long node = keys.find(key);
        long cell = node == 0 ? 0 : NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (node == 0 || memtable.isLarge(cell)) {
            return;
        }
        memtable.load(node, existing, ValuePart.ALL);
        if (!existing.isCausal() && !all.isCausal()) {
            // An older part still holds the value. If its time counted here, compaction would purge nothing that has
            // expired since then.
            boolean ignored = store(node, cell, existing.merge(all), HAS_ALL, NO_TIME);
        }
    }

    private boolean put(Key key, Record incoming, boolean isWhole) {
        long node = keys.find(key);
        if (node != 0) {
            long cell = NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
            return isWhole ? store(node, cell, incoming, HAS_ALL, incoming.minHlc()) : mergeAt(node, cell, incoming);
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
        if (!memtable.isLarge(writtenCell) && (!wroteMerged || isExisting(header))) {
            long at = writtenCell + CELL_SHAPE;
            region.putInt(at, region.getInt(at) | memtable.generation << GENERATION_SHIFT);
        }
    }

    private boolean isExisting(Record header) {
        return existing.isCausal()
                && Arrays.equals(existing.encoded(), 0, existing.size(), header.encoded(), 0, header.size());
    }

    /**
     * {@link #merge} of a value that is likely to be {@linkplain #patch patched}: it gets room to grow by half, if
     * there is that much. False when there is not even room for the value.
     */
    public boolean mergeGrowing(Key key, Record incoming) {
        int spare = spareFor(incoming.valueSize());
        long node = keys.find(key);
        if (node != 0 || !hasRoom(key.size(), incoming.size() + (long) spare)) {
            return put(key, incoming, false);
        }
        insert(key, incoming, spare, 0);
        return true;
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
        long node = keys.find(key);
        if (node == 0) {
            return false;
        }
        long cell = NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD));
        if (!memtable.isLarge(cell)) {
            return false;
        }
        memtable.load(node, existing, ValuePart.NONE);
        if (!patch.isOf(existing)
                || Record.compareVersion(patch.hlc(), patch.actor(), existing.hlc(), existing.actor()) <= 0) {
            return false;
        }
        int before = existing.wholeValueSize();
        int after = patch.sizeAfter(before);
        if (patch.start() - before > copiedMax) {
            return false;
        }
        patch.headerInto(existing);
        int unusedBefore = cells.unusedBytes(cell);
        if (after <= memtable.capacity(cell) - LARGE_BODY) {
            int sequence = cells.beginChange(cell);
            cells.writePatch(cell, existing, patch, before, after);
            region.putIntRelease(cell, sequence + 2);
        } else {
            long body = (long) after + spareFor(after);
            if (after > copiedMax || !hasRoom(0, body)) {
                return false;
            }
            long grown = cells.takeLargeCell(body);
            cells.copyValue(cell, grown, before);
            cells.writePatch(grown, existing, patch, before, after);
            cells.endTaking(grown);
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(grown));
            cells.free.add(cell, 0);
            cell = grown;
        }
        deadBytes += cells.unusedBytes(cell) - unusedBefore;
        noteHlc(existing);
        return true;
    }

    /** Takes room for a value that is to become so long, and to grow by half; null when there is not so much. */
    public @Nullable Room takeRoom(Key key, int size) {
        long body = (long) size + spareFor(size);
        if (!hasRoom(key.size(), body)) {
            return null;
        }
        long cell = cells.newLargeCell(body);
        return new Room(cell, memtable.capacity(cell) - LARGE_BODY);
    }

    /**
     * Changes the value that is in a room, which is the newest of its key, and has readers find it there.
     *
     * @return false, and nothing done, when there is no room for what it becomes
     */
    public boolean patch(Key key, ValuePatch patch, Room room) {
        int after = patch.sizeAfter(room.valueSize);
        long node = keys.find(key);
        if (after > room.capacity || node == 0 && !hasRoom(key.size(), 0)) {
            return false;
        }
        patch.headerInto(existing);
        cells.writePatch(room.cell, existing, patch, room.filledSize, after);
        noteHlc(existing);
        publish(key, node, room);
        return true;
    }

    /**
     * Has a key hold the value that is in a room, in place of all that it holds here.
     *
     * @param header the record but for its value
     * @return false, and nothing done, when a part of what the key holds is later, or there is no room for the key
     */
    public boolean merge(Key key, Record header, Room room) {
        long node = keys.find(key);
        boolean canBe = node == 0
                ? hasRoom(key.size(), 0)
                : cells.supersedes(header, NodeIndex.bytes(region.getInt(node + NodeIndex.RECORD)));
        if (!canBe) {
            return false;
        }
        int ignored = cells.writeLargeHeader(room.cell, header, room.valueSize);
        noteHlc(header);
        publish(key, node, room);
        return true;
    }

    /** @param node of the key, which was just looked for; 0 if it has none */
    private void publish(Key key, long node, Room room) {
        deadBytes += cells.unusedBytes(room.cell);
        if (node == 0) {
            link(keys.make(key), room.cell);
        } else {
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(room.cell));
        }
    }

    /**
     * {@link #merge} that tells whether what this memtable holds hides {@code incoming}: as {@link Record#isHiddenBy}
     * has it, in one probe. When it does, {@link #refusedHlc} and {@link #refusedActor} say by which version.
     */
    public Outcome accept(Key key, Record incoming) {
        long node = keys.find(key);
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
        if (supersedes(incoming, node, cell)) {
            return store(node, cell, incoming) ? Outcome.MERGED : Outcome.NO_ROOM;
        }
        loadToMerge(node, cell, incoming);
        boolean hidden = incoming.isHiddenBy(existing);
        if (hidden) {
            refusedHlc = existing.hidingHlc(incoming);
            refusedActor = existing.hidingActor(incoming);
        }
        if (existing.covers(incoming)) {
            return hidden ? Outcome.REFUSED : Outcome.UNCHANGED;
        }
        if (!storeMerge(node, cell, incoming)) {
            return Outcome.NO_ROOM;
        }
        return hidden ? Outcome.REFUSED_MERGED : Outcome.MERGED;
    }

    /** Puts in what was just looked for in vain. */
    private void insert(Key key, Record incoming, int spare, int hasAll) {
        noteHlc(incoming);
        long node = keys.make(key);
        baseSize = 0;
        wroteMerged = false;
        writtenCell = cells.newCell(incoming, incoming.size(), spare, hasAll);
        deadBytes += cells.unusedBytes(writtenCell);
        link(node, writtenCell);
    }

    private void link(long node, long cell) {
        region.putInt(node + NodeIndex.RECORD, NodeIndex.units(cell));
        if (!memtable.hasEntries) {
            memtable.hasEntries = true;
        }
        keys.link(node);
        entryCount++;
    }

    private boolean mergeAt(long node, long cell, Record incoming) {
        if (supersedes(incoming, node, cell)) {
            return store(node, cell, incoming);
        }
        loadToMerge(node, cell, incoming);
        return storeMerge(node, cell, incoming);
    }

    private boolean supersedes(Record incoming, long node, long cell) {
        boolean supersedes = cells.supersedes(incoming, cell);
        if (Witnesses.ARE_ON && supersedes && incoming.isCausal()) {
            Record held = new Record();
            memtable.load(node, held, ValuePart.ALL);
            Shortcut.OVERWRITTEN_RECORD.check(
                    !incoming.isHiddenBy(held) && new Record().copyOf(incoming).covers(held),
                    () -> incoming + " replaces " + held);
        }
        return supersedes;
    }

    /**
     * Has {@link #existing} be what the cell holds, as far as a merge with {@code incoming} looks at it: values only
     * when it may compare them.
     */
    private void loadToMerge(long node, long cell, Record incoming) {
        if (memtable.isLarge(cell) && !incoming.isCausal()) {
            memtable.load(node, existing, ValuePart.NONE);
            boolean isSameVersion = incoming.hasValue()
                    && existing.hasValue()
                    && incoming.hlc() == existing.hlc()
                    && incoming.actor() == existing.actor();
            if (!isSameVersion) {
                return;
            }
        }
        memtable.load(node, existing, ValuePart.ALL);
    }

    private boolean store(long node, long cell, Record record) {
        return store(node, cell, record, markOf(cell), record.minHlc());
    }

    /** The time of an {@link #existing} register is not counted again, because its value may be a copy. */
    private boolean storeMerge(long node, long cell, Record incoming) {
        Record merged = existing.merge(incoming);
        boolean isOlder = !merged.isCausal() && Long.compareUnsigned(merged.minHlc(), incoming.minHlc()) < 0;
        return store(node, cell, merged, markOf(cell), isOlder ? incoming.minHlc() : merged.minHlc());
    }

    /** A record that had all of its key still has all after a merge. */
    private int markOf(long cell) {
        return region.getInt(cell + CELL_SHAPE) & HAS_ALL;
    }

    /** @param addedMinHlc the earliest time of what the record adds to the store */
    private boolean store(long node, long cell, Record record, int hasAll, long addedMinHlc) {
        int size = record.size();
        int capacity = memtable.capacity(cell);
        boolean isLarge = capacity >= LARGE_CAPACITY;
        boolean fits = isLarge ? CellWriter.largeBodySize(record) <= capacity - LARGE_BODY : size <= capacity;
        assert fits || !record.isPart();
        boolean inPlace = fits && !(FreeCells.isWorthFreeing(capacity, record) && hasRoom(0, size));
        // Headers of collections grow again and again, by a little. So do sparse HyperLogLogs.
        int spare = !fits && (record.isCausal() || size - capacity <= capacity >>> 5) ? size >>> 2 : 0;
        if (spare > 0 && record.isCollection() && region.getInt(cell) >= 2 * GROWING_CHANGES) {
            // It has filled its cell step by step. Growing by quarters, it would leave four times its size behind.
            spare = size;
        }
        if (size <= SMALL_SIZE_MAX) {
            // Only a small cell can hold a base.
            spare = Math.min(spare, SMALL_SIZE_MAX - size);
        }
        if (!inPlace && !hasRoom(0, size + spare)) {
            return false;
        }
        noteHlc(addedMinHlc, record.maxHlc());
        deadBytes += addedTombstones(cell, record) * TOMBSTONE_BYTES - cells.unusedBytes(cell);
        baseSize = !isLarge && record.isCausal() && memtable.isBase(cell) ? memtable.copySmall(cell, base) : 0;
        wroteMerged = record == existing;
        writtenCell = inPlace ? cell : cells.newCell(record, size, spare, hasAll);
        if (inPlace) {
            int sequence = cells.beginChange(cell);
            if (isLarge) {
                cells.writeLarge(cell, record);
            } else {
                region.putInt(cell + CELL_SHAPE, Memtable.shape(capacity, size) | hasAll);
                cells.writeRecord(cell + CELL_BYTES, record);
            }
            region.putIntRelease(cell, sequence + 2);
        } else {
            if (record.isCollection()) {
                // The sequence goes on, because it also tells how often the header has changed.
                region.putInt(writtenCell, region.getInt(cell) + 2);
            }
            region.putIntRelease(node + NodeIndex.RECORD, NodeIndex.units(writtenCell));
            // What growing records leave behind is no reason for a flush.
            cells.free.add(cell, fits ? capacity : 0);
        }
        deadBytes += cells.unusedBytes(writtenCell);
        return true;
    }

    /** How many more tombstones there are when a record takes the place of what a cell holds: -1, 0 or 1. */
    private int addedTombstones(long cell, Record record) {
        if (record.isPart()) {
            return 0;
        }
        long old = memtable.recordAt(cell);
        boolean wasDeleted =
                region.getByte(old) == Record.KIND_REGISTER && (region.getByte(old + 1) & Record.FLAG_TOMBSTONE) != 0;
        boolean isDeleted = !record.isCausal() && record.isTombstone();
        return (isDeleted ? 1 : 0) - (wasDeleted ? 1 : 0);
    }

    private void noteHlc(Record record) {
        noteHlc(record.minHlc(), record.maxHlc());
    }

    private void noteHlc(long min, long max) {
        if (Long.compareUnsigned(max, maxHlc) > 0) {
            maxHlc = max;
        }
        if (Long.compareUnsigned(min, minHlc) < 0) {
            minHlc = min;
        }
    }
}
