package io.ringtail.cluster.execution;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;

/** Takes the staged changes of a command, in their order. Confined to its thread. */
public interface ChangeSink {

    /** Writes the tombstones of pages. */
    default void bury(FreedPages pages) {
        Key key = new Key();
        Record tombstone = pages.tombstone();
        for (int i = 0; i < pages.ids().size(); i++) {
            write(pages.key(i, key), tombstone, true);
        }
    }

    /** Writes a record. It is whole if it was made of all that is held of the key. */
    void write(Key key, Record record, boolean isWhole);

    void patch(Key key, ValuePatch patch);

    void clear(int database, long hlc);
}
