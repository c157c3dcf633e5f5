package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.LONG;

import java.util.Arrays;

/**
 * Copies and compares the bytes of elements, in loops over many of them. The JDK calls a routine for that, and the call
 * costs more than a few words do. So up to {@value #SIZE_MAX} bytes go word by word, and the last word overlaps the one
 * before. Pure.
 */
public final class ShortBytes {
    private static final int SIZE_MAX = 4 * Long.BYTES;

    private ShortBytes() {}

    /** As {@link System#arraycopy}, also where the two ranges overlap. */
    public static void copy(byte[] source, int offset, byte[] target, int at, int size) {
        if (size < Long.BYTES || size > SIZE_MAX) {
            if (size != 0) {
                System.arraycopy(source, offset, target, at, size);
            }
            return;
        }
        int last = size - Long.BYTES;
        long firstWord = (long) LONG.get(source, offset);
        long lastWord = (long) LONG.get(source, offset + last);
        if (last > Long.BYTES) {
            long secondWord = (long) LONG.get(source, offset + Long.BYTES);
            long thirdWord = (long) LONG.get(source, offset + last - Long.BYTES);
            LONG.set(target, at + Long.BYTES, secondWord);
            LONG.set(target, at + last - Long.BYTES, thirdWord);
        }
        LONG.set(target, at, firstWord);
        LONG.set(target, at + last, lastWord);
    }

    /** Has the sign of {@link Arrays#compareUnsigned}. */
    public static int compare(byte[] one, int offset, int size, byte[] other, int otherOffset, int otherSize) {
        int last = Math.min(size, otherSize) - Long.BYTES;
        for (int at = 0; last >= 0 && at < SIZE_MAX; at += Long.BYTES) {
            long word = (long) LONG.get(one, offset + Math.min(at, last));
            long otherWord = (long) LONG.get(other, otherOffset + Math.min(at, last));
            if (word != otherWord) {
                return Long.compareUnsigned(word, otherWord);
            }
            if (at >= last) {
                return size - otherSize;
            }
        }
        return Arrays.compareUnsigned(one, offset, offset + size, other, otherOffset, otherOffset + otherSize);
    }
}
