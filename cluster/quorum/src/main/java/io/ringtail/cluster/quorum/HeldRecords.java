package io.ringtail.cluster.quorum;

import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole records that this node holds for {@link Writes} that have sent no more than a part: at once when they are
 * in memory, else on a thread that may wait for the disk.
 *
 * <p>Confined to the loop.
 */
final class HeldRecords {
    private final ReplicaData data;
    private final Loop loop;
    private final Outboxes outboxes;

    /** Told of what is held, on the loop. */
    interface Reader {
        /** @param held valid until this returns; empty when nothing is held; null when it cannot be read */
        void read(Key key, @Nullable Record held);
    }

    HeldRecords(ReplicaData data, Loop loop, Outboxes outboxes) {
        this.data = data;
        this.loop = loop;
        this.outboxes = outboxes;
    }

    /**
     * Reads a record; {@code reader} is told of one in memory before this returns, else in a later turn. The key is
     * copied.
     */
    void read(Key key, Reader reader) {
        Key copied = new Key().setEncoded(key.bytes(), 0, key.size());
        // Not one that is kept: such a value is large.
        Record held = new Record();
        if (data.read(copied, held)) {
            reader.read(copied, held);
            return;
        }
        Consumer<@Nullable Record> later = found -> {
            outboxes.beginTurn();
            reader.read(copied, found);
        };
        if (!loop.offload(() -> data.tryReadWaiting(copied, ValuePart.ALL), later)) {
            loop.execute(() -> later.accept(null));
        }
    }
}
