package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbWriter.INT16;
import static io.ringtail.server.command.dump.RdbWriter.INT32;
import static io.ringtail.server.command.dump.RdbWriter.INT8;
import static io.ringtail.server.command.dump.RdbWriter.LENGTH_32;
import static io.ringtail.server.command.dump.RdbWriter.LENGTH_64;
import static io.ringtail.server.command.dump.RdbWriter.LZF;

import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Numbers;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Reads strings and lengths as {@link RdbWriter} writes them, from bytes that may be anything: everything is checked
 * against what is left.
 *
 * <p>Made for one command and dropped with it. The string that was read last is {@code array()[offset(), offset() +
 * size())}.
 */
final class RdbReader {
    static final CommandException BAD_FORMAT = new CommandException("ERR Bad data format");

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

    /** Reads the value of a payload whose sizes need no check. */
    static RdbReader ofValue(byte[] payload) {
        return new RdbReader(payload, 1, payload.length - RdbWriter.FOOTER_SIZE, _ -> {});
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

    static void check(boolean isSo) {
        if (!isSo) {
            throw BAD_FORMAT;
        }
    }

    int remaining() {
        return end - at;
    }

    void requireEnd() {
        check(at == end);
    }

    /** The next byte, which stays unread. */
    int peek() {
        check(at < end);
        return source[at] & 0xFF;
    }

    /** Moves over bytes, and returns where they begin. */
    int skip(long count) {
        check(count >= 0 && count <= remaining());
        at += (int) count;
        return at - (int) count;
    }

    int u8() {
        return source[skip(1)] & 0xFF;
    }

    /** A signed number of up to eight bytes, little endian. */
    long number(int width) {
        int from = skip(width);
        long value = source[at - 1];
        for (int i = at - 2; i >= from; i--) {
            value = value << Byte.SIZE | source[i] & 0xFF;
        }
        return value;
    }

    int bigEndianInt() {
        return EntryBytes.intAt(source, skip(Integer.BYTES));
    }

    private void found(byte[] in, int from, int count) {
        array = in;
        offset = from;
        size = count;
    }

    /** Has the digits of a number count as the string that was read last. */
    void foundNumber(long number) {
        byte[] digits = new byte[Numbers.MAX_LONG_DIGITS];
        found(digits, 0, Numbers.formatLong(number, digits));
    }

    /** Reads a string whose size is known. */
    void stringOf(long count) {
        found(source, skip(count), (int) count);
    }

    RdbReader string() {
        switch (peek()) {
            case INT8, INT16, INT32 -> foundNumber(number(1 << (u8() - INT8)));
            case LZF -> compressed();
            default -> {
                stringOf(length());
                sizeCheck.accept(size);
            }
        }
        return this;
    }

    private void compressed() {
        at++;
        long compressedSize = length();
        long count = length();
        int from = skip(compressedSize);
        check(Lzf.canExpand((int) compressedSize, count));
        sizeCheck.accept(count);
        byte[] value = new byte[(int) count];
        check(Lzf.decompress(source, from, (int) compressedSize, value));
        found(value, 0, value.length);
    }

    long millis() {
        return Long.reverseBytes(EntryBytes.longAt(source, skip(Long.BYTES)));
    }

    /** A length, not below zero. */
    long length() {
        long length = unsigned();
        check(length >= 0);
        return length;
    }

    byte[] stringCopy() {
        return string().copy();
    }

    /** Of the string that was read last. */
    byte[] copy() {
        return Arrays.copyOfRange(array, offset, offset + size);
    }

    /** Bytes without a length before them. */
    byte[] raw(int count) {
        return Arrays.copyOfRange(source, skip(count), at);
    }

    /**
     * Reads an element of a set or a hash: its name, its value if the type has values, and its end. Refuses a name
     * that has come before.
     *
     * @param nextString has this reader find the next string
     */
    void readElement(ElementChanges into, Runnable nextString, LongSupplier endMillis) {
        int countBefore = into.count();
        nextString.run();
        byte[] name = array;
        int nameOffset = offset;
        int nameSize = size;
        if (into.type().hasValues()) {
            nextString.run();
        } else {
            size = 0;
        }
        // The end comes last, because reading it may replace the string that was read last.
        into.put(name, nameOffset, nameSize, array, offset, size, endMillis.getAsLong(), false);
        check(into.count() > countBefore);
    }

    /** Counts bytes that are made of the payload, which may be many more than it has. */
    void count(long bytes) {
        madeBytes += bytes;
        sizeCheck.accept(madeBytes);
    }

    /** Any 64 bits in the form of a length. */
    long unsigned() {
        int first = u8();
        if (first < LENGTH_32) {
            return first < 0x40 ? first : (first & 0x3F) << 8 | u8();
        }
        return switch (first) {
            case LENGTH_32 -> Integer.toUnsignedLong(bigEndianInt());
            case LENGTH_64 -> EntryBytes.longAt(source, skip(Long.BYTES));
            default -> throw BAD_FORMAT;
        };
    }
}
