package io.ringtail.server.command.dump;

import static io.ringtail.server.command.dump.RdbReader.check;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.server.command.Numbers;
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
    private static final int END = 0xFF;

    private final byte[] array;

    /** The string that it has read last is the current entry. */
    private final RdbReader in;

    private boolean isZiplist;

    private PackedElements(RdbReader string) {
        array = string.array();
        in = new RdbReader(array, string.offset(), string.offset() + string.size(), _ -> {});
    }

    static ElementChanges ofIntset(RdbReader string) {
        RdbReader in = new PackedElements(string).in;
        int width = (int) in.number(4);
        long count = in.number(4);
        check((width == 2 || width == 4 || width == 8) && count >= 0 && count * width == in.remaining());
        ElementChanges elements = new ElementChanges().begin(CollectionType.SET);
        for (int i = 0; i < count; i++) {
            in.readElement(elements, () -> in.foundNumber(in.number(width)), () -> 0);
        }
        return elements;
    }

    static ElementChanges ofZipmap(RdbReader string) {
        PackedElements map = new PackedElements(string);
        RdbReader in = map.in;
        int ignoredCount = in.u8();
        ElementChanges elements = new ElementChanges().begin(CollectionType.HASH);
        while (map.hasNext()) {
            in.stringOf(map.zipmapSize());
            int size = map.zipmapSize();
            int unusedBytes = in.u8();
            elements.put(map.array, in.offset(), in.size(), map.array, in.skip(size), size, 0, false);
            in.skip(unusedBytes);
        }
        return elements;
    }

    private int zipmapSize() {
        int first = in.u8();
        return first < 0xFE ? first : (int) in.number(4);
    }

    static PackedElements ziplist(RdbReader string) {
        PackedElements list = listpack(string);
        // The count of a listpack stands where a ziplist has half of an offset.
        list.in.skip(4);
        list.isZiplist = true;
        return list;
    }

    static PackedElements listpack(RdbReader string) {
        PackedElements list = new PackedElements(string);
        check(list.in.number(4) == string.size());
        long ignoredCount = list.in.number(2);
        return list;
    }

    boolean hasNext() {
        check((in.peek() == END) == (in.remaining() == 1));
        return in.remaining() > 1;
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
        return in.copy();
    }

    /** The next entry of a listpack as it stands there, without its back length. */
    byte[] nextEncoded() {
        int begin = in.position();
        return Arrays.copyOfRange(array, begin, begin + listpackEntry());
    }

    long nextLong() {
        step();
        check(Numbers.isLong(in.array(), in.offset(), in.size()));
        return Numbers.parseLong(in.array(), in.offset(), in.size());
    }

    /** All entries as those of a set or a hash. */
    ElementChanges elements(CollectionType type, boolean withEnds) {
        ElementChanges elements = new ElementChanges().begin(type);
        while (hasNext()) {
            in.readElement(elements, this::step, () -> withEnds ? nextLong() : 0);
        }
        return elements;
    }

    private void ziplistEntry() {
        if (in.u8() == 0xFE) {
            long ignored = in.number(4);
        }
        int encoding = in.u8();
        switch (encoding >> 6) {
            case 0 -> in.stringOf(encoding & 0x3F);
            case 1 -> in.stringOf((encoding & 0x3F) << 8 | in.u8());
            case 2 -> in.stringOf(in.bigEndianInt());
            default -> in.foundNumber(ziplistNumber(encoding));
        }
    }

    private long ziplistNumber(int encoding) {
        return switch (encoding) {
            case 0xC0 -> in.number(2);
            case 0xD0 -> in.number(4);
            case 0xE0 -> in.number(8);
            case 0xF0 -> in.number(3);
            case 0xFE -> in.number(1);
            default -> {
                check(encoding >= 0xF1 && encoding <= 0xFD);
                yield (encoding & 0x0F) - 1;
            }
        };
    }

    /** Returns the size of the entry without its back length. */
    private int listpackEntry() {
        int begin = in.position();
        int first = in.u8();
        if (first < 0x80) {
            in.foundNumber(first);
        } else if (first < 0xC0) {
            in.stringOf(first & 0x3F);
        } else if (first < 0xE0) {
            int value = (first & 0x1F) << 8 | in.u8();
            in.foundNumber(value >= 1 << 12 ? value - (1 << 13) : value);
        } else if (first < 0xF0) {
            in.stringOf((first & 0x0F) << 8 | in.u8());
        } else {
            switch (first) {
                case 0xF0 -> in.stringOf((int) in.number(4));
                case 0xF1 -> in.foundNumber(in.number(2));
                case 0xF2 -> in.foundNumber(in.number(3));
                case 0xF3 -> in.foundNumber(in.number(4));
                case 0xF4 -> in.foundNumber(in.number(8));
                default -> throw RdbReader.BAD_FORMAT;
            }
        }
        int size = in.position() - begin;
        int backwards = BackLength.NARROW.width(size);
        check(in.remaining() > backwards);
        // Where the wide form differs, it has one byte more in front, which is 0.
        in.skip(in.peek() == 0 ? backwards + 1 : backwards);
        return size;
    }
}
