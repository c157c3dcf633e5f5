package io.ringtail.cluster.view;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Record;

/**
 * What {@code WATCH} has seen of a key that does not exist. A key that is created and then expires or is deleted leaves
 * a record with a later version. Immutable.
 *
 * @param throughHlc records up to this time are no change
 * @param awaitsTombstone whether the key had expired in a cluster. The next read deletes such a key, which is no change
 */
public record Absence(long throughHlc, boolean awaitsTombstone) {
    /** Replicas drop old tombstones at different times, so {@code EXEC} may find one that {@code WATCH} has not. */
    private static final long OLD_MILLIS = 5000;

    /** @param found what a read of the key has left; may be empty */
    public static Absence of(Record found, DataView data) {
        long oldHlc = HybridLogicalClock.lastOf(Math.max(0, data.nowMillis() - OLD_MILLIS));
        long throughHlc = Long.compareUnsigned(found.maxHlc(), oldHlc) > 0 ? found.maxHlc() : oldHlc;
        return new Absence(throughHlc, !data.isAlone() && hasHeldValue(found) && !found.isLive(data.nowMillis()));
    }

    /** Whether the key, which does not exist now either, has not existed in between. */
    public boolean hasLasted(Record found) {
        // Replicas show the flush of a database as a tombstone of every key.
        return Long.compareUnsigned(found.maxHlc(), throughHlc) <= 0
                || found.maxActor() == StoreSession.FLOOR_ACTOR
                || (awaitsTombstone && !hasHeldValue(found));
    }

    private static boolean hasHeldValue(Record found) {
        return found.isLive(0);
    }
}
