package io.ringtail.engine.tree;

import io.ringtail.engine.io.BlockPool;
import io.ringtail.engine.io.Region;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of a {@link ResidentTree}: a slotted page in one block outside the heap. Adding and removing move slots, and
 * no {@linkplain Entries entry}. A removed entry is garbage until the leaf is filled anew.
 *
 * <pre>
 *   offset of each entry, in the order of their keys (4 each) · free · entries, in any order
 * </pre>
 */
final class Leaf extends Node {
    static final int SLOT_SIZE = 4;

    private static final int STEPS_AHEAD = 3;

    int count;

    /** Of the entries and their slots, without garbage. */
    int usedBytes;

    /** The index of the entry that was added last. Keys that ascend split a leaf at their place. */
    int lastAdded;

    /** Whether some entry may have an external value. */
    boolean mayHaveLargeValues;

    /** See {@link Tree#cachedDigest}. 0 if it is not known; each change of the entries resets it. */
    long digest;

    /** Grows with each change of the entries, so that a {@link LeafReader} can tell whether its copy is current. */
    int changeCount;

    private long block;
    private Region region;
    private int capacity;
    private int entriesOffset;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int touched;

    /** A leaf of the entries {@code bytes[from, to)}, with at least a capacity. */
    Leaf(byte[] bytes, int from, int to, int capacityMin, TreeMemory memory) {
        region = fill(bytes, from, to, capacityMin, memory);
    }

    /** A copy outside the tree. */
    Leaf(Leaf original, TreeMemory memory) {
        origin = original.origin;
        count = original.count;
        capacity = original.capacity;
        block = memory.blocks.allocate(capacity);
        region = memory.blocks.region(block);
        region.write(base(), original.image(memory), 0, capacity);
    }

    @Override
    int height() {
        return 0;
    }

    int capacity() {
        return capacity;
    }

    private int base() {
        return BlockPool.offset(block);
    }

    /** Its bytes, until {@link TreeMemory#image} is used again. */
    private byte[] image(TreeMemory memory) {
        return image(memory.image);
    }

    /** Returns an array that begins with its bytes. */
    byte[] image(EntryBytes room) {
        room.clear().makeRoom(capacity);
        region.read(base(), room.array(), 0, SLOT_SIZE * count);
        region.read((long) base() + entriesOffset, room.array(), entriesOffset, capacity - entriesOffset);
        return room.array();
    }

    private int offsetOf(int index) {
        return base() + region.getInt(base() + (long) SLOT_SIZE * index);
    }

    /** The index of a key; {@code ~index} of its place if it is not there. */
    int search(byte[] key, int offset, int size) {
        // Lists and streams go on growing at the end where they have grown last.
        if (count > 0 && lastAdded == 0 && compare(0, key, offset, size) > 0) {
            return ~0;
        }
        if (count > 0 && lastAdded >= count - 1 && compare(count - 1, key, offset, size) < 0) {
            return ~count;
        }
        int low = 0;
        int high = count - 1;
        for (int step = 0; low <= high; step++) {
            if (step % STEPS_AHEAD == 0) {
                touchProbes(low, high);
            }
            int middle = (low + high) >>> 1;
            int order = compare(middle, key, offset, size);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    private int compare(int index, byte[] key, int offset, int size) {
        int at = offsetOf(index);
        return region.compare((long) at + Entries.HEAD_SIZE, Entries.keySize(region.getInt(at)), key, offset, size);
    }

    /** Reads the entries that the next three steps of a search may come to, so that their cache misses overlap. */
    private void touchProbes(int low, int high) {
        int middle = (low + high) >>> 1;
        touched = touch(middle) + touchTwoSteps(low, middle - 1) + touchTwoSteps(middle + 1, high);
    }

    private int touchTwoSteps(int low, int high) {
        if (low >= high) {
            return low == high ? touch(low) : 0;
        }
        int middle = (low + high) >>> 1;
        return touch(middle) + touch((low + Math.max(low, middle - 1)) >>> 1) + touch((middle + 1 + high) >>> 1);
    }

    private int touch(int index) {
        return region.getInt(offsetOf(index));
    }

    int sizeOf(int index) {
        return Entries.size(region.getInt(offsetOf(index)));
    }

    /** Appends a copy of an entry. Returns its size. */
    int copy(int index, EntryBytes into) {
        int at = offsetOf(index);
        int size = Entries.size(region.getInt(at));
        int offset = into.extend(size);
        region.read(at, into.array(), offset, size);
        return size;
    }

    /** Appends copies of the entries {@code [from, to)}. */
    EntryBytes copy(int from, int to, EntryBytes into, TreeMemory memory) {
        byte[] image = image(memory);
        for (int index = from; index < to; index++) {
            int at = EntryBytes.intAt(image, SLOT_SIZE * index);
            into.add(image, at, Entries.size(Entries.head(image, at)));
        }
        return into;
    }

    /** The shortest key that parts the entry before an index from a greater key. */
    byte[] boundBehind(int index, byte[] greater, int offset, int size, TreeMemory memory) {
        int ignored = copy(index - 1, memory.image.clear());
        byte[] less = memory.image.array();
        int lessEnd = Entries.valueOffset(less, 0);
        int common = Arrays.mismatch(less, Entries.HEAD_SIZE, lessEnd, greater, offset, offset + size);
        return Arrays.copyOfRange(greater, offset, offset + common + 1);
    }

    // ---- changing

    private void changed() {
        digest = 0;
        changeCount++;
    }

    boolean hasRoom(int entrySize) {
        return SLOT_SIZE * (count + 1) + entrySize <= entriesOffset;
    }

    /** The caller has seen to {@link #hasRoom}. */
    void insert(int index, byte[] entry, int offset, int size, TreeMemory memory) {
        changed();
        entriesOffset -= size;
        region.write((long) base() + entriesOffset, entry, offset, size);
        moveSlots(index, 1, memory);
        region.putInt(base() + (long) SLOT_SIZE * index, entriesOffset);
        usedBytes += SLOT_SIZE + size;
        lastAdded = index;
        noteValue(entry, offset);
    }

    /** Writes over an entry of the same size. */
    void overwrite(int index, byte[] entry, int offset, int size) {
        changed();
        region.write(offsetOf(index), entry, offset, size);
        noteValue(entry, offset);
    }

    private void noteValue(byte[] entry, int offset) {
        mayHaveLargeValues |= Entries.isExternal(Entries.head(entry, offset));
    }

    /**
     * Removes the members of a range from an index on, where the entries are by hash and have no large values.
     *
     * @param taken gets the removed entries, unless it is null
     */
    void sweep(int from, ScoreRange scores, @Nullable EntryBytes taken, TreeMemory memory) {
        changed();
        byte[] image = image(memory);
        EntryBytes slots = memory.slots.clear();
        for (int index = from; index < count; index++) {
            int at = EntryBytes.intAt(image, SLOT_SIZE * index);
            int head = Entries.head(image, at);
            int keyOffset = at + Entries.HEAD_SIZE;
            if (scores.has(image, keyOffset, Entries.keySize(head), image, keyOffset + Entries.keySize(head))) {
                usedBytes -= SLOT_SIZE + Entries.size(head);
                if (taken != null) {
                    taken.add(image, at, Entries.size(head));
                }
            } else {
                slots.addInt(at);
            }
        }
        region.write(base() + (long) SLOT_SIZE * from, slots.array(), 0, slots.size());
        count = from + slots.size() / SLOT_SIZE;
    }

    void remove(int from, int to, TreeMemory memory) {
        changed();
        for (int index = from; index < to; index++) {
            usedBytes -= SLOT_SIZE + sizeOf(index);
        }
        moveSlots(to, from - to, memory);
        if (count == 0) {
            entriesOffset = capacity;
        }
    }

    private void moveSlots(int first, int places, TreeMemory memory) {
        int size = SLOT_SIZE * (count - first);
        if (size > 0) {
            memory.slots.clear().makeRoom(size);
            region.read(base() + (long) SLOT_SIZE * first, memory.slots.array(), 0, size);
            region.write(base() + (long) SLOT_SIZE * (first + places), memory.slots.array(), 0, size);
        }
        count += places;
    }

    /** Drops the garbage and all entries from {@code end} on, and has at least a capacity. */
    void rebuild(int end, int capacityMin, TreeMemory memory) {
        EntryBytes kept = copy(0, end, memory.entries.clear(), memory);
        region = fill(kept.array(), 0, kept.size(), capacityMin, memory);
    }

    /** Adds all entries of the next leaf. */
    void append(Leaf next, TreeMemory memory) {
        EntryBytes both = next.copy(0, next.count, copy(0, count, memory.entries.clear(), memory), memory);
        region = fill(both.array(), 0, both.size(), capacity, memory);
    }

    private Region fill(byte[] bytes, int from, int to, int capacityMin, TreeMemory memory) {
        changed();
        int found = 0;
        for (int at = from; at < to; at += Entries.size(Entries.head(bytes, at))) {
            found++;
        }
        int wanted = BlockPool.capacityFor(Math.max(capacityMin, SLOT_SIZE * found + to - from));
        if (wanted != capacity) {
            long old = block;
            block = memory.blocks.allocate(wanted);
            capacity = wanted;
            if (old != 0) {
                memory.blocks.free(old);
            }
        }
        count = found;
        usedBytes = SLOT_SIZE * found + to - from;
        entriesOffset = capacity - (to - from);
        mayHaveLargeValues = false;
        EntryBytes slots = memory.slots.clear();
        for (int at = from; at < to; at += Entries.size(Entries.head(bytes, at))) {
            slots.addInt(entriesOffset + at - from);
            noteValue(bytes, at);
        }
        Region filled = memory.blocks.region(block);
        filled.write(base(), slots.array(), 0, slots.size());
        filled.write((long) base() + entriesOffset, bytes, from, to - from);
        return filled;
    }

    void free(TreeMemory memory) {
        memory.blocks.free(block);
        block = 0;
        count = 0;
    }

    boolean isFreed() {
        return block == 0;
    }
}
