package io.ringtail.engine.record;

import static io.ringtail.engine.record.ElementsFormat.ADDEND;
import static io.ringtail.engine.record.ElementsFormat.EMPTY;
import static io.ringtail.engine.record.ElementsFormat.ENDS;
import static io.ringtail.engine.record.ElementsFormat.NEXT;
import static io.ringtail.engine.record.ElementsFormat.PACKABLE;
import static io.ringtail.engine.record.ElementsFormat.PLAIN;
import static io.ringtail.engine.record.ElementsFormat.SAME_EVENT;
import static io.ringtail.engine.record.ElementsFormat.SAME_PLACE;

/**
 * Checks the bytes of elements that another node has written, without decoding them. It lets pass nothing that {@link
 * ElementsFormat#decode} refuses. What does not pass is decoded, and may still be sound. Pure.
 */
final class PackedCheck {
    /** So that no sum of gaps overflows. */
    private static final long GAP_MAX = 1L << 40;

    private PackedCheck() {}

    /**
     * @param header has all but its elements
     * @throws IllegalArgumentException if the bytes end too early
     */
    static boolean passes(Causal header, ByteSource in) {
        VersionVector members = header.context.members;
        // Each cleared change is known, so two vectors of one size have their actors at the same indexes.
        if (header.cleared.size() != members.size()) {
            return false;
        }
        int countAndPlain = ElementsFormat.readCountAndPlain(in);
        boolean arePlain = true;
        long hlc = 0;
        int actor = -1;
        for (int i = 0; i < countAndPlain >>> 1; i++) {
            int flags = in.u8();
            long hlcBefore = hlc;
            if ((flags & SAME_EVENT) == 0) {
                int actorBefore = actor;
                actor = in.varint(members.size() - 1);
                long voidHlc = header.cleared.hlc(actor);
                hlc = voidHlc + in.varlong();
                if (!isLater(hlc, voidHlc)
                        || isLater(hlc, members.hlc(actor))
                        || (hlc == hlcBefore && actor == actorBefore)) {
                    return false;
                }
            }
            if (actor < 0 || (flags & ~PACKABLE) != 0) {
                return false;
            }
            if ((flags & NEXT) == 0) {
                long gap = in.varlong();
                if (!(gap == SAME_PLACE ? i > 0 && isLater(hlc, hlcBefore) : gap > 0 && gap < GAP_MAX)) {
                    return false;
                }
                arePlain &= gap != SAME_PLACE;
            }
            if (!passesContent(flags, in)) {
                return false;
            }
            arePlain &= (flags & (ENDS | ADDEND)) == 0;
        }
        return actor >= 0 && in.offset() == in.endOffset() && arePlain == ((countAndPlain & PLAIN) != 0);
    }

    private static boolean passesContent(int flags, ByteSource in) {
        if ((flags & ENDS) != 0 && in.i64() == 0) {
            return false;
        }
        int ignored = in.skip(in.varint(Integer.MAX_VALUE));
        if ((flags & EMPTY) != 0) {
            return (flags & ADDEND) == 0;
        }
        int size = (flags & ADDEND) != 0 ? Long.BYTES : in.varint(Integer.MAX_VALUE);
        ignored = in.skip(size);
        return size > 0;
    }

    private static boolean isLater(long hlc, long other) {
        return Long.compareUnsigned(hlc, other) > 0;
    }
}
