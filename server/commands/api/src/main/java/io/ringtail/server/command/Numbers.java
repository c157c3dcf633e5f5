package io.ringtail.server.command;

import io.ringtail.protocol.Decimal;
import io.ringtail.protocol.Request;

/** Numbers as Redis reads and writes them. Pure. */
public final class Numbers {
    /** Bytes of the longest decimal 64-bit integer. */
    public static final int MAX_LONG_DIGITS = 20;

    private Numbers() {}

    /**
     * The decimal 64-bit integer in {@code array[offset, offset + size)}: an optional minus, no plus, no spaces, no
     * leading zeros.
     *
     * @throws CommandException {@link CommandException#NOT_AN_INTEGER}
     */
    public static long parseLong(byte[] array, int offset, int size) {
        long value = Decimal.parse(array, offset, offset + size);
        if (value == Decimal.INVALID && !Decimal.isMinLong(array, offset, offset + size)) {
            throw CommandException.NOT_AN_INTEGER;
        }
        return value;
    }

    /** Whether the bytes are an integer as {@link #parseLong} reads it. */
    public static boolean isLong(byte[] array, int offset, int size) {
        return Decimal.parse(array, offset, offset + size) != Decimal.INVALID
                || Decimal.isMinLong(array, offset, offset + size);
    }

    /** The integer that an argument is; {@code otherwise} if it is none. */
    public static long longOr(Request request, int index, long otherwise) {
        return longOr(request.array(), request.offset(index), request.size(index), otherwise);
    }

    public static long longOr(byte[] array, int offset, int size, long otherwise) {
        return isLong(array, offset, size) ? parseLong(array, offset, size) : otherwise;
    }

    /** Writes the decimal digits of {@code value} to the beginning of {@code into}; returns how many bytes that are. */
    public static int formatLong(long value, byte[] into) {
        // Works on the negative value, because the negative range is the larger one.
        long rest = value < 0 ? value : -value;
        int size = value < 0 ? 2 : 1;
        for (long probe = rest; probe <= -10; probe /= 10) {
            size++;
        }
        int at = size;
        do {
            into[--at] = (byte) ('0' - rest % 10);
            rest /= 10;
        } while (rest != 0);
        if (value < 0) {
            into[0] = '-';
        }
        return size;
    }
}
