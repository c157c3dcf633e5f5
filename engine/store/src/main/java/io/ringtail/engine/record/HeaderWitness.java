package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decodes and encodes whole headers, as a witness of the {@link Shortcut}s that work on their bytes. Stateless. */
final class HeaderWitness {
    private HeaderWitness() {}

    /** Decodes a packed header with all checks. The header itself stays packed. */
    static Causal decode(Causal header) {
        Causal plain = new Causal();
        byte[] bytes = header.packed.bytes;
        CausalFormat.decode(plain, new ByteSource().set(bytes, 1, header.packed.size - 1), bytes[0], false);
        return plain;
    }

    /** The record of a usual header also takes for granted that it shows elements, and that nothing expires. */
    static void checkUsual(Causal quick) {
        Causal plain = decode(quick);
        Shortcut.USUAL_HEADER.check(
                quick.context.isSameAs(plain.context)
                        && quick.cleared.isSameAs(plain.cleared)
                        && quick.sibling(0).isSameAs(plain.sibling(0))
                        && quick.elementCount() == plain.elementCount()
                        && quick.packed.typeOffset == CausalFormat.typeOffset(plain)
                        && !plain.hasEnds()
                        && plain.latestChange(0) == 0
                        && plain.filled(0, 0) > 0,
                () -> "it reads " + quick.context + " from " + plain);
    }

    static byte[] changed(Causal header, long hlc, long actor, ElementChanges changes, Context seen, long nowMillis) {
        Causal plain = decode(header);
        plain.changeCollection(hlc, actor, changes.type().id(), changes.leavesAny(), seen, false, nowMillis);
        plain.elements().apply(hlc, actor, changes, seen, nowMillis, true);
        return encode(plain);
    }

    static byte[] expired(Causal header, long hlc, long actor, long endMillis, long nowMillis) {
        Causal plain = decode(header);
        plain.expire(hlc, actor, endMillis, nowMillis);
        return encode(plain);
    }

    static void checkSpliced(Causal quick, byte[] plain) {
        Shortcut.SPLICED_HEADER.compareBytes(quick.packed.bytes, quick.packed.size, plain);
    }

    private static byte[] encode(Causal header) {
        byte[] bytes = new byte[(int) CausalFormat.sizeMax(header)];
        return Arrays.copyOf(bytes, CausalFormat.encode(header, bytes, 0, true));
    }

    /** A walk over packed elements shows each of them, and takes all their names for different. */
    static void checkWalk(Causal header, long nowMillis) {
        PackedCursor cursor = new PackedCursor();
        List<ByteBuffer> quick = new ArrayList<>();
        for (header.packed.begin(cursor); cursor.next(); ) {
            quick.add(ByteBuffer.wrap(cursor.bytes, cursor.nameOffset, cursor.nameSize));
            quick.add(valueAt(cursor));
        }
        List<ByteBuffer> plain = new ArrayList<>();
        Set<ByteBuffer> names = new HashSet<>();
        for (Element element : shown(header, nowMillis)) {
            ByteBuffer name = ByteBuffer.wrap(element.nameArray, element.nameOffset, element.nameSize);
            if (names.add(name)) {
                plain.add(name);
                plain.add(valueOf(element));
            }
        }
        Shortcut.PACKED_ELEMENTS.check(quick.equals(plain), () -> "a walk misreads " + decode(header));
    }

    /** @param found null if the search has found no element of the name */
    static void checkSearch(
            Causal header, long nowMillis, @Nullable PackedCursor found, byte[] name, int offset, int size) {
        List<ByteBuffer> plain = new ArrayList<>();
        for (Element element : shown(header, nowMillis)) {
            if (element.hasName(name, offset, size)) {
                plain.add(valueOf(element));
            }
        }
        Shortcut.PACKED_ELEMENTS.check(
                plain.equals(found == null ? List.of() : List.of(valueAt(found))),
                () -> "a search misreads " + decode(header));
    }

    private static List<Element> shown(Causal header, long nowMillis) {
        Causal plain = decode(header);
        List<Element> shown = new ArrayList<>();
        for (int i = 0; i < plain.elementCount(); i++) {
            if (plain.shows(plain.elements().get(i), plain.collectionEndMillis(), nowMillis)) {
                shown.add(plain.elements().get(i));
            }
        }
        return shown;
    }

    private static ByteBuffer valueAt(PackedCursor cursor) {
        return ByteBuffer.wrap(cursor.bytes, cursor.valueOffset(), cursor.valueSize);
    }

    private static ByteBuffer valueOf(Element element) {
        return ByteBuffer.wrap(element.valueArray, element.valueOffset, element.valueSize);
    }
}
