package io.ringtail.cluster.replication;

import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Record;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@link Storing} for an entry that names {@link Chunks}: one chunk after the other. The proposer has them at hand. A
 * new leader reads them from the replicas. Confined to its loop.
 */
final class ChunkStoring {
    private final ShardLoop at;
    private final ChunkRecords records;
    private final @Nullable Chunks own;
    private final BiConsumer<LogEntry, Consumer<@Nullable Failure>> storing;
    private final Consumer<@Nullable Failure> ended;

    /** @param storing stores the changes of one chunk, and tells how that has ended */
    ChunkStoring(
            ShardLoop at,
            ChunkRecords records,
            @Nullable Chunks own,
            BiConsumer<LogEntry, Consumer<@Nullable Failure>> storing,
            Consumer<@Nullable Failure> ended) {
        this.at = at;
        this.records = records;
        this.own = own;
        this.storing = storing;
        this.ended = ended;
    }

    void goOn(int index) {
        if (index == records.count) {
            records.delete(at, 0);
            ended.accept(null);
        } else if (own != null) {
            own.read(at, index, chunk -> store(index, chunk), this::fail);
        } else {
            fetch(index);
        }
    }

    private void fetch(int index) {
        ReadListener listener = new ReadListener() {
            @Override
            public void read(Record found, @Nullable String failure) {
                // A chunk is deleted only when all chunks of its committed entry are stored.
                byte[] chunk = failure == null && found.isLive(0) ? found.value() : null;
                at.later(0, () -> {
                    if (failure != null) {
                        fail(FailureTexts.parse(failure));
                    } else if (chunk == null) {
                        goOn(records.count);
                    } else {
                        store(index, chunk);
                    }
                });
            }

            /** The chunk has the token of a key that waits for this very entry. */
            @Override
            public boolean passesEntries() {
                return true;
            }
        };
        try {
            at.quorums.read(records.key(index), ConsistencyLevel.QUORUM, listener);
        } catch (QuorumException e) {
            at.later(0, () -> fail(Failure.of(e)));
        }
    }

    private void store(int index, byte[] chunk) {
        storing.accept(LogEntry.ofChanges(chunk), failure -> {
            if (failure == null) {
                ChunkPace.of(at).thenRun(() -> goOn(index + 1));
            } else {
                fail(failure);
            }
        });
    }

    private void fail(Failure cause) {
        ended.accept(asUnknown(cause));
    }

    /** The entry is committed, so the next leader may still store it. */
    static Failure asUnknown(Failure cause) {
        return cause.isOutcomeUnknown() ? cause : new Failure.Unknown(FailureTexts.of(cause));
    }
}
