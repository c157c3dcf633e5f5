package io.ringtail.engine.record;

import java.util.Arrays;

/**
 * The name, the value and the expiry of an element. Name and value are slices of arrays that may belong to somebody
 * else. Reusable and mutable; confined to one thread at a time.
 */
public abstract class NamedValue {
    private static final byte[] EMPTY = new byte[0];

    byte[] nameArray = EMPTY;
    int nameOffset;
    int nameSize;
    byte[] valueArray = EMPTY;
    int valueOffset;
    int valueSize;
    /** In milliseconds since 1970; 0 is never. */
    long endMillis;

    NamedValue() {}

    NamedValue name(byte[] array, int offset, int size) {
        nameArray = array;
        nameOffset = offset;
        nameSize = size;
        return this;
    }

    NamedValue value(byte[] array, int offset, int size) {
        valueArray = array;
        valueOffset = offset;
        valueSize = size;
        return this;
    }

    /** Lets go of bytes that belong to others. */
    void release() {
        name(EMPTY, 0, 0);
        value(EMPTY, 0, 0);
    }

    boolean hasName(byte[] array, int offset, int size) {
        return nameSize == size
                && Arrays.equals(nameArray, nameOffset, nameOffset + size, array, offset, offset + size);
    }

    public byte[] nameArray() {
        return nameArray;
    }

    public int nameOffset() {
        return nameOffset;
    }

    public int nameSize() {
        return nameSize;
    }

    public byte[] valueArray() {
        return valueArray;
    }

    public int valueOffset() {
        return valueOffset;
    }

    public int valueSize() {
        return valueSize;
    }

    /** When the element ends, in milliseconds since 1970; 0 is never. */
    public long endMillis() {
        return endMillis;
    }
}
