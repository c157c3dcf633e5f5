package io.ringtail.server.command.dump;

import io.ringtail.server.command.Numbers;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Writes strings and lengths as Redis' RDB format has them, and the footer of a payload.
 *
 * <pre>
 *   string = length · bytes
 *          | C0 · int8  |  C1 · int16  |  C2 · int32                                little endian: its decimal digits
 *          | C3 · length of compressed · length · LZF
 *   length = 00nnnnnn  |  01nnnnnn · n (1)  |  80 · n (4)  |  81 · n (8)             big endian
 *   footer = version (2) · CRC-64 of all before it (8)                              little endian
 * </pre>
 *
 * Made for one command and dropped with it.
 */
public final class RdbWriter {
    static final int INT8 = 0xC0;
    static final int INT16 = 0xC1;
    static final int INT32 = 0xC2;
    static final int LZF = 0xC3;
    static final int LENGTH_32 = 0x80;
    static final int LENGTH_64 = 0x81;
    static final int MAX_INTEGER_DIGITS = 11;

    private static final int WRITTEN_VERSION = 10;
    private static final int MIN_COMPRESSED_SIZE = 21;
    /** What a length, or an integer, takes at most. */
    private static final int MAX_PREFIX = 18;

    private static final VarHandle LONG_LE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT_LE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT_LE = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG_BE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT_BE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private byte[] out;
    private int size;

    /** @param room bytes that will probably be written */
    public RdbWriter(int room) {
        out = new byte[Math.max(64, room)];
    }

    private void need(int count) {
        if (count > out.length - size) {
            out = Arrays.copyOf(out, (int) Math.min(Integer.MAX_VALUE - 8, Math.max((long) size + count, 2L * out.length)));
        }
    }

    public void type(int type) {
        need(1);
        out[size++] = (byte) type;
    }

    public void millis(long time) {
        need(8);
        LONG_LE.set(out, size, time);
        size += 8;
    }

    public void length(long length) {
        need(MAX_PREFIX);
        if (length >= 0 && length <= Integer.MAX_VALUE) {
            size = putLength((int) length, out, size);
        } else {
            out[size] = (byte) LENGTH_64;
            LONG_BE.set(out, size + 1, length);
            size += 9;
        }
    }

    void raw(byte[] bytes) {
        need(bytes.length);
        System.arraycopy(bytes, 0, out, size, bytes.length);
        size += bytes.length;
    }

    public void string(byte[] value) {
        string(value, 0, value.length);
    }

    void string(byte[] value, int from, int count) {
        need(MAX_PREFIX + count);
        if (!integer(value, from, count) && !compressed(value, from, count)) {
            size = putLength(count, out, size);
            System.arraycopy(value, from, out, size, count);
            size += count;
        }
    }

    /** Writes the value as an integer of up to 32 bits, if it is one. */
    private boolean integer(byte[] value, int from, int count) {
        if (count > MAX_INTEGER_DIGITS || !Numbers.isLong(value, from, count)) {
            return false;
        }
        long number = Numbers.parseLong(value, from, count);
        if (number == (byte) number) {
            out[size++] = (byte) INT8;
            out[size++] = (byte) number;
        } else if (number == (short) number) {
            out[size++] = (byte) INT16;
            SHORT_LE.set(out, size, (short) number);
            size += 2;
        } else if (number == (int) number) {
            out[size++] = (byte) INT32;
            INT_LE.set(out, size, (int) number);
            size += 4;
        } else {
            return false;
        }
        return true;
    }

    /** Writes the value compressed, if that makes it smaller. */
    private boolean compressed(byte[] value, int from, int count) {
        if (count < MIN_COMPRESSED_SIZE) {
            return false;
        }
        byte[] compressed = new byte[count - 4];
        int compressedSize = Lzf.compress(value, from, count, compressed);
        if (compressedSize == 0) {
            return false;
        }
        out[size] = (byte) LZF;
        int end = putLength(count, out, putLength(compressedSize, out, size + 1));
        System.arraycopy(compressed, 0, out, end, compressedSize);
        size = end + compressedSize;
        return true;
    }

    private static int putLength(int length, byte[] into, int at) {
        if (length < 1 << 6) {
            into[at] = (byte) length;
            return at + 1;
        } else if (length < 1 << 14) {
            into[at] = (byte) (0x40 | length >>> 8);
            into[at + 1] = (byte) length;
            return at + 2;
        }
        into[at] = (byte) LENGTH_32;
        INT_BE.set(into, at + 1, length);
        return at + 5;
    }

    /** Writes the footer; all that was written is {@code array()[0, size())}. */
    RdbWriter finish() {
        need(10);
        SHORT_LE.set(out, size, (short) WRITTEN_VERSION);
        LONG_LE.set(out, size + 2, Crc64.of(out, 0, size + 2));
        size += 10;
        return this;
    }

    public byte[] array() {
        return out;
    }

    public int size() {
        return size;
    }

    byte[] copy() {
        return Arrays.copyOf(out, size);
    }
}
