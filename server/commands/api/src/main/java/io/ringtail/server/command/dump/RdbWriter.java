package io.ringtail.server.command.dump;

import io.ringtail.server.command.Numbers;
import java.nio.ByteBuffer;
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
    static final int FOOTER_SIZE = 10;

    private static final int WRITTEN_VERSION = 10;
    private static final int MIN_COMPRESSED_SIZE = 21;
    /** What a length, or an integer, takes at most. */
    private static final int MAX_PREFIX = 18;

    private ByteBuffer out;

    /** @param room bytes that will probably be written */
    public RdbWriter(int room) {
        out = ByteBuffer.allocate(Math.max(64, room)).order(ByteOrder.LITTLE_ENDIAN);
    }

    private ByteBuffer withRoom(int count) {
        if (count > out.remaining()) {
            long capacity = Math.min(Integer.MAX_VALUE - 8, Math.max((long) size() + count, 2L * out.capacity()));
            out = ByteBuffer.allocate((int) capacity).order(ByteOrder.LITTLE_ENDIAN).put(out.flip());
        }
        return out;
    }

    public void type(int type) {
        withRoom(1).put((byte) type);
    }

    public void millis(long time) {
        withRoom(Long.BYTES).putLong(time);
    }

    public void length(long length) {
        withRoom(MAX_PREFIX);
        putLength(length);
    }

    void raw(byte[] bytes) {
        withRoom(bytes.length).put(bytes);
    }

    public void string(byte[] value) {
        string(value, 0, value.length);
    }

    void string(byte[] value, int from, int count) {
        withRoom(MAX_PREFIX + count);
        if (!integer(value, from, count) && !compressed(value, from, count)) {
            putLength(count);
            out.put(value, from, count);
        }
    }

    /** Writes the value as an integer of up to 32 bits, if it is one. */
    private boolean integer(byte[] value, int from, int count) {
        if (count > MAX_INTEGER_DIGITS || !Numbers.isLong(value, from, count)) {
            return false;
        }
        long number = Numbers.parseLong(value, from, count);
        if (number == (byte) number) {
            out.put((byte) INT8).put((byte) number);
        } else if (number == (short) number) {
            out.put((byte) INT16).putShort((short) number);
        } else if (number == (int) number) {
            out.put((byte) INT32).putInt((int) number);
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
        out.put((byte) LZF);
        putLength(compressedSize);
        putLength(count);
        out.put(compressed, 0, compressedSize);
        return true;
    }

    private void putLength(long length) {
        if (length < 0 || length > Integer.MAX_VALUE) {
            out.put((byte) LENGTH_64).putLong(Long.reverseBytes(length));
        } else if (length < 1 << 6) {
            out.put((byte) length);
        } else if (length < 1 << 14) {
            out.put((byte) (0x40 | length >>> 8)).put((byte) length);
        } else {
            out.put((byte) LENGTH_32).putInt(Integer.reverseBytes((int) length));
        }
    }

    /** Writes the footer; all that was written is {@code array()[0, size())}. */
    RdbWriter finish() {
        withRoom(FOOTER_SIZE).putShort((short) WRITTEN_VERSION);
        out.putLong(Crc64.of(array(), 0, size()));
        return this;
    }

    public byte[] array() {
        return out.array();
    }

    public int size() {
        return out.position();
    }

    byte[] copy() {
        return Arrays.copyOf(array(), size());
    }
}
