package io.ringtail.cluster.replica;

import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;

/**
 * Applies a change of some bytes of a large value to the record that a replica holds, if that is possible.
 *
 * <p>The result must be what a write of the whole value would have left. So the replica must hold exactly the version
 * that the change is based on, and nothing later than the change, such as an expiry that another node has set.
 * Otherwise it asks for the whole record.
 *
 * <p>Confined to the loop whose session it uses.
 */
final class HeldValues {
    private final Record held = new Record();

    /**
     * Changes a part of a value. The caller holds the store's write lock.
     *
     * @return {@link Acceptance#COLD} when the whole record is needed: the value is not held in that version, or not in
     * memory
     */
    Acceptance patch(StoreSession session, SettledTimes times, Key key, ValuePatch patch) throws IOException {
        long closed = times.closed();
        if (closed != 0 && Long.compareUnsigned(patch.hlc(), closed) <= 0) {
            return session.refuse(closed, StoreSession.CLOSED_ACTOR);
        }
        if (session.get(key, held, ValuePart.NONE, false) != Lookup.FOUND || held.isCausal() || !held.hasValue()) {
            return Acceptance.COLD;
        }
        int order = Record.compareVersion(patch.hlc(), patch.actor(), held.hlc(), held.actor());
        if (order < 0) {
            return session.refuse(held.hlc(), held.actor());
        }
        if (order == 0) {
            // It has come twice.
            return Acceptance.ACCEPTED;
        }
        // A value grows by no more than the bytes that were sent for it.
        boolean fits = patch.isOf(held)
                && Long.compareUnsigned(held.maxHlc(), patch.hlc()) < 0
                && patch.start() <= held.wholeValueSize();
        return fits && session.patch(key, patch, false) ? Acceptance.ACCEPTED : Acceptance.COLD;
    }
}
