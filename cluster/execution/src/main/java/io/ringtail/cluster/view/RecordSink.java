package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Takes records, in their order. Confined to its thread. */
public interface RecordSink {
    /** Writes a record. It is whole if it was made of all that is held of the key. */
    void write(Key key, Record record, boolean isWhole);

    /** Writes the tombstones of pages. The header of their collection has been written. */
    default void bury(FreedPages pages) {
        Key key = new Key();
        Record tombstone = pages.tombstone();
        for (int i = 0; i < pages.ids().size(); i++) {
            write(pages.key(i, key), tombstone, true);
        }
    }
}
