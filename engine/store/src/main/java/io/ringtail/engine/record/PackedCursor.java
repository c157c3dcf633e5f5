package io.ringtail.engine.record;

import static io.ringtail.engine.record.ElementsFormat.ADDEND;
import static io.ringtail.engine.record.ElementsFormat.EMPTY;
import static io.ringtail.engine.record.ElementsFormat.ENDS;
import static io.ringtail.engine.record.ElementsFormat.NEXT;
import static io.ringtail.engine.record.ElementsFormat.PACKABLE;
import static io.ringtail.engine.record.ElementsFormat.SAME_EVENT;
import static io.ringtail.engine.record.ElementsFormat.SAME_PLACE;
import static io.ringtail.engine.record.Numbers.LONG;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Walks over the bytes of {@linkplain PackedHeader packed elements} and tells where the parts of each element are.
 * The bytes have been checked before. Reused; confined to one thread at a time.
 */
final class PackedCursor {
    /** In place of the offset of a version: there is no such element. */
    static final int NONE = -1;

    private static final byte[] NO_BYTES = {};
    private static final long TOP_BITS = 0x8080808080808080L;
    private static final VarHandle LITTLE_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    byte[] bytes = NO_BYTES;
    private int firstOffset;
    private int limit;

    /** Where the element begins, with its flags. */
    int offset;
    /** Where the element ends, exclusive. */
    int endOffset;
    /** Where the element's version is: in this element or in an earlier one. */
    int versionOffset;
    /** The same of the element before. */
    int previousVersionOffset;

    int flags;

    /** Where the gap is, if there is one. */
    private int gapOffset;

    /** Where the bytes begin that do not depend on the element before. */
    int contentOffset;

    int nameOffset;
    int nameSize;
    int valueSize;

    /** Begins before the elements in {@code source[from, to)}. */
    void begin(byte[] source, int from, int to) {
        bytes = source;
        firstOffset = from;
        limit = to;
        rewind();
    }

    void rewind() {
        endOffset = firstOffset;
        versionOffset = NONE;
    }

    /** Moves on to the next element. False at the end. */
    boolean next() {
        int at = endOffset;
        if (at == limit) {
            return false;
        }
        byte[] array = bytes;
        offset = at;
        flags = array[at++];
        previousVersionOffset = versionOffset;
        if ((flags & SAME_EVENT) == 0) {
            versionOffset = at;
            at = behindVersion(array, at);
        }
        gapOffset = at;
        contentOffset = (flags & NEXT) == 0 ? behindVarint(array, at) : at;
        at = contentOffset + ((flags & ENDS) == 0 ? 0 : Long.BYTES);
        nameSize = varint(array, at);
        nameOffset = behindVarint(array, at);
        at = nameOffset + nameSize;
        if ((flags & (EMPTY | ADDEND)) == 0) {
            valueSize = varint(array, at);
            at = behindVarint(array, at) + valueSize;
        } else {
            valueSize = 0;
            at += isAddend() ? Long.BYTES : 0;
        }
        endOffset = at;
        return true;
    }

    /** Whether there is a next element that this cursor can read. */
    boolean hasPackableNext() {
        return endOffset < limit && (bytes[endOffset] & ~PACKABLE) == 0;
    }

    /** Moves on if the next element has the place of this one. It then has the same name, and a later version. */
    boolean nextNamesake() {
        if (endOffset == limit || (bytes[endOffset] & NEXT) != 0) {
            return false;
        }
        int at = (bytes[endOffset] & SAME_EVENT) == 0 ? behindVersion(bytes, endOffset + 1) : endOffset + 1;
        return varlong(bytes, at) == SAME_PLACE && next();
    }

    void moveTo(int elementOffset, int versionBeforeOffset) {
        endOffset = elementOffset;
        versionOffset = versionBeforeOffset;
        boolean ignored = next();
    }

    /** Moves to the first element of a name. If there is none, {@link #versionOffset} is that of the last one. */
    boolean find(byte[] name, int from, int size) {
        rewind();
        return findNext(name, from, size);
    }

    boolean isNamed(byte[] name, int from, int size) {
        return Arrays.equals(bytes, nameOffset, nameOffset + nameSize, name, from, from + size);
    }

    /** Whether the element's name comes again, other than in its {@linkplain #nextNamesake namesakes}. */
    boolean isRepeated() {
        int start = offset;
        int versionBefore = previousVersionOffset;
        while (nextNamesake()) {
            // These are read together with the element.
        }
        boolean isSo = findNext(bytes, nameOffset, nameSize);
        moveTo(start, versionBefore);
        return isSo;
    }

    /** How many places are left out before the element. */
    long gap() {
        return (flags & NEXT) == 0 ? varlong(bytes, gapOffset) : 0;
    }

    /** 0 is never. */
    long endMillis() {
        return (flags & ENDS) == 0 ? 0 : (long) LONG.get(bytes, contentOffset);
    }

    boolean isEnded(long nowMillis) {
        return (flags & ENDS) != 0 && endMillis() <= nowMillis;
    }

    boolean isAddend() {
        return (flags & ADDEND) != 0;
    }

    /** @param actorIndex among the header's members */
    boolean isAddendOf(int actorIndex) {
        return isAddend() && varint(bytes, versionOffset) == actorIndex;
    }

    /** Of an addend. */
    long sum() {
        return (long) LONG.get(bytes, endOffset - Long.BYTES);
    }

    int valueOffset() {
        return endOffset - valueSize;
    }

    boolean findNext(byte[] name, int from, int size) {
        while (true) {
            if (size > 0) {
                passOthers(size, name[from + size - 1]);
            }
            if (!next()) {
                return false;
            }
            if (isNamed(name, from, size)) {
                return true;
            }
        }
    }

    /**
     * Passes over short elements whose names have another size or another last byte. It keeps only what
     * {@link #next} needs to go on.
     */
    private void passOthers(int size, byte lastByte) {
        byte[] array = bytes;
        int end = endOffset;
        int version = versionOffset;
        while (end < limit) {
            int its = array[end];
            boolean isSameEvent = (its & SAME_EVENT) != 0;
            int at = isSameEvent ? end + 1 : behindVersion(array, end + 1);
            if ((its & (NEXT | ENDS)) != NEXT) {
                at = ((its & NEXT) == 0 ? behindVarint(array, at) : at) + ((its & ENDS) == 0 ? 0 : Long.BYTES);
            }
            int otherSize = array[at];
            if (otherSize < 0 || (otherSize == size && array[at + size] == lastByte)) {
                break;
            }
            at += 1 + otherSize;
            if ((its & (EMPTY | ADDEND)) == 0) {
                if (array[at] < 0) {
                    break;
                }
                at += 1 + array[at];
            } else if ((its & ADDEND) != 0) {
                at += Long.BYTES;
            }
            version = isSameEvent ? version : end + 1;
            end = at;
        }
        endOffset = end;
        versionOffset = version;
    }

    /** Where the version ends that begins at an offset: behind the second byte whose top bit is clear. */
    static int behindVersion(byte[] array, int offset) {
        if (offset <= array.length - Long.BYTES) {
            long ends = ~(long) LITTLE_ENDIAN.get(array, offset) & TOP_BITS;
            ends &= ends - 1;
            if (ends != 0) {
                return offset + 1 + (Long.numberOfTrailingZeros(ends) >>> 3);
            }
        }
        return behindLongVarint(array, behindVarint(array, offset));
    }

    private static int behindVarint(byte[] array, int offset) {
        return array[offset] >= 0 ? offset + 1 : behindLongVarint(array, offset);
    }

    private static int behindLongVarint(byte[] array, int offset) {
        int at = offset;
        while (array[at] < 0) {
            at++;
        }
        return at + 1;
    }

    private static long varlong(byte[] array, int offset) {
        long value = 0;
        for (int at = behindVarint(array, offset) - 1; at >= offset; at--) {
            value = value << 7 | (array[at] & 0x7F);
        }
        return value;
    }

    static int varint(byte[] array, int offset) {
        int first = array[offset];
        return first >= 0 ? first : first & 0x7F | varint(array, offset + 1) << 7;
    }
}
