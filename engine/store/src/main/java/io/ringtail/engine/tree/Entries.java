package io.ringtail.engine.tree;

/**
 * Reads one entry of a {@link Run} or a {@link Leaf}. Pure.
 */
final class Entries {
    static final int HEAD_SIZE = 4;
    static final int VERSION_SIZE = 12;

    private static final int VALUE_BITS = 10;
    private static final int EXTERNAL = Run.head(Run.EXTERNAL, 0, 0);

    private Entries() {}

    static int keySize(int head) {
        return head >>> VALUE_BITS & Run.KEY_SIZE_MAX;
    }

    /** Of the bytes in the entry, which for an external value are its number and its size. */
    static int inlineSize(int head) {
        return head & ((1 << VALUE_BITS) - 1);
    }

    static boolean isExternal(int head) {
        return (head & EXTERNAL) != 0;
    }

    static boolean isRemoval(int head) {
        return (head & Run.head(Run.REMOVES, 0, 0)) != 0;
    }

    /** That is all of a removal. */
    static int unversionedSize(int head) {
        return HEAD_SIZE + keySize(head) + inlineSize(head);
    }

    /** Of an entry that is no removal. */
    static int size(int head) {
        return unversionedSize(head) + VERSION_SIZE;
    }

    static int head(byte[] entry, int offset) {
        return EntryBytes.intAt(entry, offset);
    }

    static int valueOffset(byte[] entry, int offset) {
        return offset + HEAD_SIZE + keySize(head(entry, offset));
    }

    static int valueSize(byte[] entry, int offset) {
        int head = head(entry, offset);
        return isExternal(head)
                ? EntryBytes.intAt(entry, valueOffset(entry, offset) + Integer.BYTES)
                : inlineSize(head);
    }

    static long hlc(byte[] entry, int offset) {
        return EntryBytes.longAt(entry, offset + size(head(entry, offset)) - VERSION_SIZE);
    }

    /** Of an external value. */
    static PageId valueId(byte[] entry, int offset) {
        int writer = EntryBytes.intAt(entry, offset + size(head(entry, offset)) - Integer.BYTES);
        return new PageId(hlc(entry, offset), writer, EntryBytes.intAt(entry, valueOffset(entry, offset)));
    }

    static void checkKeySize(int size) {
        if (size > Run.KEY_SIZE_MAX) {
            throw new IllegalArgumentException("key of " + size + " bytes, limit " + Run.KEY_SIZE_MAX);
        }
    }
}
