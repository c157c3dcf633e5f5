package io.ringtail.engine.tree;

import java.util.Arrays;

/**
 * An inner node of a {@link ResidentTree}, on the heap. For each child it has the least key of its range and the
 * number of keys beneath it. The least key of the first child is that of the node itself, and is never compared.
 */
final class Inner extends Node {
    /** About what a child takes of the heap, with its object, its stub and its least key. */
    private static final int CHILD_BYTES = 240;

    int childCount;
    Node[] children;
    byte[][] lows;
    long[] counts;

    /** The first eight bytes of each least key. Most searches need no more. */
    private long[] prefixes;

    private final int height;

    /** The result of the last {@link #childOf}. */
    private int lastFound;

    Inner(int height, int capacity) {
        this.height = height;
        children = new Node[capacity];
        lows = new byte[capacity][];
        counts = new long[capacity];
        prefixes = new long[capacity];
    }

    @Override
    int height() {
        return height;
    }

    static long prefixOf(byte[] key, int offset, int size) {
        if (size >= Long.BYTES) {
            return EntryBytes.longAt(key, offset);
        }
        long prefix = 0;
        for (int i = 0; i < size; i++) {
            prefix |= (key[offset + i] & 0xFFL) << (Long.SIZE - Byte.SIZE * (i + 1));
        }
        return prefix;
    }

    /** The index of the child whose range has a key. */
    int childOf(long prefix, byte[] key, int offset, int size) {
        int low = 0;
        int high = childCount - 1;
        // Lists and streams grow at their ends, so an end that was found last is tried first.
        int middle = lastFound == 0 ? 1 : lastFound >= high ? high : (high + 1) >>> 1;
        while (low < high) {
            int order = Long.compareUnsigned(prefixes[middle], prefix);
            if (order == 0) {
                order = Arrays.compareUnsigned(lows[middle], 0, lows[middle].length, key, offset, offset + size);
            }
            if (order <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
            middle = (low + high + 1) >>> 1;
        }
        lastFound = low;
        return low;
    }

    /** See {@link ResidentTree#touch(int)}. Another thread may be changing this node, or may just have made it. */
    long touch(int step) {
        Node[] nodes = children;
        long[] sizes = counts;
        long[] firstBytes = prefixes;
        if (step == 0 || nodes == null || sizes == null || firstBytes == null) {
            return childCount;
        }
        if (step == 1) {
            return nodes.length + sizes.length + firstBytes.length;
        }
        Node first = nodes[0];
        Node last = nodes[Math.clamp(childCount - 1, 0, nodes.length - 1)];
        return (first == null ? 0 : first.indexHint) + (last == null ? 0 : last.indexHint);
    }

    int indexOf(Node child) {
        int index = child.indexHint;
        if (index >= childCount || children[index] != child) {
            index = 0;
            while (children[index] != child) {
                index++;
            }
            child.indexHint = index;
        }
        return index;
    }

    long countBefore(int index) {
        long count = 0;
        for (int i = 0; i < index; i++) {
            count += counts[i];
        }
        return count;
    }

    int lowBytes() {
        int bytes = 0;
        for (int i = 0; i < childCount; i++) {
            bytes += lows[i].length;
        }
        return bytes;
    }

    long heapBytes() {
        return (long) CHILD_BYTES * childCount + lowBytes();
    }

    /** Puts a node with the same range and count in the place of a child. */
    void set(int index, Node child) {
        children[index] = child;
        child.parent = this;
        child.indexHint = index;
    }

    void setLow(int index, byte[] low, TreeMemory memory) {
        memory.heapBytes += low.length - lows[index].length;
        lows[index] = low;
        prefixes[index] = prefixOf(low, 0, low.length);
    }

    void insert(int index, byte[] low, long count, Node child, TreeMemory memory) {
        if (childCount == children.length) {
            int capacity = childCount + childCount / 2 + 1;
            children = Arrays.copyOf(children, capacity);
            lows = Arrays.copyOf(lows, capacity);
            counts = Arrays.copyOf(counts, capacity);
            prefixes = Arrays.copyOf(prefixes, capacity);
        }
        shift(index, 1);
        set(index, child);
        counts[index] = count;
        lows[index] = Child.LEAST_KEY;
        setLow(index, low, memory);
        memory.heapBytes += CHILD_BYTES;
    }

    @SuppressWarnings("NullAway") // the places behind the last child are never read
    void remove(int index, TreeMemory memory) {
        memory.heapBytes -= CHILD_BYTES + lows[index].length;
        children[index].parent = null;
        shift(index + 1, -1);
        children[childCount] = null;
        lows[childCount] = null;
    }

    private void shift(int from, int places) {
        int moved = childCount - from;
        System.arraycopy(children, from, children, from + places, moved);
        System.arraycopy(lows, from, lows, from + places, moved);
        System.arraycopy(counts, from, counts, from + places, moved);
        System.arraycopy(prefixes, from, prefixes, from + places, moved);
        childCount += places;
    }

    /** Moves the upper half of the children into a new node. */
    Inner split(TreeMemory memory) {
        Inner upper = new Inner(height, children.length);
        for (int first = childCount / 2; childCount > first; ) {
            int last = childCount - 1;
            Node child = children[last];
            byte[] low = lows[last];
            long count = counts[last];
            remove(last, memory);
            upper.insert(0, low, count, child, memory);
        }
        return upper;
    }
}
