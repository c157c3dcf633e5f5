package io.ringtail.cluster.submit;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the keys of blind writes at their level. Stateless; called on the loop of the writes. */
final class WrittenKeys {
    private WrittenKeys() {}

    /** A write whose key cannot be read keeps its state. */
    static void read(
            ShardLoop at,
            @Nullable ConsistencyLevel level,
            List<BlindWrite> writes,
            boolean versionsOnly,
            BiConsumer<BlindWrite, Record> found,
            Runnable then) {
        WriteGroup reads = new WriteGroup();
        reads.began();
        reads.whenDone(() -> at.later(0, then));
        for (BlindWrite write : writes) {
            Key key = write.key(new Key());
            ReadListener listener = (record, failure) -> {
                if (failure == null) {
                    found.accept(write, record);
                }
                reads.ended();
            };
            reads.began();
            try {
                ConsistencyLevel asked = at.node.shards().level(key, level, true);
                if (versionsOnly) {
                    at.quorums.readVersions(key, asked, at.loop.nanoTime(), listener);
                } else {
                    at.quorums.read(key, asked, listener);
                }
            } catch (QuorumException | UncheckedIOException e) {
                reads.ended();
            }
        }
        reads.ended();
    }
}
