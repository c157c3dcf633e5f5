package io.ringtail.engine.record;

/**
 * Shortens the vector of a causal record, the oldest actors first. An actor stays while the record holds a sibling, an
 * expiry or a count of it. Pure.
 */
final class ActorPruning {
    private ActorPruning() {}

    /** Forgets actors. A merge with an earlier copy brings them back, and may bring what they had written. */
    static void forget(Causal record, int maxActors) {
        VersionVector vector = record.context.vector;
        for (int oldest; vector.size() > maxActors && (oldest = oldestSpare(record)) >= 0; ) {
            vector.remove(oldest);
        }
    }

    /** Replaces actors by an entry for {@linkplain Context#ANY_ACTOR all actors}, which no merge undoes. */
    static void summarize(Causal record, int maxActors) {
        VersionVector vector = record.context.vector;
        for (int oldest; vector.size() > maxActors && (oldest = oldestSpare(record)) >= 0; ) {
            vector.raise(Context.ANY_ACTOR, vector.hlc(oldest));
            dropSummarized(record);
        }
    }

    /** Leaves out what the entry for all actors says as well, so that equal states have equal bytes. */
    static void dropSummarized(Causal record) {
        VersionVector vector = record.context.vector;
        int summary = vector.size() < 2 ? -1 : vector.indexOf(Context.ANY_ACTOR);
        if (summary < 0) {
            return;
        }
        long throughHlc = vector.hlc(summary);
        for (int i = vector.size() - 1; i >= 0; i--) {
            if (isNeeded(record, vector.actor(i))) {
                vector.raise(vector.actor(i), throughHlc);
            } else if (Long.compareUnsigned(vector.hlc(i), throughHlc) <= 0) {
                vector.remove(i);
            }
        }
    }

    /** The index of the oldest actor that may go; -1 if all are needed. */
    private static int oldestSpare(Causal record) {
        VersionVector vector = record.context.vector;
        int oldest = -1;
        for (int i = 0; i < vector.size(); i++) {
            boolean isOlder = oldest < 0 || vector.compare(i, vector.hlc(oldest), vector.actor(oldest)) < 0;
            if (isOlder && !isNeeded(record, vector.actor(i))) {
                oldest = i;
            }
        }
        return oldest;
    }

    private static boolean isNeeded(Causal record, long actor) {
        if (actor == Context.ANY_ACTOR || record.context.counts.indexOf(actor) >= 0) {
            return true;
        }
        for (int i = 0; i < record.siblingCount(); i++) {
            Sibling sibling = record.sibling(i);
            boolean isWriter = sibling.actor == actor && !record.context.isFloor(sibling.hlc, actor);
            if (isWriter || sibling.superseded.indexOf(actor) >= 0) {
                return true;
            }
            for (int entry = 0; entry < sibling.expiries.size(); entry++) {
                if (sibling.expiries.actor(entry) == actor) {
                    return true;
                }
            }
        }
        return false;
    }
}
