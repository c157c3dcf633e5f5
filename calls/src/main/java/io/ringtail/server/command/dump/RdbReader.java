package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbWriter.INT16;
import static io.ringtail.server.command.dump.RdbWriter.INT32;
import static io.ringtail.server.command.dump.RdbWriter.INT8;
import static io.ringtail.server.command.dump.RdbWriter.LENGTH_32;
import static io.ringtail.server.command.dump.RdbWriter.LENGTH_64;
import static io.ringtail.server.command.dump.RdbWriter.LZF;

import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Reads strings and lengths as {@link RdbWriter} writes them, from bytes that may be anything: everything is checked
 * against what is left.
 *
 * <p>Made for one command and dropped with it. The string that was read last is {@code array()[offset(), offset() +
 * size())}.
 */
final class RdbReader {
    static final CommandException BAD_FORMAT = new CommandException("ERR Bad data format");

    private static final VarHandle LONG_LE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT_LE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT_LE = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG_BE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT_BE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] source;
    private final int end;
    private final LongConsumer sizeCheck;
    private int at;
    private long madeBytes;

    private byte[] array = {};
    private int offset;
    private int size;

    /** @param sizeCheck throws what is to be answered when it is given too large a size */
    RdbReader(byte[] source, int at, int end, LongConsumer sizeCheck) {
        this.source = source;
        this.at = at;
        this.end = end;
        this.sizeCheck = sizeCheck;
    }

    byte[] array() {
        return array;
    }

    int offset() {
        return offset;
    }

    int size() {
        return size;
    }

    /** Where the next read begins. */
    int position() {
        return at;
    }

    private void need(long count) {
        if (count > end - at) {
            throw BAD_FORMAT;
        }
    }

    void requireEnd() {
        if (at != end) {
            throw BAD_FORMAT;
        }
    }

    private void found(byte[] in, int from, int count) {
        array = in;
        offset = from;
        size = count;
    }

    RdbReader string() {
        need(1);
        switch (source[at] & 0xFF) {
            case INT8 -> integer(1);
            case INT16 -> integer(2);
            case INT32 -> integer(4);
            case LZF -> compressed();
            default -> plain();
        }
        return this;
    }

    private void integer(int width) {
        at++;
        need(width);
        long number =
                switch (width) {
                    case 1 -> source[at];
                    case 2 -> (short) SHORT_LE.get(source, at);
                    default -> (int) INT_LE.get(source, at);
                };
        at += width;
        byte[] digits = new byte[Numbers.MAX_LONG_DIGITS];
        found(digits, 0, Numbers.formatLong(number, digits));
    }

    private void plain() {
        long count = length();
        need(count);
        sizeCheck.accept(count);
        found(source, at, (int) count);
        at += (int) count;
    }

    private void compressed() {
        at++;
        long compressedSize = length();
        long count = length();
        need(compressedSize);
        if (!Lzf.canExpand((int) compressedSize, count)) {
            throw BAD_FORMAT;
        }
        sizeCheck.accept(count);
        byte[] value = new byte[(int) count];
        if (!Lzf.decompress(source, at, (int) compressedSize, value)) {
            throw BAD_FORMAT;
        }
        at += (int) compressedSize;
        found(value, 0, value.length);
    }

    long millis() {
        need(8);
        long time = (long) LONG_LE.get(source, at);
        at += 8;
        return time;
    }

    /** A length, not below zero. */
    long length() {
        long length = unsigned();
        if (length < 0) {
            throw BAD_FORMAT;
        }
        return length;
    }

    byte[] stringCopy() {
        string();
        return Arrays.copyOfRange(array, offset, offset + size);
    }

    /** Bytes without a length before them. */
    byte[] raw(int count) {
        need(count);
        at += count;
        return Arrays.copyOfRange(source, at - count, at);
    }

    /** Counts bytes that are made of the payload, which may be many more than it has. */
    void count(long bytes) {
        madeBytes += bytes;
        sizeCheck.accept(madeBytes);
    }

    /** Any 64 bits in the form of a length. */
    long unsigned() {
        need(1);
        int first = source[at++] & 0xFF;
        long length;
        if (first < 0x40) {
            return first;
        } else if (first < 0x80) {
            need(1);
            length = (first & 0x3F) << 8 | source[at++] & 0xFF;
        } else if (first == LENGTH_32) {
            need(4);
            length = (int) INT_BE.get(source, at) & 0xFFFFFFFFL;
            at += 4;
        } else if (first == LENGTH_64) {
            need(8);
            length = (long) LONG_BE.get(source, at);
            at += 8;
        } else {
            throw BAD_FORMAT;
        }
        return length;
    }
}
