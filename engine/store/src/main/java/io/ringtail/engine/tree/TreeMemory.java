package io.ringtail.engine.tree;

import io.ringtail.engine.io.BlockPool;

/**
 * What all {@link ResidentTree}s of a store share: their blocks, their shape, and room to rearrange a leaf in. Guarded
 * by the lock that guards the trees.
 */
public final class TreeMemory implements AutoCloseable {
    /**
     * @param leafBytes of a leaf's block, unless one or two entries need more
     * @param fanout children of an inner node, at most
     * @param valueBytes of a value that stays in its entry
     * @param stored what a header may hold of a tree
     */
    public record Shape(int leafBytes, int fanout, int valueBytes, TreeShape stored) {
        public static final Shape USUAL = new Shape(4096, 64, 1023, TreeShape.USUAL);

        /** A few dozen entries make a tree of several levels. */
        public static final Shape TINY = new Shape(256, 4, 24, TreeShape.TINY);
    }

    public final BlockPool blocks = new BlockPool();
    final Shape shape;

    /** The copy of a block, the entries that are taken out of it, and their offsets in the next block. */
    final EntryBytes image = new EntryBytes();

    final EntryBytes entries = new EntryBytes();
    final EntryBytes slots = new EntryBytes();

    /** About what the nodes take of the heap. */
    long heapBytes;

    public TreeMemory(Shape shape) {
        this.shape = shape;
    }

    public long usedBytes() {
        return blocks.usedBytes() + heapBytes;
    }

    @Override
    public void close() {
        blocks.close();
    }
}
