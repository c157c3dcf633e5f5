package io.ringtail.engine.tree;

/**
 * Names a page, or a value that lies outside of its page. What an id names never changes.
 *
 * <p>Each removed page gets a tombstone of its own, because compaction cannot tell which pages a root reaches.
 *
 * @param hlc and {@code writer} are the version of the change that wrote it
 * @param number tells apart what one change has written. Its sign bit is {@link #PLAIN_LEAF}
 */
public record PageId(long hlc, int writer, int number) {
    public static final int SIZE = 16;

    /**
     * Marks a leaf without large values, which can be freed unread. The mark is in the id because older versions copy
     * ids as they are, and never set this bit.
     */
    static final int PLAIN_LEAF = Integer.MIN_VALUE;

    /** A number without its mark. These ascend in the order in which a change writes. */
    public static int serial(int number) {
        return number & ~PLAIN_LEAF;
    }

    boolean isPlainLeaf() {
        return (number & PLAIN_LEAF) != 0;
    }

    public byte[] bytes() {
        return new EntryBytes(SIZE).addLong(hlc).addInt(writer).addInt(number).array();
    }
}
