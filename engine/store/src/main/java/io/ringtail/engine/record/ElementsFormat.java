package io.ringtail.engine.record;

import org.jspecify.annotations.Nullable;

import static io.ringtail.engine.record.ContextFormat.check;
import static io.ringtail.engine.record.Numbers.putLong;
import static io.ringtail.engine.record.Numbers.putVarint;
import static io.ringtail.engine.record.Numbers.varintSize;

/**
 * The bytes of the {@link Elements} behind a header.
 *
 * <pre>
 *   elements  2 × count + plain (varint) · element …              in their order
 *   element   flags (1)
 *             [ actor (varint) · distance (varint) ]              unless SAME_EVENT: its version
 *             [ type (1) ]                                        OTHER_TYPE than the collection's
 *             [ gap (varint) ]                                    unless NEXT: places left out since the element before
 *             [ ends at ms (8) ]                                  ENDS
 *             size (varint) · name                                unless OUTSIDE
 *             [ sum (8) ]                                         ADDEND; or the count, OUTSIDE
 *             [ size (varint) · value ]                           unless EMPTY, ADDEND or OUTSIDE
 * </pre>
 *
 * The actor is an index in the members. The distance counts from the HLC that is cleared of the actor, or from 0. That
 * HLC stays the same while the actor writes, so a change of one element leaves the bytes of the others alone.
 *
 * <p>The elements are <i>plain</i> if there are any, each is a value of the collection's type that does not end, and no
 * two have one place. The mark spares a {@link PackedHeader} its look at each of them.
 *
 * <p>Each state has one form, and others are refused. Pure.
 */
final class ElementsFormat {
    static final int SAME_EVENT = 1;
    static final int NEXT = 2;
    static final int ENDS = 4;
    private static final int OTHER_TYPE = 8;
    static final int EMPTY = 16;
    static final int ADDEND = 32;
    private static final int OUTSIDE = 64;
    private static final int KNOWN = SAME_EVENT | NEXT | ENDS | OTHER_TYPE | EMPTY | ADDEND | OUTSIDE;

    /** The flags that a packed element may have. */
    static final int PACKABLE = SAME_EVENT | NEXT | ENDS | EMPTY | ADDEND;

    /** The gap of an element that has the place of the one before. */
    static final long SAME_PLACE = -1;

    /** Of an element without its name and value: flags, version, type, gap, end, two sizes and a sum. */
    static final int ELEMENT_MAX = 1 + 5 + 10 + 1 + 10 + 8 + 5 + 5 + 8;

    /** Bytes of a version. */
    static final int VERSION_MAX = 5 + 10;

    /** The lowest bit of the number that has the count. */
    static final int PLAIN = 1;

    private ElementsFormat() {}

    static int countSize(int count) {
        return varintSize(count << 1);
    }

    static int putCount(byte[] target, int offset, int count, boolean arePlain) {
        return putVarint(target, offset, count << 1 | (arePlain ? PLAIN : 0));
    }

    static int readCountAndPlain(ByteSource in) {
        return in.varint(ContextFormat.MAX_COUNT << 1 | PLAIN);
    }

    private static boolean arePlain(Causal header) {
        Elements elements = header.elements();
        long before = -1;
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            if (element.kind != Element.VALUE
                    || element.type != header.type()
                    || element.endMillis != 0
                    || element.position == before) {
                return false;
            }
            before = element.position;
        }
        return elements.size() > 0;
    }

    /** The HLC from which the distances of an actor's elements count. */
    private static long baseHlc(Causal header, long actor) {
        int index = header.cleared.indexOf(actor);
        return index < 0 ? 0 : header.cleared.hlc(index);
    }

    static int putVersion(Causal header, long hlc, long actor, byte[] target, int offset) {
        int at = putVarint(target, offset, header.context.members.indexOf(actor));
        return putVarint(target, at, hlc - baseHlc(header, actor));
    }

    /** Leaves the elements packed if they are all of a small collection; otherwise it returns false. Reads nothing. */
    static boolean maybePack(Causal header, ByteSource in, int typeOffset, boolean isChecked) {
        int countOffset = in.offset();
        boolean isSound = isChecked || PackedCheck.passes(header, in);
        in.rewindTo(countOffset);
        return isSound && header.packed.read(in.bytes(), in.endOffset(), typeOffset, countOffset);
    }

    static long valueBytes(Causal header) {
        long bytes = 0;
        for (int i = 0; i < header.elements().size(); i++) {
            Element element = header.elements().get(i);
            bytes += element.nameSize + (element.kind == Element.VALUE ? element.valueSize : 0L);
        }
        return bytes;
    }

    /** No less than the size of the encoded elements. */
    static long sizeMax(Causal header) {
        Elements elements = header.elements();
        long size = 5 + ELEMENT_MAX * (long) elements.size();
        for (int i = 0; i < elements.size(); i++) {
            size += elements.get(i).nameSize + elements.get(i).valueSize;
        }
        return size;
    }

    private static int flags(Causal header, int index) {
        Element element = header.elements().get(index);
        Element before = index == 0 ? null : header.elements().get(index - 1);
        int flags = before != null && before.hlc == element.hlc && before.actor == element.actor ? SAME_EVENT : 0;
        flags |= element.endMillis != 0 ? ENDS : 0;
        flags |= element.type != header.type() ? OTHER_TYPE : 0;
        return switch (element.kind) {
            case Element.OUTSIDE -> flags | OUTSIDE;
            case Element.ADDEND -> flags | ADDEND | (gap(header.elements(), index) == 0 ? NEXT : 0);
            default -> flags | (element.valueSize == 0 ? EMPTY : 0) | (gap(header.elements(), index) == 0 ? NEXT : 0);
        };
    }

    /** Places left out between an element and the one before; -1 when both have the same. */
    private static long gap(Elements elements, int index) {
        Element before = index == 0 ? null : elements.get(index - 1);
        return elements.get(index).position - (before == null || before.kind == Element.OUTSIDE ? 0 : before.position + 1);
    }

    /** @param values whether with the bytes of names and values, or with their sizes only; returns where it ends */
    static int encode(Causal header, byte[] target, int offset, boolean values) {
        Elements elements = header.elements();
        int at = putCount(target, offset, elements.size(), arePlain(header));
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            int flags = flags(header, i);
            target[at++] = (byte) flags;
            if ((flags & SAME_EVENT) == 0) {
                at = putVersion(header, element.hlc, element.actor, target, at);
            }
            if ((flags & OTHER_TYPE) != 0) {
                target[at++] = (byte) element.type;
            }
            if ((flags & (NEXT | OUTSIDE)) == 0) {
                at = putVarint(target, at, gap(elements, i));
            }
            if ((flags & ENDS) != 0) {
                at = putLong(target, at, element.endMillis);
            }
            if ((flags & OUTSIDE) == 0) {
                at = putBytes(target, at, element.nameArray, element.nameOffset, element.nameSize, values);
            }
            if ((flags & (ADDEND | OUTSIDE)) != 0) {
                at = putLong(target, at, element.sum);
            } else if ((flags & EMPTY) == 0) {
                at = putBytes(target, at, element.valueArray, element.valueOffset, element.valueSize, values);
            }
        }
        return at;
    }

    private static int putBytes(byte[] target, int offset, byte[] array, int from, int size, boolean values) {
        int at = putVarint(target, offset, size);
        if (!values) {
            return at;
        }
        ShortBytes.copy(array, from, target, at, size);
        return at + size;
    }

    /**
     * Reads elements, and refuses those that no header has.
     *
     * @param isChecked whether they have been read before, and need not be looked at again
     * @throws IllegalArgumentException when the bytes are no elements of this header
     */
    static void decode(Causal header, ByteSource in, boolean isChecked) {
        int countAndPlain = readCountAndPlain(in);
        int count = countAndPlain >>> 1;
        Element before = null;
        for (int i = 0; i < count; i++) {
            int flags = in.u8();
            check((flags & ~KNOWN) == 0, "flags of an element");
            Element element = header.elements().append();
            readEvent(header, element, before, flags, in);
            int kind = (flags & OUTSIDE) != 0 ? Element.OUTSIDE : (flags & ADDEND) != 0 ? Element.ADDEND : Element.VALUE;
            int type = (flags & OTHER_TYPE) != 0 ? in.u8() : header.type();
            long position = kind == Element.OUTSIDE ? 0 : readPosition(before, flags, in);
            long end = (flags & ENDS) != 0 ? in.i64() : 0;
            check(((flags & ENDS) == 0) == (end == 0), "an element that ends never");
            element.set(element.hlc, element.actor, kind, type, position, end, 0);
            readContent(element, flags, in);
            before = isChecked ? element : checkElement(header, i, element, before, flags);
        }
        check(isChecked || arePlain(header) == ((countAndPlain & PLAIN) != 0), "a wrong mark of plain elements");
    }

    private static Element checkElement(
            Causal header, int index, Element element, @Nullable Element before, int flags) {
        boolean isKnown = header.context.members.covers(element.hlc, element.actor);
        check(flags(header, index) == flags && isKnown, "an element that could be said in fewer words");
        check(
                !header.cleared().covers(element.hlc, element.actor)
                        && !header.context.isThroughFloor(element.hlc, element.actor),
                "an element that is void");
        check(before == null || before.compareTo(element) < 0, "elements out of order");
        return element;
    }

    private static void readEvent(Causal header, Element element, @Nullable Element before, int flags, ByteSource in) {
        if ((flags & SAME_EVENT) != 0) {
            check(before != null, "the event of no element");
            if (before != null) {
                element.hlc = before.hlc;
                element.actor = before.actor;
            }
            return;
        }
        VersionVector members = header.context.members;
        int index = in.varint(members.size() - 1);
        long base = baseHlc(header, members.actor(index));
        long distance = in.varlong();
        check(Long.compareUnsigned(distance, members.hlc(index) - base) <= 0, "an element of an unknown change");
        element.hlc = base + distance;
        element.actor = members.actor(index);
    }

    private static long readPosition(@Nullable Element before, int flags, ByteSource in) {
        long first = before == null || before.kind == Element.OUTSIDE ? 0 : before.position + 1;
        long position = (flags & NEXT) != 0 ? first : first + in.varlong();
        check(position >= 0, "the place of an element");
        return position;
    }

    private static void readContent(Element element, int flags, ByteSource in) {
        if (element.kind != Element.OUTSIDE) {
            int size = in.varint(Integer.MAX_VALUE);
            element.name(in.bytes(), in.skip(size), size);
        }
        if (element.kind != Element.VALUE) {
            element.sum = in.i64();
        } else if ((flags & EMPTY) == 0) {
            int size = in.varint(Integer.MAX_VALUE);
            element.value(in.bytes(), in.skip(size), size);
        }
    }
}
