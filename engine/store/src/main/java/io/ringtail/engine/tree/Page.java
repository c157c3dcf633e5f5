package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A node of a {@link Tree}. A leaf has entries. An inner page has children, and changes that wait to be passed down
 * to them. Immutable, except that the tree changes the run of its own root.
 */
public final class Page {
    static final Page EMPTY = leaf(Run.EMPTY);

    /** About what the objects of a page, or of a child, take. */
    private static final int OBJECT_BYTES = 100;

    /** 0 for a leaf. */
    final int height;

    final Run run;
    final Child[] children;

    Page(int height, Run run, Child[] children) {
        this.height = height;
        this.run = run;
        this.children = children;
    }

    Page(int height, Run run, List<Child> children) {
        this(height, run, children.toArray(new Child[0]));
    }

    static Page leaf(Run run) {
        return new Page(0, run, new Child[0]);
    }

    /** Reads a stored page. Throws {@link IllegalArgumentException} if the bytes are none. */
    public static Page decode(byte[] array, int offset, int size) {
        return PageFormat.readPage(ByteBuffer.wrap(array, offset, size), new Run(0, size / 24));
    }

    /** About what it takes of the heap. */
    public int heapBytes() {
        return run.bytes.length + Integer.BYTES * run.count + OBJECT_BYTES * (2 + children.length) + boundBytes();
    }

    /** Bytes of the keys between its children. */
    int boundBytes() {
        int bytes = 0;
        for (Child child : children) {
            bytes += child.low().length;
        }
        return bytes;
    }

    public int height() {
        return height;
    }

    boolean isLeaf() {
        return height == 0;
    }

    long count() {
        return isLeaf() ? run.count : run.added(0, run.count) + countBefore(children.length);
    }

    long countBefore(int child) {
        long count = 0;
        for (int i = 0; i < child; i++) {
            count += children[i].count();
        }
        return count;
    }

    /** Where the changes for a child end in a run of changes for this page. They begin at {@code from}. */
    int endOfChanges(Run changes, int child, int from) {
        if (child + 1 == children.length) {
            return changes.count;
        }
        byte[] high = children[child + 1].low();
        return changes.ceiling(from, high, high.length);
    }

    /** The index of the child whose range has a key. */
    int childOf(byte[] key, int size) {
        int low = 0;
        int high = children.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            byte[] bound = children[middle].low();
            if (Arrays.compareUnsigned(bound, 0, bound.length, key, 0, size) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
