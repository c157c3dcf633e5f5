package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/**
 * The last header of each key that a reader of the log has met since the last restart entry: a hash table with linear
 * probing. Its cells are outside the heap, because they may add up to the size of a memtable.
 *
 * <pre>
 *   cell = token (8) · size of the key (4) · capacity (4) · size of the header (4) · key · header
 * </pre>
 *
 * Confined to the thread that made it. {@link #clear} frees the memory.
 *
 * <p>A replay cannot take its bases from the store, which may hold a later header, a merged one, or none.
 */
final class Bases {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int INITIAL_SLOTS = 256;
    private static final int KEY_SIZE = 8;
    private static final int CAPACITY = 12;
    private static final int SIZE = 16;
    private static final int KEY = 20;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED;

    private final List<Arena> arenas = new ArrayList<>();
    private final List<MemorySegment> chunks = new ArrayList<>();
    /** The number of a cell's chunk, from 1, and its offset there; 0 in a free slot. */
    private long[] slots = new long[INITIAL_SLOTS];

    private int count;
    private int usedOfChunk;

    /** Copies a key's header to the start of an array. Returns its size, or 0 if there is none. */
    int get(Key key, byte[] into) {
        long cell = slots[slotOf(key)];
        if (cell == 0) {
            return 0;
        }
        int size = chunk(cell).get(INT, offset(cell) + SIZE);
        MemorySegment.copy(chunk(cell), ValueLayout.JAVA_BYTE, offset(cell) + KEY + key.size(), into, 0, size);
        return size;
    }

    void put(Key key, byte[] source, int from, int size) {
        int slot = slotOf(key);
        long cell = slots[slot];
        if (cell == 0) {
            count++;
            cell = newCell(key, size);
        } else if (chunk(cell).get(INT, offset(cell) + CAPACITY) < size) {
            cell = newCell(key, size + size / 2);
        }
        slots[slot] = cell;
        chunk(cell).set(INT, offset(cell) + SIZE, size);
        MemorySegment.copy(source, from, chunk(cell), ValueLayout.JAVA_BYTE, offset(cell) + KEY + key.size(), size);
        if (count > slots.length / 4 * 3) {
            grow();
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // closed by clear
    private long newCell(Key key, int capacity) {
        int size = KEY + key.size() + capacity;
        if (chunks.isEmpty() || size > CHUNK_BYTES - usedOfChunk) {
            arenas.add(Arena.ofConfined());
            chunks.add(arenas.getLast().allocate(Math.max(size, CHUNK_BYTES)));
            usedOfChunk = 0;
        }
        MemorySegment chunk = chunks.getLast();
        long at = usedOfChunk;
        usedOfChunk += size;
        chunk.set(LONG, at, key.token());
        chunk.set(INT, at + KEY_SIZE, key.size());
        chunk.set(INT, at + CAPACITY, capacity);
        MemorySegment.copy(key.bytes(), 0, chunk, ValueLayout.JAVA_BYTE, at + KEY, key.size());
        return (long) chunks.size() << Integer.SIZE | at;
    }

    /** The slot that has the key, or the free slot where it belongs. */
    private int slotOf(Key key) {
        int slot = (int) key.token() & (slots.length - 1);
        while (slots[slot] != 0 && !isOf(slots[slot], key)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private boolean isOf(long cell, Key key) {
        MemorySegment chunk = chunk(cell);
        if (chunk.get(LONG, offset(cell)) != key.token()) {
            return false;
        }
        long from = offset(cell) + KEY;
        long to = from + chunk.get(INT, offset(cell) + KEY_SIZE);
        return MemorySegment.mismatch(chunk, from, to, MemorySegment.ofArray(key.bytes()), 0, key.size()) < 0;
    }

    private void grow() {
        long[] before = slots;
        slots = new long[2 * before.length];
        for (long cell : before) {
            if (cell != 0) {
                int slot = (int) chunk(cell).get(LONG, offset(cell)) & (slots.length - 1);
                while (slots[slot] != 0) {
                    slot = (slot + 1) & (slots.length - 1);
                }
                slots[slot] = cell;
            }
        }
    }

    private MemorySegment chunk(long cell) {
        return chunks.get((int) (cell >>> Integer.SIZE) - 1);
    }

    private static long offset(long cell) {
        return (int) cell;
    }

    void clear() {
        arenas.forEach(Arena::close);
        arenas.clear();
        chunks.clear();
        slots = new long[INITIAL_SLOTS];
        count = 0;
    }
}
