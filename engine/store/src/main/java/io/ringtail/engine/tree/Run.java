package io.ringtail.engine.tree;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Entries in the order of their keys, in the bytes in which they are stored: the contents of a leaf, or the changes
 * that an inner page holds for the pages beneath it.
 *
 * <pre>
 *   entry   flags (3 bits) · size of the key (19 bits) · size of the value (10 bits) · key · value · version
 *   version HLC (8) · writer (4)                 unless the entry is a removal
 * </pre>
 *
 * <p>Mutable while one thread builds it. The run of a {@link Page} is never changed.
 */
final class Run {
    /** The key is not there any more. */
    static final int REMOVES = 4;

    /** The pages beneath have the key. */
    static final int REPLACES = 2;

    /** The value is a record of its own. The entry has its number (4) and its size (4). */
    static final int EXTERNAL = 1;

    static final int KEY_SIZE_MAX = (1 << 19) - 1;
    static final Run EMPTY = new Run(0, 0);

    private static final int VALUE_BITS = 10;
    private static final int FLAGS_SHIFT = 29;
    private static final int FLAGS_SHIFT_IN_BYTE = 5;
    private static final int HEAD_SIZE = 4;
    private static final int VERSION_SIZE = 12;
    private static final int CACHE_LINE_BYTES = 64;

    byte[] bytes;
    int count;

    /** Where each entry begins, and where the last one ends. */
    private int[] starts;

    Run(int capacityBytes, int capacityCount) {
        bytes = new byte[capacityBytes];
        starts = new int[capacityCount + 1];
    }

    static int head(int flags, int keySize, int valueSize) {
        return flags << FLAGS_SHIFT | keySize << VALUE_BITS | valueSize;
    }

    /** Makes this a copy of stored entries. Throws {@link IllegalArgumentException} if they are malformed. */
    Run read(byte[] source, int offset, int size) {
        count = 0;
        makeRoom(size, 0);
        System.arraycopy(source, offset, bytes, 0, size);
        for (int at = 0; at < size; ) {
            PageFormat.check(size - at >= HEAD_SIZE, "an entry is cut off");
            makeRoom(0, 1);
            at += HEAD_SIZE + keySize(count) + valueSize(count) + (has(count, REMOVES) ? 0 : VERSION_SIZE);
            PageFormat.check(at <= size, "an entry is cut off");
            starts[++count] = at;
        }
        return this;
    }

    // ---- one entry

    boolean has(int index, int flag) {
        return (bytes[starts[index]] >> FLAGS_SHIFT_IN_BYTE & flag) != 0;
    }

    int keyOffset(int index) {
        return starts[index] + HEAD_SIZE;
    }

    int keySize(int index) {
        return EntryBytes.intAt(bytes, starts[index]) >>> VALUE_BITS & KEY_SIZE_MAX;
    }

    byte[] key(int index) {
        return Arrays.copyOfRange(bytes, keyOffset(index), valueOffset(index));
    }

    int valueOffset(int index) {
        return keyOffset(index) + keySize(index);
    }

    int valueSize(int index) {
        return EntryBytes.intAt(bytes, starts[index]) & ((1 << VALUE_BITS) - 1);
    }

    long hlc(int index) {
        return EntryBytes.longAt(bytes, starts[index + 1] - VERSION_SIZE);
    }

    int writer(int index) {
        return EntryBytes.intAt(bytes, starts[index + 1] - Integer.BYTES);
    }

    /** Where the value of an {@link #EXTERNAL} entry is. */
    PageId valueId(int index) {
        return new PageId(hlc(index), writer(index), EntryBytes.intAt(bytes, valueOffset(index)));
    }

    /** Compares the key of an entry with another key. */
    int compare(int index, byte[] key, int offset, int size) {
        int own = keyOffset(index);
        int ownSize = keySize(index);
        if (ownSize >= Long.BYTES && size >= Long.BYTES) {
            int order = Long.compareUnsigned(EntryBytes.longAt(bytes, own), EntryBytes.longAt(key, offset));
            if (order != 0) {
                return order;
            }
        }
        return Arrays.compareUnsigned(bytes, own, own + ownSize, key, offset, offset + size);
    }

    // ---- several entries

    int size() {
        return starts[count];
    }

    /** Bytes of the entries {@code [from, to)}. */
    int size(int from, int to) {
        return starts[to] - starts[from];
    }

    /** How many keys the entries {@code [from, to)} add to what lies beneath; negative if they remove more. */
    int added(int from, int to) {
        int added = to - from;
        for (int i = from; i < to; i++) {
            added -= Integer.bitCount(bytes[starts[i]] >> FLAGS_SHIFT_IN_BYTE & (REMOVES | REPLACES));
        }
        return added;
    }

    /** Brings all entries closer to the processor, if the caller keeps the result. A search misses one by one. */
    int prefetch() {
        int sum = 0;
        for (int at = 0; at < size(); at += CACHE_LINE_BYTES) {
            sum += bytes[at];
        }
        return sum;
    }

    boolean hasLargeValues() {
        for (int i = 0; i < count; i++) {
            if (has(i, EXTERNAL)) {
                return true;
            }
        }
        return false;
    }

    /** The index of a key, from {@code from} on; {@code ~index} of its place if it is not there. */
    int search(int from, byte[] key, int offset, int size) {
        int low = from;
        int high = count - 1;
        while (low <= high) {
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

    /** The index of the first entry from {@code from} on whose key is not less than the given one. */
    int ceiling(int from, byte[] key, int size) {
        // The changes of a queue are all on one side of most keys.
        if (from == count || compare(from, key, 0, size) >= 0) {
            return from;
        }
        if (compare(count - 1, key, 0, size) < 0) {
            return count;
        }
        int index = search(from, key, 0, size);
        return index < 0 ? ~index : index;
    }

    Run slice(int from, int to) {
        return from == to ? EMPTY : new Run(size(from, to), to - from).append(this, from, to);
    }

    Run without(int from, int to) {
        return new Run(size() - size(from, to), count - to + from).append(this, 0, from).append(this, to, count);
    }

    /** Returns this run itself if no index is set. */
    Run without(BitSet indexes) {
        if (indexes.isEmpty()) {
            return this;
        }
        int leftBytes = size();
        for (int from = indexes.nextSetBit(0); from >= 0; from = indexes.nextSetBit(indexes.nextClearBit(from))) {
            leftBytes -= size(from, indexes.nextClearBit(from));
        }
        Run made = new Run(leftBytes, count - indexes.cardinality());
        int next = 0;
        for (int from = indexes.nextSetBit(0); from >= 0; from = indexes.nextSetBit(next)) {
            made.append(this, next, from);
            next = indexes.nextClearBit(from);
        }
        return made.append(this, next, count);
    }

    /** These entries with the changes {@code upper[from, to)} laid over them. A leaf keeps no removals. */
    Run under(Run upper, int from, int to, boolean isLeaf) {
        if (from == to) {
            return this;
        }
        Run made = new Run(size() + upper.size(from, to), count + to - from);
        int next = 0;
        int change = from;
        while (change < to) {
            int found = searchNear(next, upper, change);
            int place = found < 0 ? ~found : found;
            made.append(this, next, place);
            next = found < 0 ? place : place + 1;
            if (found < 0 && !isLeaf) {
                // The changes of a queue lie side by side, and are copied at once.
                int end = next == count ? to : Math.min(to, upper.placeOf(change + 1, this, next));
                made.append(upper, change, end);
                change = end;
                continue;
            }
            if (!isLeaf || !upper.has(change, REMOVES)) {
                made.append(upper, change, change + 1).replaces(made.count - 1, found >= 0 && has(found, REPLACES));
            }
            change++;
        }
        return made.append(this, next, count);
    }

    private int placeOf(int from, Run other, int index) {
        int found = searchNear(from, other, index);
        return found < 0 ? ~found : found;
    }

    /** {@link #search} for the key of another run's entry, which is probably at {@code from}. */
    private int searchNear(int from, Run other, int index) {
        int offset = other.keyOffset(index);
        int size = other.keySize(index);
        int order = from == count ? 1 : compare(from, other.bytes, offset, size);
        return order < 0 ? search(from + 1, other.bytes, offset, size) : order == 0 ? from : ~from;
    }

    // ---- changing

    Run append(Run other, int from, int to) {
        if (from < to) {
            makeRoom(other.size(from, to), to - from);
            int shift = size() - other.starts[from];
            System.arraycopy(other.bytes, other.starts[from], bytes, size(), other.size(from, to));
            for (int i = from + 1; i <= to; i++) {
                starts[++count] = other.starts[i] + shift;
            }
        }
        return this;
    }

    /** Lays one encoded entry over these, in place. */
    void put(byte[] entry, int size, boolean isLeaf, UndoLog undo) {
        int head = EntryBytes.intAt(entry, 0);
        int found = searchEnds(entry, HEAD_SIZE, head >>> VALUE_BITS & KEY_SIZE_MAX);
        int index = found < 0 ? ~found : found;
        int behind = found < 0 ? index : index + 1;
        boolean leavesNothing = isLeaf && (head >>> FLAGS_SHIFT & REMOVES) != 0;
        boolean replaces = found < 0 ? (head >>> FLAGS_SHIFT & REPLACES) != 0 : has(found, REPLACES);
        // Growing may fail for want of memory, and then the log must not have the step.
        makeRoom(size, 1);
        undo.addEntries(this, index, behind, leavesNothing ? 0 : 1);
        replace(index, behind, entry, 0, leavesNothing ? 0 : size);
        if (!leavesNothing) {
            replaces(index, replaces);
        }
    }

    /** Puts one encoded entry in place of the entries {@code [from, to)}, or none if {@code size} is 0. */
    void replace(int from, int to, byte[] entry, int offset, int size) {
        move(to, from + Integer.signum(size) - to, size - size(from, to));
        System.arraycopy(entry, offset, bytes, starts[from], size);
    }

    /** {@link #search} that looks at both ends first, where queues change. */
    int searchEnds(byte[] key, int offset, int size) {
        if (count == 0 || compare(count - 1, key, offset, size) < 0) {
            return ~count;
        }
        return compare(0, key, offset, size) > 0 ? ~0 : search(0, key, offset, size);
    }

    /** Moves the entries from {@code first} on by so many places and bytes. */
    private void move(int first, int places, int shiftBytes) {
        makeRoom(shiftBytes, places);
        if (first == count) {
            starts[first + places] = starts[first];
        } else {
            System.arraycopy(bytes, starts[first], bytes, starts[first] + shiftBytes, size(first, count));
            System.arraycopy(starts, first, starts, first + places, count + 1 - first);
        }
        count += places;
        for (int i = first + places; i <= count; i++) {
            starts[i] += shiftBytes;
        }
    }

    /** Gives up the room that it does not use. */
    void trim() {
        bytes = Arrays.copyOf(bytes, size());
        starts = Arrays.copyOf(starts, count + 1);
    }

    void replaces(int index, boolean replaces) {
        int bit = REPLACES << FLAGS_SHIFT_IN_BYTE;
        bytes[starts[index]] = (byte) ((bytes[starts[index]] & ~bit) | (replaces ? bit : 0));
    }

    private void makeRoom(int moreBytes, int moreEntries) {
        if (size() + moreBytes > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size() + moreBytes, 2 * bytes.length));
        }
        if (count + moreEntries >= starts.length) {
            starts = Arrays.copyOf(starts, Math.max(count + moreEntries + 1, 2 * starts.length));
        }
    }
}
