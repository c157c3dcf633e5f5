package io.ringtail.cluster.settle;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.HeaderAbove;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Filters a scan that serves other replicas: leaves out what compaction may have deleted elsewhere already, so that it
 * does not count as a difference. For members of a collection the header decides. The scan meets the header before
 * them, or looks it up when it begins among them.
 *
 * <p>A member that its header voids is left out, whether it is settled or not. A replica that lacks the header may
 * report the member, and learns of the header then. Two replicas with the same header leave out the same members.
 *
 * <p>One for each scan, confined to its thread, which may wait for the disk.
 */
public final class Forgotten {
    private final Store store;
    private final SettledTimes times;
    private final HeaderAbove above = new HeaderAbove();

    public Forgotten(Store store, SettledTimes times) {
        this.store = store;
        this.times = times;
    }

    /** Whether nothing is to be told of what the walk stands at. */
    public boolean is(Key key, Record record) {
        return times.byPartition().isForgotten(key.token(), through(key, record));
    }

    /**
     * Up to which time its partition has to be settled for what the walk stands at to be forgotten;
     * {@link SettledTimes#NEVER}, or {@link SettledTimes#ALREADY}.
     */
    public long through(Key key, Record record) {
        if (!HeaderAbove.isMember(key)) {
            above.meet(key, record);
            return times.forgottenThrough(record);
        }
        if (!record.isCausal()) {
            return times.forgottenThrough(record);
        }
        if (!above.isAbove(key)) {
            above.begin(key);
            lookFor(above.key());
        }
        boolean isVoidDelta = Delta.isKey(key) && TreeHeader.voids(above.record(), key, record);
        return isVoidDelta ? SettledTimes.ALREADY : times.forgottenThrough(above.record(), record);
    }

    /**
     * Begins a walk behind a key, a member's: what stands above it, which may be nothing. It is under
     * {@link #keyAbove}.
     */
    public Record beginBehind(Key member) {
        above.begin(member);
        lookFor(above.key());
        return above.record();
    }

    public Key keyAbove() {
        return above.key();
    }

    private void lookFor(Key header) {
        Record held = new Record();
        try (StoreSession session = store.session()) {
            if (session.get(header, held, true) == Lookup.FOUND) {
                above.merge(held);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
