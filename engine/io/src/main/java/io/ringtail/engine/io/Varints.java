package io.ringtail.engine.io;

/** The variable-length integers of the engine's files: seven bits in each byte, the lowest first (LEB128). Pure. */
public final class Varints {
    private Varints() {}

    /** How many bytes a value that is not negative takes. */
    public static int size(int value) {
        return value < 0x80 ? 1 : value < 0x4000 ? 2 : value < 0x200000 ? 3 : value < 0x10000000 ? 4 : 5;
    }

    /** Returns the offset behind the varint. */
    public static int put(byte[] target, int offset, int value) {
        int at = offset;
        int rest = value;
        while ((rest & ~0x7F) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /** Reads a varint that a checksum vouches for. */
    public static int read(byte[] source, int offset) {
        int value = source[offset];
        if (value >= 0) {
            return value;
        }
        value &= 0x7F;
        for (int shift = 7, at = offset + 1; shift < 35; shift += 7) {
            byte b = source[at++];
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint longer than 5 bytes");
    }
}
