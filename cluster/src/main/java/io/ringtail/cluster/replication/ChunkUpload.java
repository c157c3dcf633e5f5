package io.ringtail.cluster.replication;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.WriteKind;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stores {@link Chunks} at a majority of replicas, one after the other. No reader sees them, and the job has no effect
 * yet. From the commit of the entry that names them on, any leader can finish it. Confined to its loop.
 */
public final class ChunkUpload {
    /**
     * The chunks of a node that dies before its proposal go after this time. Those of an open entry stay, because
     * nothing that has expired is dropped while a replica holds an older entry.
     */
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final ShardLoop at;
    private final Chunks chunks;
    private final ChunkRecords records;
    private final WriteKind kind;

    /** @param changed a key of a strict keyspace that the chunks change */
    public ChunkUpload(ShardLoop at, Chunks chunks, Key changed, WriteKind kind) {
        this.at = at;
        this.chunks = chunks;
        this.kind = kind;
        records = ChunkRecords.of(changed, at.node.clock.tick(), at.node.actor, chunks.count(), chunks.tokens());
    }

    /** Calls one of the two in a later turn. After a failure nothing has changed. */
    public void begin(Runnable stored, Consumer<Failure> failed) {
        upload(
                0,
                stored,
                cause -> failed.accept(
                        cause.isOutcomeUnknown() ? new Failure.Refused("too few replicas have answered") : cause));
    }

    /** The time of the least version of the changes. */
    public long oldestMillis() {
        return HybridLogicalClock.millis(chunks.oldestHlc());
    }

    public Chunks chunks() {
        return chunks;
    }

    /** The job has ended. The replicas keep the chunks for the next leader unless the entry is void. */
    public void end(boolean isVoid) {
        chunks.close();
        if (isVoid) {
            records.delete(at, 0);
        }
    }

    private void upload(int index, Runnable stored, Consumer<Failure> failed) {
        if (index == records.count) {
            stored.run();
            return;
        }
        chunks.read(
                at,
                index,
                chunk -> records.write(at, index, index + 1, kind, hlc -> recordOf(chunk, hlc), failure -> {
                    if (failure == null) {
                        ChunkPace.of(at).thenRun(() -> upload(index + 1, stored, failed));
                    } else {
                        failed.accept(failure);
                    }
                }),
                failed);
    }

    private Record recordOf(byte[] chunk, long hlc) {
        return new Record()
                .setValue(hlc, at.node.actor, at.node.clock.nowMillis() + KEPT_MILLIS, chunk, 0, chunk.length);
    }

    /** Makes the chunks the changes of an entry. */
    public Draft nameIn(Draft entry) {
        entry.kind(kind);
        entry.chunks(records, chunks.oldestHlc());
        return entry;
    }
}
