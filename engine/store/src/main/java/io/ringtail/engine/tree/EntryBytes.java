package io.ringtail.engine.tree;

import io.ringtail.engine.record.ShortBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A key or a value that is being put together. Numbers are big endian. Reusable; confined to one thread. */
public final class EntryBytes {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int VARINT_SIZE_MAX = 10;
    private static final int FIRST_CAPACITY = 64;
    private static final int KEPT_CAPACITY = 64 << 10;

    private byte[] array;
    private int size;

    public EntryBytes() {
        this(FIRST_CAPACITY);
    }

    public EntryBytes(int capacity) {
        array = new byte[capacity];
    }

    public static long longAt(byte[] array, int offset) {
        return (long) LONG.get(array, offset);
    }

    public static int intAt(byte[] array, int offset) {
        return (int) INT.get(array, offset);
    }

    public EntryBytes clear() {
        if (array.length > KEPT_CAPACITY) {
            array = new byte[FIRST_CAPACITY];
        }
        size = 0;
        return this;
    }

    /** Empties it and keeps its array, however large that is. */
    public void truncate() {
        size = 0;
    }

    /** Keeps only so many of its first bytes. */
    public void truncate(int keptSize) {
        size = keptSize;
    }

    /** Takes bytes off the end. Returns their offset: they stay in the array until more is added. */
    int remove(int bytes) {
        size -= bytes;
        return size;
    }

    int removeInt() {
        return intAt(array, remove(Integer.BYTES));
    }

    public EntryBytes addByte(int value) {
        makeRoom(1);
        array[size++] = (byte) value;
        return this;
    }

    public EntryBytes addInt(int value) {
        makeRoom(Integer.BYTES);
        INT.set(array, size, value);
        size += Integer.BYTES;
        return this;
    }

    public EntryBytes addLong(long value) {
        makeRoom(Long.BYTES);
        LONG.set(array, size, value);
        size += Long.BYTES;
        return this;
    }

    /** Seven bits in each byte, the lowest first. The highest bit says that another byte follows. */
    public EntryBytes addVarint(long value) {
        makeRoom(VARINT_SIZE_MAX);
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            array[size++] = (byte) (rest | 0x80);
        }
        array[size++] = (byte) rest;
        return this;
    }

    /** Adds bytes that the caller fills. Returns their offset. */
    int extend(int count) {
        makeRoom(count);
        size += count;
        return size - count;
    }

    public EntryBytes add(byte[] source) {
        return add(source, 0, source.length);
    }

    public EntryBytes add(byte[] source, int offset, int count) {
        makeRoom(count);
        ShortBytes.copy(source, offset, array, size, count);
        size += count;
        return this;
    }

    /** Makes this the least key behind all keys that begin with it. Some byte of it has to be less than 255. */
    public EntryBytes behindPrefix() {
        while (++array[size - 1] == 0) {
            size--;
        }
        return this;
    }

    void makeRoom(int count) {
        if (count > array.length - size) {
            array = Arrays.copyOf(array, Math.max(Math.addExact(size, count), 2 * array.length));
        }
    }

    /** The bytes are {@code array()[0, size())}. */
    public byte[] array() {
        return array;
    }

    public int size() {
        return size;
    }

    public byte[] copy() {
        return Arrays.copyOf(array, size);
    }
}
