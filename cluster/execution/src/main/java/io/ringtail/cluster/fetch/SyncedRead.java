package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.engine.record.Record;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A record from this node's store, which other replicas have been asked to confirm. Confined to its event loop. */
record SyncedRead(Record record, ReadGroup confirmation) {
    /** A read that a job has made before it had the lock of the key, and the slot's stamp just before that read. */
    record Early(SyncedRead read, Stamp stamp) {}

    /** @param told gets null if the record is in doubt. It is called at once if all replicas have answered */
    void whenDone(Consumer<@Nullable Record> told) {
        Runnable tell = () -> told.accept(confirmation.isDoubtful() ? null : record);
        if (confirmation.isDone()) {
            tell.run();
        } else {
            confirmation.whenDone(tell);
        }
    }
}
