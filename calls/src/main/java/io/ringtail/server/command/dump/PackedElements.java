package io.ringtail.server.command.dump;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.server.command.Numbers;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads the packed forms in which Redis dumps small collections: intsets, ziplists and listpacks. The bytes may be
 * anything: each step is checked against what is left, and nothing is read twice.
 *
 * <pre>
 *   intset    width (4): 2, 4 or 8 · count (4) · number (width) …                    little endian
 *   zipmap    count (1) · { size · field · size · unused (1) · value · unused bytes } … · FF
 *   ziplist   size (4) · offset of the last entry (4) · count (2) · entry … · FF
 *             entry = size of the one before (1, or FE · 4) · encoding · bytes
 *   listpack  size (4) · count (2) · entry … · FF
 *             entry = encoding · bytes · size of both, from behind, 7 bits a byte
 * </pre>
 *
 * Source: Redis' documentation of these formats. Made for one command and dropped with it.
 */
final class PackedElements {
    private static final VarHandle LONG_LE = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT_LE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SHORT_LE = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT_BE = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int END = 0xFF;

    private final byte[] array;
    private final int end;
    private int at;
    private boolean isZiplist;

    /** The entry that was read last. */
    private byte[] entry = {};

    private int entryOffset;
    private int entrySize;

    private PackedElements(RdbReader string) {
        array = string.array();
        at = string.offset();
        end = string.offset() + string.size();
    }

    private void need(int count) {
        if (count < 0 || count > end - at) {
            throw RdbReader.BAD_FORMAT;
        }
    }

    static void check(boolean isSo) {
        if (!isSo) {
            throw RdbReader.BAD_FORMAT;
        }
    }

    private int u8() {
        need(1);
        return array[at++] & 0xFF;
    }

    /** A signed number, little endian. */
    private long number(int width) {
        need(width);
        long value =
                switch (width) {
                    case 1 -> array[at];
                    case 2 -> (short) SHORT_LE.get(array, at);
                    case 3 -> (array[at] & 0xFF) | (array[at + 1] & 0xFF) << 8 | array[at + 2] << 16;
                    case 4 -> (int) INT_LE.get(array, at);
                    default -> (long) LONG_LE.get(array, at);
                };
        at += width;
        return value;
    }

    private void isNumber(long value) {
        entry = new byte[Numbers.MAX_LONG_DIGITS];
        entryOffset = 0;
        entrySize = Numbers.formatLong(value, entry);
    }

    private void isString(int size) {
        need(size);
        entry = array;
        entryOffset = at;
        entrySize = size;
        at += size;
    }

    static ElementChanges ofIntset(RdbReader string) {
        PackedElements in = new PackedElements(string);
        int width = (int) in.number(4);
        long count = in.number(4);
        check((width == 2 || width == 4 || width == 8) && count >= 0 && count * width == in.end - in.at);
        ElementChanges elements = new ElementChanges().begin(CollectionType.SET);
        for (int i = 0; i < count; i++) {
            in.isNumber(in.number(width));
            elements.put(in.entry, in.entryOffset, in.entrySize, in.entry, 0, 0, 0, false);
            check(elements.count() == i + 1);
        }
        return elements;
    }

    static ElementChanges ofZipmap(RdbReader string) {
        PackedElements in = new PackedElements(string);
        int ignoredCount = in.u8();
        ElementChanges elements = new ElementChanges().begin(CollectionType.HASH);
        while (in.hasNext()) {
            in.isString(in.zipmapSize());
            int nameOffset = in.entryOffset;
            int nameSize = in.entrySize;
            int size = in.zipmapSize();
            int unusedBytes = in.u8();
            in.isString(size);
            elements.put(in.array, nameOffset, nameSize, in.array, in.entryOffset, size, 0, false);
            in.isString(unusedBytes);
        }
        return elements;
    }

    private int zipmapSize() {
        int first = u8();
        return first < 0xFE ? first : (int) number(4);
    }

    static PackedElements ziplist(RdbReader string) {
        PackedElements in = listpack(string);
        // The count of a listpack stands where a ziplist has half of an offset.
        long ignored = in.number(4);
        in.isZiplist = true;
        return in;
    }

    static PackedElements listpack(RdbReader string) {
        PackedElements in = new PackedElements(string);
        check(in.number(4) == string.size());
        long ignoredCount = in.number(2);
        return in;
    }

    boolean hasNext() {
        need(1);
        check(((array[at] & 0xFF) == END) == (at + 1 == end));
        return at + 1 < end;
    }

    private void step() {
        if (isZiplist) {
            ziplistEntry();
        } else {
            listpackEntry();
        }
    }

    byte[] next() {
        step();
        return Arrays.copyOfRange(entry, entryOffset, entryOffset + entrySize);
    }

    /** The next entry of a listpack as it stands there, without its back length. */
    byte[] nextEncoded() {
        int begin = at;
        return Arrays.copyOfRange(array, begin, begin + listpackEntry());
    }

    long nextLong() {
        step();
        check(Numbers.isLong(entry, entryOffset, entrySize));
        return Numbers.parseLong(entry, entryOffset, entrySize);
    }

    /** All entries as those of a set or a hash. */
    ElementChanges elements(CollectionType type, boolean withEnds) {
        ElementChanges elements = new ElementChanges().begin(type);
        while (hasNext()) {
            int before = elements.count();
            step();
            byte[] name = entry;
            int nameOffset = entryOffset;
            int nameSize = entrySize;
            if (!type.hasValues()) {
                elements.put(name, nameOffset, nameSize, name, 0, 0, 0, false);
            } else {
                step();
                byte[] value = entry;
                int valueOffset = entryOffset;
                int valueSize = entrySize;
                long endMillis = withEnds ? nextLong() : 0;
                elements.put(name, nameOffset, nameSize, value, valueOffset, valueSize, endMillis, false);
            }
            check(elements.count() == before + 1);
        }
        return elements;
    }

    private void ziplistEntry() {
        if (u8() == 0xFE) {
            long ignored = number(4);
        }
        int encoding = u8();
        switch (encoding >> 6) {
            case 0 -> isString(encoding & 0x3F);
            case 1 -> isString((encoding & 0x3F) << 8 | u8());
            case 2 -> {
                need(4);
                int size = (int) INT_BE.get(array, at);
                at += 4;
                isString(size);
            }
            default -> isNumber(ziplistNumber(encoding));
        }
    }

    private long ziplistNumber(int encoding) {
        return switch (encoding) {
            case 0xC0 -> number(2);
            case 0xD0 -> number(4);
            case 0xE0 -> number(8);
            case 0xF0 -> number(3);
            case 0xFE -> number(1);
            default -> {
                check(encoding >= 0xF1 && encoding <= 0xFD);
                yield (encoding & 0x0F) - 1;
            }
        };
    }

    /** Returns the size of the entry without its back length. */
    private int listpackEntry() {
        int begin = at;
        int first = u8();
        if (first < 0x80) {
            isNumber(first);
        } else if (first < 0xC0) {
            isString(first & 0x3F);
        } else if (first < 0xE0) {
            int value = (first & 0x1F) << 8 | u8();
            isNumber(value >= 1 << 12 ? value - (1 << 13) : value);
        } else if (first < 0xF0) {
            isString((first & 0x0F) << 8 | u8());
        } else {
            switch (first) {
                case 0xF0 -> isString((int) number(4));
                case 0xF1 -> isNumber(number(2));
                case 0xF2 -> isNumber(number(3));
                case 0xF3 -> isNumber(number(4));
                case 0xF4 -> isNumber(number(8));
                default -> throw RdbReader.BAD_FORMAT;
            }
        }
        int size = at - begin;
        int backwards = BackLength.NARROW.width(size);
        need(backwards + 1);
        // Where the wide form differs, it has one byte more in front, which is 0.
        at += array[at] == 0 ? backwards + 1 : backwards;
        return size;
    }
}
