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
 *
 * In a cluster that has settled deletions the header has a floor behind its flags, which moves the rest by 16 bytes.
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
    private static final int FLOOR_SIZE = 16;

    private UsualHeader() {}

    /** Whether the record in {@code bytes[0, size)}, which this process has written, is such a header. */
    static boolean matches(byte[] bytes, int size) {
        if (size <= ELEMENTS || bytes[0] != CausalFormat.KIND_ELEMENTS
                || (bytes[FLAGS] & ~ContextFormat.FLAG_FLOOR) != 0) {
            return false;
        }
        int shift = shiftOf(bytes);
        return size > shift + ELEMENTS
                && bytes[shift + VECTOR] == 1
                && bytes[shift + COUNTS] == 0
                && bytes[shift + MEMBERS] == 1
                && bytes[shift + CLEARED] == 1
                && bytes[shift + SIBLINGS] == 1
                && bytes[shift + SIBLINGS + 1] == (CausalFormat.COLLECTION | CausalFormat.LATEST)
                && (bytes[shift + ELEMENTS] & ElementsFormat.PLAIN) != 0;
    }

    private static int shiftOf(byte[] bytes) {
        return bytes[FLAGS] == 0 ? 0 : FLOOR_SIZE;
    }

    /** Decodes a header that {@link #matches}. Its elements stay packed. */
    static void decode(Causal into, byte[] bytes, int size) {
        Context context = into.clear().context;
        int shift = shiftOf(bytes);
        if (shift != 0) {
            context.raiseFloor((long) LONG.get(bytes, FLAGS + 1), (long) LONG.get(bytes, FLAGS + 1 + Long.BYTES));
        }
        long actor = (long) LONG.get(bytes, shift + VECTOR + 1);
        long begunHlc = hlcIn(bytes, shift + VECTOR);
        context.vector.append(actor, begunHlc);
        context.type = bytes[shift + TYPE] & 0xFF;
        context.members.append(actor, hlcIn(bytes, shift + MEMBERS));
        into.cleared.append(actor, hlcIn(bytes, shift + CLEARED));
        into.append().set(begunHlc, actor, false, bytes, 0, 0).beginCollection();
        boolean ignored = into.packed.read(bytes, size, shift + TYPE, shift + ELEMENTS);
    }

    private static long hlcIn(byte[] bytes, int vectorOffset) {
        return (long) LONG.get(bytes, vectorOffset + 1 + Long.BYTES);
    }
}
