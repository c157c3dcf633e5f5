package io.ringtail.engine.tree;

/**
 * A sorted map of bytes to bytes with ranks: what lists, sorted sets and streams are made of. It is either a
 * {@link PagedTree}, whose changes become new pages, or the {@link ResidentCursor} of a tree that is changed in place.
 *
 * <p>It stands at one entry, which is valid until the next call that finds or changes one. Any call may have to read a
 * page, and may throw if it cannot. Confined to one thread.
 */
public abstract class Tree {
    public static final int KEY_SIZE_MAX = Run.KEY_SIZE_MAX;

    Tree() {}

    public abstract long count();

    /** Whether it is more than a header can hold. */
    public abstract boolean hasPages();

    /** One of the numbers that the type keeps beside the entries. */
    public abstract long summary(int which);

    /** A hash of the actor that changes the tree. Keys that contain it differ from what others add meanwhile. */
    public abstract int writer();

    /** The time of the change that is being made. */
    public abstract long hlc();

    // ---- finding

    /** Moves to the entry of a key; false if there is none. */
    public abstract boolean find(EntryBytes key);

    /** How many keys are less than the given one. */
    public abstract long rank(EntryBytes key);

    /** Moves to the entry of a rank in {@code [0, count())}. */
    public abstract Tree seek(long rank);

    // ---- the entry that it stands at

    public abstract byte[] keyArray();

    public abstract int keyOffset();

    public abstract int keySize();

    public abstract byte[] key();

    /** Each call reads a large value anew. */
    public abstract byte[] valueArray();

    public abstract int valueOffset();

    /** Known without reading a large value. */
    public abstract int valueSize();

    /** The value in an array that stays as it is. */
    public abstract byte[] value();

    /** Bytes that the entry takes, with its value. */
    public abstract long entrySize();

    /** The time of the change that wrote the entry. */
    public abstract long entryHlc();

    // ---- changing

    public abstract void summary(int which, long value);

    /** Adds a key that is not there. */
    public abstract void add(EntryBytes key, byte[] value, int offset, int size);

    public final void put(EntryBytes key, EntryBytes value) {
        if (find(key)) {
            replace(value.array(), 0, value.size());
        } else {
            add(key, value.array(), 0, value.size());
        }
    }

    /** Gives the current entry another value. */
    public abstract void replace(byte[] value, int offset, int size);

    /** Removes the current entry. */
    public abstract void remove();

    /** Removes a key; whether it was there. */
    public final boolean remove(EntryBytes key) {
        boolean isThere = find(key);
        if (isThere) {
            remove();
        }
        return isThere;
    }

    /** Removes a key that is there and whose value is in its entry. A {@link PagedTree} reads nothing for that. */
    public abstract void removeUnread(EntryBytes key);

    /** Empties a tree whose collection is deleted next, and all its pages with it. Reads and frees nothing. */
    public abstract void removeAll();

    /** Removes the entries of the ranks {@code [from, to)}. */
    public abstract void removeRanks(long from, long to);

    /**
     * Removes the members of the ranks {@code [from, to)}, at least one, from the tree of a sorted set. It cuts the half
     * that is sorted by score, and goes over all of the other half. So it pays only for many members.
     */
    public abstract void removeMembers(long from, long to);
}
