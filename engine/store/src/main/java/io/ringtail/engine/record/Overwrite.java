package io.ringtail.engine.record;

import static io.ringtail.engine.record.Numbers.LONG;

/**
 * Tells from the first bytes of a stored causal record that a merge with a new record would leave nothing of it. That
 * is so when a field of a large hash is set again, or a member of a large set is removed. Pure.
 */
public final class Overwrite {
    /** So many bytes hold the context of a record with a floor and six actors. */
    public static final int HEAD_BYTES = 128;

    private static final int FLAGS = 1;
    private static final int VERSION_BYTES = 2 * Long.BYTES;

    private Overwrite() {}

    /**
     * Whether merging {@code written} into a stored record yields {@code written}. False if only the merge can tell,
     * as for headers and for counts.
     *
     * @param head the first {@code size} bytes of the stored record, in {@link CausalFormat}: all, or {@value
     *     #HEAD_BYTES}
     */
    public static boolean isTotal(Causal written, byte[] head, int size) {
        if (written.type() != 0
                || written.siblingCount() == 0
                || head[0] != CausalFormat.KIND_CAUSAL
                || (head[FLAGS] & ~ContextFormat.FLAG_FLOOR) != 0) {
            return false;
        }
        Context seen = written.context;
        // The stored record may have superseded a sibling that is not later than all that it knows.
        long oldestHlc = written.sibling(written.siblingCount() - 1).hlc;
        int at = FLAGS + 1;
        if (head[FLAGS] != 0) {
            long hlc = (long) LONG.get(head, at);
            long actor = (long) LONG.get(head, at + Long.BYTES);
            if (!seen.isThroughFloor(hlc, actor) || Long.compareUnsigned(hlc, oldestHlc) >= 0) {
                return false;
            }
            at += VERSION_BYTES;
        }
        int countsOffset = at + 1 + Byte.toUnsignedInt(head[at]) * VERSION_BYTES;
        if (countsOffset >= size || head[countsOffset] != 0) {
            return false;
        }
        for (at++; at < countsOffset; at += VERSION_BYTES) {
            long actor = (long) LONG.get(head, at);
            long hlc = (long) LONG.get(head, at + Long.BYTES);
            boolean isSeen = seen.vector.covers(hlc, actor) || seen.isThroughFloor(hlc, actor);
            if (!isSeen || Long.compareUnsigned(hlc, oldestHlc) >= 0) {
                return false;
            }
        }
        return true;
    }
}
