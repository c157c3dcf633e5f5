package io.ringtail.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** The length line of a bulk string of under 10,000 bytes, as nearly all are, read without a loop. Pure. */
final class ShortBulk {
    static final int SIZE_MAX = 9999;
    /** Anything else, valid or not. */
    static final int NONE = -1;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final int LINE_BYTES_MAX = 7;

    private ShortBulk() {}

    /** The line at an offset, for {@link #size} and {@link #lineBytes}, if its whole string follows before the end. */
    static int line(byte[] array, int at, int end) {
        if (end - at < LINE_BYTES_MAX || array[at] != '$') {
            return NONE;
        }
        int digits = (int) INT.get(array, at + 1) ^ 0x30303030;
        int size = digits & 0xFF;
        if (size == 0 || size > 9) {
            return NONE;
        }
        int lineBytes = 4;
        if ((digits >>> 8 & 0xFF) <= 9) {
            size = size * 10 + (digits >>> 8 & 0xFF);
            lineBytes++;
            if ((digits >>> 16 & 0xFF) <= 9) {
                size = size * 10 + (digits >>> 16 & 0xFF);
                lineBytes++;
                if (digits >>> 24 <= 9) {
                    size = size * 10 + (digits >>> 24);
                    lineBytes++;
                }
            }
        }
        boolean isWhole = lineBytes + size + 2 <= end - at
                && isCrLf(array, at + lineBytes - 2) && isCrLf(array, at + lineBytes + size);
        return isWhole ? size << 3 | lineBytes : NONE;
    }

    static int size(int line) {
        return line >>> 3;
    }

    static int lineBytes(int line) {
        return line & 7;
    }

    static boolean isCrLf(byte[] array, int at) {
        return (short) SHORT.get(array, at) == ('\r' << 8 | '\n');
    }
}
