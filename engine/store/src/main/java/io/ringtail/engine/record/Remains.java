package io.ringtail.engine.record;

import static io.ringtail.engine.record.Versions.isLongBefore;

import org.jspecify.annotations.Nullable;

/**
 * Keeps the remains of a key's earlier life out of its present life. Pure.
 *
 * <p>Replicas purge a dead record at different times, so a key may be written again by a node that cannot see what
 * another node still holds. A dead causal record is not neutral in a merge: its counts would be added to the new value,
 * and its elements would get the new collection's expiry. So a new life {@linkplain #bury begins with a floor}, which
 * hides all that may have been purged anywhere.
 *
 * <p>Releases up to 0.4.0 wrote no such floor. A store {@linkplain #drop drops} the remains from their records as it
 * reads them, where the versions tell the two lives apart. That only adds what the writer would have said, had it seen
 * the dead record, so the result merges with every other copy.
 *
 * <p>A floor at the time of the write would hide concurrent weak writes, so the floor is the horizon.
 */
public final class Remains {

    private Remains() {}

    /** Replaces a record that is empty, or has been dead since a horizon, by a tombstone of that time. */
    public static void bury(Record dead, long horizonHlc) {
        dead.clear().setTombstone(horizonHlc, Context.HORIZON_ACTOR);
    }

    /** Takes the remains out of a record that is the merge of all that a node has of its key. */
    public static void drop(Record merged) {
        if (!merged.causal) {
            return;
        }
        if (merged.state().siblingCount() > 1) {
            dropCollection(merged);
        }
        if (merged.state().siblingCount() > 0 && !merged.state().context.counts.isEmpty()) {
            dropCounts(merged);
        }
    }

    // ---- collections

    private static void dropCollection(Record merged) {
        Causal header = merged.state();
        for (int i = 0; i < header.siblingCount() - 1; i++) {
            Sibling beginning = header.sibling(i);
            if (beginning.collection && hadExpiredBefore(header, i)) {
                merged.causalState().endCollectionBefore(beginning.hlc);
                merged.settle();
                return;
            }
        }
    }

    /**
     * Whether a collection had expired when the one at an index began. A tree must still have its own root. If it has
     * none, a later write may have built on both trees, and needs the old pages.
     */
    private static boolean hadExpiredBefore(Causal header, int index) {
        long begunHlc = header.sibling(index).hlc;
        boolean hasOlder = false;
        boolean hasEnded = true;
        for (int i = index + 1; i < header.siblingCount(); i++) {
            if (header.sibling(i).collection) {
                hasOlder = true;
                hasEnded &= endsLongBefore(header.endMillis(i), begunHlc);
            }
        }
        boolean hasElements = false;
        for (int i = 0; hasOlder && i < header.elements().size(); i++) {
            Element element = header.elements().get(i);
            if (element.hlc < begunHlc) {
                hasElements = true;
                boolean hasOwnEnd = element.kind != Element.OUTSIDE && endsLongBefore(element.endMillis, begunHlc);
                if (!hasOwnEnd && !(hasEnded && isLongBefore(element.hlc, begunHlc))) {
                    return false;
                }
            }
        }
        return hasElements || (hasOlder && hasEnded && header.hasElementsOutside());
    }

    // ---- counters

    /**
     * Follows an increment. An actor goes on with the sum that it had in a counter's earlier life, and the value
     * notes that sum as superseded. A concurrent writer may know a later horizon, whose floor would take this note away
     * and leave the sum. So the note gets the time of the value.
     */
    public static void keepSupersededSum(Record counter, long actor) {
        for (int i = 0; counter.causal && i < counter.state().siblingCount(); i++) {
            Sibling value = counter.state().sibling(i);
            int index = value.superseded.indexOf(actor);
            if (index >= 0 && isLongBefore(value.superseded.hlc(index), value.hlc)) {
                counter.causalState();
                value.superseded.raise(actor, value.hlc - 1, value.superseded.sum(index));
                counter.settle();
            }
        }
    }

    private static void dropCounts(Record merged) {
        Causal state = merged.state();
        ActorCounts counts = state.context.counts;
        Sibling latest = state.sibling(0);
        int own = counts.indexOf(latest.actor);
        // A writer knows its own increments, unless they were forgotten. Then so were all others.
        boolean sawNothing = own >= 0 && latest.superseded.isEmpty() && isLongBefore(counts.hlc(own), latest.hlc);
        for (int i = 0; i < counts.size(); i++) {
            long actor = counts.actor(i);
            if (latest.superseded.indexOf(actor) >= 0) {
                continue;
            }
            boolean isDead =
                    isLongBefore(counts.hlc(i), latest.hlc) && (sawNothing || hadEnded(state, counts.hlc(i), actor));
            ActorCounts superseded = isDead ? counts : supersededBesideFloor(state, actor);
            if (superseded != null) {
                int index = superseded.indexOf(actor);
                merged.causalState();
                latest.superseded.raise(actor, superseded.hlc(index), superseded.sum(index));
                merged.settle();
            }
        }
    }

    /** Whether all older siblings were dead when the latest was written, and one of them had ended a count. */
    private static boolean hadEnded(Causal state, long countHlc, long actor) {
        long writtenHlc = state.sibling(0).hlc;
        boolean isEnded = false;
        for (int i = 1; i < state.siblingCount(); i++) {
            Sibling older = state.sibling(i);
            boolean hasExpired = endsLongBefore(state.endMillis(i), writtenHlc);
            if (!hasExpired && !(older.tombstone && isLongBefore(older.hlc, writtenHlc))) {
                return false;
            }
            isEnded |= hasExpired || older.superseded.find(countHlc, actor) >= 0;
        }
        return isEnded;
    }

    /** What a concurrent value has noted of an actor's sum: see {@link #keepSupersededSum}. */
    private static @Nullable ActorCounts supersededBesideFloor(Causal state, long actor) {
        for (int i = 1; state.context.hasHorizon() && i < state.siblingCount(); i++) {
            if (state.sibling(i).superseded.indexOf(actor) >= 0) {
                return state.sibling(i).superseded;
            }
        }
        return null;
    }

    private static boolean endsLongBefore(long endMillis, long hlc) {
        return endMillis > 0 && endMillis < hlc >>> 16 && isLongBefore(endMillis << 16, hlc);
    }
}
