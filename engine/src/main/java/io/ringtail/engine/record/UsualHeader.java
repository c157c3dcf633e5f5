package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.LONG;

/**
 * Reads the header that most small collections have: one actor has written it, nothing in it ends, and its elements
 * are plain. In {@link CausalFormat} all parts of such a header are at fixed offsets. Pure.
 *
 * <pre>
 *    0  kind 4 · no flags
 *    2  vector:   1 · actor (8) · HLC (8)
 *   19  no counts · type
 *   21  members:  1 · actor (8) · HLC (8)
 *   38  cleared:  1 · actor (8) · HLC (8)
 *   55  siblings: 1 · the beginning of the collection, at the vector's HLC · actor 0
 *   58  elements
 * </pre>
 */
final class UsualHeader {
    private static final int FLAGS = 1;
    private static final int VECTOR = 2;
    private static final int COUNTS = 19;
    private static final int TYPE = 20;
    private static final int MEMBERS = 21;
    private static final int CLEARED = 38;
    private static final int SIBLINGS = 55;
    private static final int ELEMENTS = 58;

    private UsualHeader() {}

    /** Whether the record in {@code bytes[0, size)}, which this process has written, is such a header. */
    static boolean matches(byte[] bytes, int size) {
        return size > ELEMENTS
                && bytes[0] == CausalFormat.KIND_ELEMENTS
                && bytes[FLAGS] == 0
                && bytes[VECTOR] == 1
                && bytes[COUNTS] == 0
                && bytes[MEMBERS] == 1
                && bytes[CLEARED] == 1
                && bytes[SIBLINGS] == 1
                && bytes[SIBLINGS + 1] == (CausalFormat.COLLECTION | CausalFormat.LATEST)
                && (bytes[ELEMENTS] & ElementsFormat.PLAIN) != 0;
    }

    /** Decodes a header that {@link #matches}. Its elements stay packed. */
    static void decode(Causal into, byte[] bytes, int size) {
        Context context = into.clear().context;
        long actor = (long) LONG.get(bytes, VECTOR + 1);
        long begunHlc = hlcIn(bytes, VECTOR);
        context.vector.append(actor, begunHlc);
        context.type = bytes[TYPE] & 0xFF;
        context.members.append(actor, hlcIn(bytes, MEMBERS));
        into.cleared.append(actor, hlcIn(bytes, CLEARED));
        into.append().set(begunHlc, actor, false, bytes, 0, 0).beginCollection();
        into.packed.set(bytes, size, TYPE, ELEMENTS, PackedCursor.varint(bytes, ELEMENTS) >>> 1);
    }

    private static long hlcIn(byte[] bytes, int vectorOffset) {
        return (long) LONG.get(bytes, vectorOffset + 1 + Long.BYTES);
    }
}
