package io.ringtail.engine.record;

import static io.ringtail.engine.record.ElementsFormat.EMPTY;
import static io.ringtail.engine.record.ElementsFormat.NEXT;
import static io.ringtail.engine.record.ElementsFormat.SAME_EVENT;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Walks over the bytes of {@linkplain ElementsFormat plain elements} and tells where the parts of each element are.
 * It checks nothing: this process has written the bytes. Reused; confined to one thread at a time.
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
    /** Where the bytes behind flags and version begin. */
    int bodyOffset;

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
        int flags = array[at++];
        previousVersionOffset = versionOffset;
        if ((flags & SAME_EVENT) == 0) {
            versionOffset = at;
            at = behindVersion(array, at);
        }
        bodyOffset = at;
        if ((flags & NEXT) == 0) {
            at = behindVarint(array, at);
        }
        nameSize = varint(array, at);
        nameOffset = behindVarint(array, at);
        at = nameOffset + nameSize;
        if ((flags & EMPTY) == 0) {
            valueSize = varint(array, at);
            at = behindVarint(array, at) + valueSize;
        } else {
            valueSize = 0;
        }
        endOffset = at;
        return true;
    }

    /** Moves to the first element of a name. If there is none, {@link #versionOffset} is that of the last one. */
    boolean find(byte[] name, int from, int size) {
        rewind();
        return findNext(name, from, size);
    }

    /** Moves to the element at an offset, and tells whether it has a name. */
    boolean isAt(int elementOffset, int versionBeforeOffset, byte[] name, int from, int size) {
        endOffset = elementOffset;
        versionOffset = versionBeforeOffset;
        return next() && isNamed(name, from, size);
    }

    private boolean isNamed(byte[] name, int from, int size) {
        return Arrays.equals(bytes, nameOffset, nameOffset + nameSize, name, from, from + size);
    }

    /** Whether several elements have a name. Moves this cursor. */
    boolean isRepeated(byte[] name, int from, int size) {
        return find(name, from, size) && findNext(name, from, size);
    }

    /** How many places are left out before the element. */
    long gap() {
        long gap = 0;
        for (int at = nameSizeOffset() - 1; at >= bodyOffset; at--) {
            gap = gap << 7 | (bytes[at] & 0x7F);
        }
        return gap;
    }

    int nameSizeOffset() {
        return nameOffset - Numbers.varintSize(nameSize);
    }

    /** Whether the element has the version that stands at an offset, which may be {@link #NONE}. */
    boolean hasVersionAt(int other) {
        return other != NONE
                && Arrays.equals(
                        bytes, other, behindVersion(bytes, other),
                        bytes, versionOffset, behindVersion(bytes, versionOffset));
    }

    int valueOffset() {
        return endOffset - valueSize;
    }

    private boolean findNext(byte[] name, int from, int size) {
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
            int flags = array[end];
            boolean isSameEvent = (flags & SAME_EVENT) != 0;
            int at = isSameEvent ? end + 1 : behindVersion(array, end + 1);
            int otherSize = array[at];
            if ((flags & NEXT) == 0 || otherSize < 0 || otherSize == size && array[at + size] == lastByte) {
                break;
            }
            at += 1 + otherSize;
            if ((flags & EMPTY) == 0) {
                if (array[at] < 0) {
                    break;
                }
                at += 1 + array[at];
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

    static int varint(byte[] array, int offset) {
        int first = array[offset];
        return first >= 0 ? first : first & 0x7F | varint(array, offset + 1) << 7;
    }
}
