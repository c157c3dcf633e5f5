package io.ringtail.engine;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.sstable.Sstable;

/**
 * Reads a store for the witness of a {@link io.ringtail.engine.record.Shortcut}. It takes no lock, and tells afterwards
 * whether another thread has come in between. Made for one comparison; confined to its thread.
 */
public final class PlainReads {
    private final Store store;
    private final SlotChanges.Counts before;
    private final long tablesBefore;
    private boolean hasMetDamage;

    public PlainReads(Store store) {
        this.store = store;
        before = store.changes().counts();
        tablesBefore = tablesHash(store);
    }

    /** Changes with each flush and compaction. Both may drop dead versions, and tell nobody. */
    public static long tablesHash(Store store) {
        View view = store.parts().memtables.view();
        long hash = System.identityHashCode(view.memtables.getLast());
        for (Sstable table : view.tableArray) {
            hash = hash * 1_000_003 + table.fileId();
        }
        return hash;
    }

    /** The merge of all that the store holds of a key. */
    public Record read(Key key) {
        Record all = LookupWitness.read(store.parts().memtables, key);
        if (all == null) {
            hasMetDamage = true;
            return new Record();
        }
        Remains.drop(all);
        return all;
    }

    /** Whether a slot has stayed as it was when this object was made. */
    public boolean isUndisturbed(int slot) {
        // A writer counts its change before it unlocks, so the count is looked at last.
        return !hasMetDamage
                && !store.parts().writes.isDiscarding
                && !store.spills().isMerging()
                && !store.writeLock().isHeldByOther(Stripes.ofToken(HashSlot.firstToken(slot)))
                && tablesHash(store) == tablesBefore
                && !store.changes().isChangedSince(before.at(slot), slot);
    }
}
