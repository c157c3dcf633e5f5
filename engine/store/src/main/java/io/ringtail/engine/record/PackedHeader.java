package io.ringtail.engine.record;

/**
 * The bytes of a header whose {@linkplain ElementsFormat plain elements} have not been decoded. Most commands on a
 * small collection look at one element or replace one, and work on these bytes.
 *
 * <p>Part of a {@link Causal}, which has decoded everything before the elements. Invariant: while there are packed
 * elements, the bytes are the encoding of that state. So the state {@linkplain Causal#elements unpacks} before any
 * change but that of an {@link ElementSplicer}. The array may belong to others, and is never written to. Confined to
 * one thread at a time.
 */
final class PackedHeader {
    private static final byte[] EMPTY = {};

    /** The record is {@code bytes[0, size)}. */
    byte[] bytes = EMPTY;

    int size;
    /** Where the collection's type is. The vector of members follows it. */
    int typeOffset;
    /** Where the number of elements is. The elements follow it. */
    int countOffset;
    /** How many elements are packed; 0 when this is not in use. */
    int count;

    /** Where a command has found an element last, and the version of the element before; 0 for nowhere. */
    private int foundOffset;

    private int foundBehindVersionOffset;

    void set(byte[] bytes, int size, int typeOffset, int countOffset, int count) {
        this.foundOffset = 0;
        this.bytes = bytes;
        this.size = size;
        this.typeOffset = typeOffset;
        this.countOffset = countOffset;
        this.count = count;
    }

    void copy(PackedHeader other) {
        set(other.bytes, other.size, other.typeOffset, other.countOffset, other.count);
        foundOffset = other.foundOffset;
        foundBehindVersionOffset = other.foundBehindVersionOffset;
    }

    void clear() {
        bytes = EMPTY;
        count = 0;
    }

    /** Where the first element is. */
    int firstOffset() {
        return countOffset + ElementsFormat.countSize(count);
    }

    /** Puts a cursor before the first element. */
    void begin(PackedCursor cursor) {
        cursor.begin(bytes, firstOffset(), size);
    }

    /** Notes where a cursor stands: a command that finds an element often goes on to replace it. */
    void found(PackedCursor cursor) {
        foundOffset = cursor.offset;
        foundBehindVersionOffset = cursor.previousVersionOffset;
    }

    /** {@link PackedCursor#find} of a name that is not repeated. Looks first where an element was found last. */
    boolean findAgain(PackedCursor cursor, byte[] name, int from, int nameSize) {
        return (foundOffset != 0 && cursor.isAt(foundOffset, foundBehindVersionOffset, name, from, nameSize))
                || cursor.find(name, from, nameSize);
    }
}
