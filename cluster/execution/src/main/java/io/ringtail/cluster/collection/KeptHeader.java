package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.Overlay;
import io.ringtail.engine.PlainReads;
import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Appearance;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.Witnesses;

/**
 * The header that a thread has read or written last. On a node alone the next command on the same collection finds it
 * here, decoded, unless its hash slot has changed since. Confined to its thread.
 */
final class KeptHeader {
    private static final long NOT_KEPT = -1;

    final Key key = new Key();
    final Record record = new Record();

    private final Overlay overlay;
    private final Store store;
    private final SlotChanges changes;

    /** How many changes its stripe had when the record was right. */
    private long keptAt = NOT_KEPT;

    KeptHeader(Overlay overlay, Store store) {
        this.overlay = overlay;
        this.store = store;
        this.changes = store.changes();
    }

    /** Returns whether the record is still what it was. */
    boolean read(Key of) {
        overlay.section().cover(of);
        overlay.saveDeferred(of);
        boolean showsStore = overlay.mayCommitEarly()
                && overlay.versions() == null
                && !overlay.changes().touch(of);
        PlainReads plain = Witnesses.ARE_ON && showsStore ? new PlainReads(store) : null;
        if (showsStore && keptAt != NOT_KEPT && of.isSame(key) && !changes.isChangedSince(keptAt, of.slot())) {
            overlay.section().checkExpiry(of, record);
            if (plain != null) {
                witness(plain);
            }
            return true;
        }
        long before = changes.countAt(of.slot());
        forget();
        key.setEncoded(of.bytes(), 0, of.size());
        overlay.read(of, record, ValuePart.ALL);
        keptAt = showsStore ? before : NOT_KEPT;
        return false;
    }

    private void witness(PlainReads plain) {
        Record stored = plain.read(key);
        if (plain.isUndisturbed(key.slot())) {
            long nowMillis = record.hasEnds() ? overlay.section().nowMillis() : 0;
            Shortcut.KEPT_HEADER.compare(key, Appearance.of(record, nowMillis), Appearance.of(stored, nowMillis));
        }
    }

    /** Whether the record is the live pointer of a collection of a type. */
    boolean pointsTo(CollectionType type) {
        return record.isCausal()
                && record.causal().hasPointer()
                && record.isLive(record.hasEnds() ? overlay.section().nowMillis() : 0)
                && record.collectionType() == type;
    }

    /** The record is about to be changed. */
    void forget() {
        keptAt = NOT_KEPT;
    }

    /** The changed record has been written, and the thread is still in the exclusive section. */
    void written() {
        boolean isStored = overlay.mayCommitEarly() && !overlay.changes().touch(key);
        keptAt = isStored && record.isPacked() ? changes.countAt(key.slot()) : NOT_KEPT;
    }
}
