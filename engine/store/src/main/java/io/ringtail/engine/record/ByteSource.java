package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.LONG;

/**
 * Reads numbers from a stretch of bytes that may be anything, and says no when they end too early. Reusable; confined
 * to one thread.
 */
final class ByteSource {
    private static final byte[] EMPTY = new byte[0];
    private static final long CONTINUATION_BITS = 0x8080808080808080L;

    private byte[] bytes = EMPTY;
    private int at;
    private int end;

    ByteSource set(byte[] bytes, int offset, int size) {
        this.bytes = bytes;
        this.at = offset;
        this.end = offset + size;
        return this;
    }

    byte[] bytes() {
        return bytes;
    }

    int offset() {
        return at;
    }

    /** Where the bytes end, exclusive. */
    int endOffset() {
        return end;
    }

    /** Goes back to an offset that it has been at. */
    void rewindTo(int offset) {
        at = offset;
    }

    private void require(int size) {
        if (size > end - at) {
            throw new IllegalArgumentException(size + " bytes wanted, " + (end - at) + " left");
        }
    }

    int u8() {
        require(1);
        return bytes[at++] & 0xFF;
    }

    long i64() {
        require(8);
        long value = (long) LONG.get(bytes, at);
        at += 8;
        return value;
    }

    /** A number from 0 through {@code max}, in as few bytes as it takes. */
    int varint(int max) {
        // Nearly all are small, and this much is inlined.
        return at < end && bytes[at] >= 0 && bytes[at] <= max ? bytes[at++] : largeVarint(max);
    }

    private int largeVarint(int max) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int b = u8();
            value |= (b & 0x7FL) << shift;
            if (b < 0x80) {
                if (value > max || (b == 0 && shift > 0)) {
                    throw new IllegalArgumentException("number " + value + ", at most " + max + " and no longer than need be");
                }
                return (int) value;
            }
            if (shift == 28) {
                throw new IllegalArgumentException("number of more than 5 bytes");
            }
        }
    }

    /** A number of 64 bits, unsigned, in as few bytes as it takes. */
    long varlong() {
        long word = end - at < Long.BYTES ? -1 : Long.reverseBytes((long) LONG.get(bytes, at));
        long lastBytes = ~word & CONTINUATION_BITS;
        int last = Long.numberOfTrailingZeros(lastBytes) / Byte.SIZE;
        if (lastBytes == 0 || bytes[at + last] == 0) {
            return varlongByBytes();
        }
        at += last + 1;
        return joinSevenBitGroups(word & (lastBytes ^ (lastBytes - 1)));
    }

    /** {@link Long#compress} would do, but it takes hundreds of cycles on older AMD processors and on most of ARM. */
    private static long joinSevenBitGroups(long bytes) {
        long pairs = (bytes & 0x007F007F007F007FL) | (bytes & 0x7F007F007F007F00L) >>> 1;
        long halves = (pairs & 0x00003FFF00003FFFL) | (pairs & 0x3FFF00003FFF0000L) >>> 2;
        return (halves & 0x000000000FFFFFFFL) | (halves & 0x0FFFFFFF00000000L) >>> 4;
    }

    private long varlongByBytes() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int b = u8();
            value |= (b & 0x7FL) << shift;
            if (b < 0x80) {
                if ((b == 0 && shift > 0) || (shift == 63 && b > 1)) {
                    throw new IllegalArgumentException("number of more bytes than need be");
                }
                return value;
            }
            if (shift == 63) {
                throw new IllegalArgumentException("number of more than 10 bytes");
            }
        }
    }

    /** Passes over bytes; returns where they begin. */
    int skip(int size) {
        require(size);
        int from = at;
        at += size;
        return from;
    }

    void requireEnd() {
        if (at != end) {
            throw new IllegalArgumentException((end - at) + " bytes too many");
        }
    }
}
