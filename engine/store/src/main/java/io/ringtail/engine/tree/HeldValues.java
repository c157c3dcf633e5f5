package io.ringtail.engine.tree;

import io.ringtail.engine.io.BlockPool;

/**
 * The large values of a {@link ResidentTree} that only the log has, in blocks outside the heap. The next {@link
 * WriteBack} makes records of them. Most values of a queue are popped before that, and never reach a memtable. Guarded
 * by the lock of its tree.
 *
 * <p>One writer adds them, so their ids ascend, and a sorted array finds them. A map would give the garbage collector
 * three objects to copy for each waiting job.
 */
final class HeldValues {
    // The numbers of a slot. The block of a removed value is 0.
    private static final int HLC = 0;
    private static final int NUMBER_AND_SIZE = 1;
    private static final int BLOCK = 2;
    private static final int SLOT = 3;

    private final TreeMemory memory;
    private final int writer;
    private long[] slots = {};

    // Offsets in the slots. The first and the last slot of [first, end) have values.
    private int first;
    private int end;

    private int count;

    HeldValues(TreeMemory memory, int writer) {
        this.memory = memory;
        this.writer = writer;
    }

    void add(PageId id, byte[] value, int offset, int size) {
        assert id.writer() == writer && (first == end || compare(end - SLOT, id) < 0) : id;
        if (end == slots.length) {
            moveTo(new long[2 * SLOT * (count + 1)]);
        }
        long block = memory.blocks.allocate(size);
        memory.blocks.region(block).write(BlockPool.offset(block), value, offset, size);
        slots[end + HLC] = id.hlc();
        slots[end + NUMBER_AND_SIZE] = (long) id.number() << Integer.SIZE | size;
        slots[end + BLOCK] = block;
        end += SLOT;
        count++;
    }

    /** Leaves the slots of removed values behind. */
    private void moveTo(long[] next) {
        int nextEnd = 0;
        for (int at = first; at < end; at += SLOT) {
            if (slots[at + BLOCK] != 0) {
                System.arraycopy(slots, at, next, nextEnd, SLOT);
                nextEnd += SLOT;
            }
        }
        memory.heapBytes += (long) Long.BYTES * (next.length - slots.length);
        slots = next;
        first = 0;
        end = nextEnd;
    }

    private int numberAt(int at) {
        return (int) (slots[at + NUMBER_AND_SIZE] >> Integer.SIZE);
    }

    private int compare(int at, PageId id) {
        int order = Long.compareUnsigned(slots[at + HLC], id.hlc());
        return order != 0 ? order : Integer.compare(numberAt(at), id.number());
    }

    /** The offset of a value's slot; -1 if the value is not held. The first probe is the head of a queue. */
    private int find(PageId id) {
        int low = first;
        int high = id.writer() == writer ? end : first;
        for (int at = low; low < high; at = low + (high - low) / (2 * SLOT) * SLOT) {
            int order = compare(at, id);
            if (order == 0) {
                return slots[at + BLOCK] == 0 ? -1 : at;
            }
            low = order < 0 ? at + SLOT : low;
            high = order > 0 ? at : high;
        }
        return -1;
    }

    /** Appends a copy of a value. Returns false if the value is not held. */
    boolean copy(PageId id, EntryBytes into) {
        int at = find(id);
        if (at >= 0) {
            long block = slots[at + BLOCK];
            int size = (int) slots[at + NUMBER_AND_SIZE];
            int offset = into.extend(size);
            memory.blocks.region(block).read(BlockPool.offset(block), into.array(), offset, size);
        }
        return at >= 0;
    }

    /** Returns false if the value is not held. */
    boolean remove(PageId id) {
        int at = find(id);
        if (at >= 0) {
            removeAt(at);
        }
        return at >= 0;
    }

    private void removeAt(int at) {
        memory.blocks.free(slots[at + BLOCK]);
        slots[at + BLOCK] = 0;
        count--;
        while (first < end && slots[first + BLOCK] == 0) {
            first += SLOT;
        }
        while (first < end && slots[end - SLOT + BLOCK] == 0) {
            end -= SLOT;
        }
    }

    /** Hands the oldest value over. Returns false if none is left. */
    boolean writeFirst(PageSink sink) {
        if (first == end) {
            return false;
        }
        PageId id = new PageId(slots[first + HLC], writer, numberAt(first));
        boolean ignored = copy(id, memory.image.clear());
        sink.write(id, memory.image.array(), memory.image.size());
        removeAt(first);
        return true;
    }

    /** Gives all memory back. */
    void free() {
        while (first < end) {
            removeAt(first);
        }
        moveTo(new long[0]);
    }
}
