package io.ringtail.engine.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes and encodes whole headers, as a witness of the {@link Shortcut}s that work on their bytes. Stateless. */
final class HeaderWitness {
    private HeaderWitness() {}

    /** Decodes a packed header with all checks. The header itself stays packed. */
    static Causal decode(Causal header) {
        Causal plain = new Causal();
        byte[] bytes = header.packed.bytes;
        CausalFormat.decode(plain, new ByteSource().set(bytes, 1, header.packed.size - 1), bytes[0], false, false);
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

    static byte[] changed(
            Causal header, long hlc, long actor, ElementChanges changes, Context seen, boolean begins, long nowMillis) {
        Causal plain = decode(header);
        plain.changeCollection(hlc, actor, changes.type().id(), changes.leavesAny(), seen, begins, nowMillis);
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

    static void checkOverwritten(Causal quick, byte[] plain) {
        byte[] bytes = encode(quick);
        Shortcut.OVERWRITTEN_RECORD.compareBytes(bytes, bytes.length, plain);
    }

    private static byte[] encode(Causal header) {
        byte[] bytes = new byte[(int) CausalFormat.sizeMax(header)];
        return Arrays.copyOf(bytes, CausalFormat.encode(header, bytes, 0, true));
    }

    static void checkSound(Causal header) {
        try {
            Causal ignored = decode(header);
        } catch (IllegalArgumentException e) {
            Shortcut.PACKED_ELEMENTS.check(false, () -> "it takes a header with " + e.getMessage());
        }
    }

    static void checkCount(Causal header, long nowMillis, int count) {
        Shortcut.PACKED_ELEMENTS.check(
                new ShownElements().of(decode(header), nowMillis).count() == count,
                () -> "it counts " + count + " in " + decode(header));
    }

    /** @param found null if the search has found no element of the name */
    static void checkSearch(
            Causal header, long nowMillis, @Nullable NamedValue found, byte[] name, int offset, int size) {
        ShownElements plain = new ShownElements().of(decode(header), nowMillis);
        Shortcut.PACKED_ELEMENTS.check(
                contentOf(found).equals(contentOf(plain.find(name, offset, size) ? plain : null)),
                () -> "a search misreads " + decode(header));
    }

    /** Compares all names, values and expiries in their order. */
    static void checkWalk(Causal header, long nowMillis) {
        ShownElements quick = new ShownElements().of(header, nowMillis);
        ShownElements plain = new ShownElements().of(decode(header), nowMillis);
        boolean areSame = true;
        for (boolean hasNext = true; areSame && hasNext; ) {
            hasNext = quick.nextPacked();
            areSame = contentOf(hasNext ? quick : null).equals(contentOf(plain.next() ? plain : null));
        }
        Shortcut.PACKED_ELEMENTS.check(areSame, () -> "a walk misreads " + decode(header));
    }

    private static List<?> contentOf(@Nullable NamedValue shown) {
        return shown == null
                ? List.of()
                : List.of(
                        ByteBuffer.wrap(shown.nameArray, shown.nameOffset, shown.nameSize),
                        ByteBuffer.wrap(shown.valueArray, shown.valueOffset, shown.valueSize),
                        shown.endMillis);
    }
}
