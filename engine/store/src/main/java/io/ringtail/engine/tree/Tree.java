package io.ringtail.engine.tree;

import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * A sorted map of bytes to bytes with ranks: what lists, sorted sets and streams are made of. It is either a
 * {@link PagedTree}, whose changes become new pages, or the {@link ResidentCursor} of a tree that is changed in place.
 *
 * <p>It stands at one entry, which is valid until the next call that finds or changes one. Any call may have to read a
 * page, and may throw if it cannot. Confined to one thread.
 */
public abstract class Tree {
    public static final int KEY_SIZE_MAX = Run.KEY_SIZE_MAX;

    private static final int UNREAD = -1;

    // The entry that it stands at, in the layout of Entries. It is read when somebody first asks for it.
    private byte[] entry = {};
    private int entryOffset = UNREAD;
    private int head;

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

    /**
     * The sum of the hashes of the entries {@code [from, to)}, if the tree can tell it with little work. It moves to
     * any entry.
     *
     * @param hash of the current entry. Sums are cached, so all callers must give an entry the same hash
     */
    public OptionalLong cachedDigest(long from, long to, ToLongFunction<Tree> hash) {
        return OptionalLong.empty();
    }

    // ---- the entry that it stands at

    /** Has to call {@link #show} with the entry. */
    abstract void readEntry();

    final void show(byte[] array, int offset) {
        entry = array;
        entryOffset = offset;
        head = Entries.head(array, offset);
    }

    /** The tree stands at another entry, or has changed. */
    final void forgetEntry() {
        entryOffset = UNREAD;
    }

    /** Also lets go of the entry's array, which may hold a whole chain. */
    final void releaseEntry() {
        entry = new byte[0];
        forgetEntry();
    }

    private void maybeReadEntry() {
        if (entryOffset == UNREAD) {
            readEntry();
        }
    }

    final byte[] entry() {
        maybeReadEntry();
        return entry;
    }

    final int entryOffset() {
        maybeReadEntry();
        return entryOffset;
    }

    /** Returns an array that begins with the value of an external entry. */
    abstract byte[] readLargeValue();

    private int head() {
        maybeReadEntry();
        return head;
    }

    public final byte[] keyArray() {
        return entry();
    }

    public final int keyOffset() {
        return entryOffset() + Entries.HEAD_SIZE;
    }

    public final int keySize() {
        return Entries.keySize(head());
    }

    public final byte[] key() {
        return Arrays.copyOfRange(entry(), keyOffset(), keyOffset() + keySize());
    }

    /** Each call reads a large value anew. */
    public final byte[] valueArray() {
        return Entries.isExternal(head()) ? readLargeValue() : entry;
    }

    public final int valueOffset() {
        return Entries.isExternal(head()) ? 0 : entryOffset + Entries.HEAD_SIZE + Entries.keySize(head);
    }

    /** Known without reading a large value. */
    public final int valueSize() {
        return Entries.isExternal(head()) ? Entries.valueSize(entry, entryOffset) : Entries.inlineSize(head);
    }

    /** The value in an array that stays as it is. */
    public abstract byte[] value();

    /** Bytes that the entry takes, with its value. */
    public final long entrySize() {
        return (long) Entries.size(head()) + (Entries.isExternal(head()) ? valueSize() : 0);
    }

    /** The time of the change that wrote the entry. */
    public final long entryHlc() {
        return Entries.hlc(entry(), entryOffset());
    }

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
