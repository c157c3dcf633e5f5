package io.ringtail.engine.record;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The Redis Cluster hash slot of a key: CRC16 of its hash tag, or of the whole key, modulo 16384.
 *
 * <p>A hash tag is what stands between the first <code>{</code> and the first <code>}</code> after it, when that is not
 * empty. Source: the Redis Cluster specification (CRC16-CCITT in its XMODEM form: polynomial 0x1021, initial value 0).
 */
public final class HashSlot {
    /** How many slots the ring has. */
    public static final int COUNT = 16384;

    /** Bits of a token behind its slot. */
    private static final int TOKEN_BITS = 50;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;

    /**
     * What a byte adds to the remainder, when it is the last, and when one, two or three bytes follow it: so four bytes
     * are taken in one step.
     */
    private static final char[] CRC16 = new char[256];

    private static final char[] CRC16_BEFORE_1 = new char[256];
    private static final char[] CRC16_BEFORE_2 = new char[256];
    private static final char[] CRC16_BEFORE_3 = new char[256];

    static {
        for (int i = 0; i < 256; i++) {
            int crc = i << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
            }
            CRC16[i] = (char) crc;
        }
        for (int i = 0; i < 256; i++) {
            CRC16_BEFORE_1[i] = beforeOneMore(CRC16[i]);
            CRC16_BEFORE_2[i] = beforeOneMore(CRC16_BEFORE_1[i]);
            CRC16_BEFORE_3[i] = beforeOneMore(CRC16_BEFORE_2[i]);
        }
    }

    private static char beforeOneMore(int crc) {
        return (char) ((crc << 8) ^ CRC16[crc >>> 8]);
    }

    private HashSlot() {}

    /** The first token of a slot. */
    public static long firstToken(int slot) {
        return (long) slot << TOKEN_BITS;
    }

    /** The last token of a slot, inclusive. */
    public static long lastToken(int slot) {
        return firstToken(slot + 1) - 1;
    }

    /** The slot in which a token lies. */
    public static int ofToken(long token) {
        return (int) (token >>> TOKEN_BITS);
    }

    /** The slot, 0 … 16383, of the user key in {@code key[offset, offset + size)}. */
    public static int of(byte[] key, int offset, int size) {
        int end = offset + size;
        int from = offset;
        int to = end;
        for (int open = passPlain(key, offset, end); open < end; open++) {
            if (key[open] == '{') {
                int close = open + 1;
                while (close < end && key[close] != '}') {
                    close++;
                }
                if (close < end && close > open + 1) {
                    from = open + 1;
                    to = close;
                }
                break;
            }
        }
        int crc = 0;
        int i = from;
        for (; to - i >= 4; i += 4) {
            crc = CRC16_BEFORE_3[((crc >>> 8) ^ key[i]) & 0xFF]
                    ^ CRC16_BEFORE_2[(crc ^ key[i + 1]) & 0xFF]
                    ^ CRC16_BEFORE_1[key[i + 2] & 0xFF]
                    ^ CRC16[key[i + 3] & 0xFF];
        }
        for (; i < to; i++) {
            crc = ((crc << 8) & 0xFFFF) ^ CRC16[((crc >>> 8) ^ key[i]) & 0xFF];
        }
        return crc & (COUNT - 1);
    }

    /** Whether a user key has a hash tag. Its slot then stays the same when bytes are appended. */
    public static boolean hasTag(byte[] key, int offset, int size) {
        int end = offset + size;
        int open = passPlain(key, offset, end);
        while (open < end && key[open] != '{') {
            open++;
        }
        for (int close = open + 1; close < end; close++) {
            if (key[close] == '}') {
                return close > open + 1;
            }
        }
        return false;
    }

    /** Passes over eight bytes at a time, while none of them opens a tag. */
    private static int passPlain(byte[] key, int offset, int end) {
        int at = offset;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            long zeroAtBrace = (long) LONG.get(key, at) ^ (EACH_BYTE * '{');
            if (((zeroAtBrace - EACH_BYTE) & ~zeroAtBrace & (EACH_BYTE << 7)) != 0) {
                break;
            }
        }
        return at;
    }
}
