package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

/**
 * The bytes of a small collection's header, whose {@linkplain ElementsFormat elements} have not been decoded:
 * values and addends, which may expire. Commands read and change these bytes.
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

    /** See {@link ElementsFormat}. */
    boolean isPlain;

    /** Whether some element expires. */
    boolean hasEnds;

    /** When the first element expires, if any does. */
    private long firstEndMillis;

    /** When the last element expires; 0 unless all do. */
    long lastEndMillis;

    private @Nullable PackedCursor surveyor;

    /** Where a command has found an element last, and the version of the element before; 0 for nowhere. */
    private int foundOffset;

    private int foundBehindVersionOffset;

    /**
     * Takes the sound bytes of a header. Returns false, and is not in use, if they have notes or other types, or if
     * concurrent writers have given two names one place.
     */
    boolean read(byte[] source, int sourceSize, int atType, int atCount) {
        int countAndPlain = PackedCursor.varint(source, atCount);
        move(source, sourceSize, atType, atCount);
        count = countAndPlain >>> 1;
        isPlain = true;
        hasEnds = false;
        lastEndMillis = 0;
        if ((countAndPlain & ElementsFormat.PLAIN) == 0 && !survey()) {
            clear();
        }
        return count > 0;
    }

    /** Looks at the flags of each element. Returns whether all can stay packed. */
    private boolean survey() {
        PackedCursor each = surveyor == null ? new PackedCursor() : surveyor;
        surveyor = each;
        boolean allEnd = true;
        firstEndMillis = Long.MAX_VALUE;
        boolean isMixed = false;
        for (begin(each); each.hasPackableNext(); ) {
            int nameBefore = each.nameOffset;
            int sizeBefore = each.nameSize;
            boolean sharesPlace = each.next() && each.gap() == ElementsFormat.SAME_PLACE;
            isMixed |= sharesPlace && !each.isNamed(bytes, nameBefore, sizeBefore);
            long end = each.endMillis();
            hasEnds |= end != 0;
            allEnd &= end != 0;
            firstEndMillis = end == 0 ? firstEndMillis : Math.min(firstEndMillis, end);
            lastEndMillis = allEnd ? Math.max(lastEndMillis, end) : 0;
            isPlain = isPlain && end == 0 && !each.isAddend() && !sharesPlace;
        }
        each.bytes = EMPTY;
        return each.endOffset == size && !isMixed;
    }

    /** The same elements stand elsewhere now. */
    void move(byte[] source, int sourceSize, int atType, int atCount) {
        foundOffset = 0;
        bytes = source;
        size = sourceSize;
        typeOffset = atType;
        countOffset = atCount;
    }

    boolean hasEnded(long nowMillis) {
        return hasEnds && firstEndMillis <= nowMillis;
    }

    void copy(PackedHeader other) {
        move(other.bytes, other.size, other.typeOffset, other.countOffset);
        count = other.count;
        isPlain = other.isPlain;
        hasEnds = other.hasEnds;
        firstEndMillis = other.firstEndMillis;
        lastEndMillis = other.lastEndMillis;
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

    /** {@link PackedCursor#find}, which looks first where an element was found last. */
    boolean findAgain(PackedCursor cursor, byte[] name, int from, int nameSize) {
        if (foundOffset != 0) {
            cursor.moveTo(foundOffset, foundBehindVersionOffset);
        }
        return (foundOffset != 0 && cursor.isNamed(name, from, nameSize)) || cursor.find(name, from, nameSize);
    }
}
