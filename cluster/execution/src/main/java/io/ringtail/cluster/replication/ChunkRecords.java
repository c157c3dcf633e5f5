package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.WriteKind;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Where the replicas keep the {@link Chunks} of an entry: as ordinary records in a database that no client can select.
 * They have the name of a key that the entry changes, and so that key's replicas. Immutable.
 *
 * <pre>subkey = 7F · HLC (8) · actor (8) · index (4)</pre>
 */
final class ChunkRecords {
    private static final byte SUBKEY_TAG = 0x7F;
    private static final int SUBKEY_SIZE = 1 + 2 * Long.BYTES + Integer.BYTES;

    /** Deleted in one turn. */
    private static final int DELETED_AT_ONCE = 1024;

    interface Reader {
        /** In a later turn it gives the chunk, or else ends the pass: with a failure, or with null if all is done. */
        void read(int index, Consumer<byte[]> taker, Consumer<@Nullable Failure> ended);
    }

    interface Step {
        void take(int index, byte[] chunk, Consumer<@Nullable Failure> told);
    }

    final int count;

    /** Of the keys that the chunks change; empty for all keys. */
    final long[] tokens;

    /** That of the first chunk. */
    private final Key first;

    private ChunkRecords(Key first, int count, long[] tokens) {
        this.first = first;
        this.count = count;
        this.tokens = tokens;
    }

    /** @param hlc and {@code actor} are a version that nothing else has */
    static ChunkRecords of(Key changed, long hlc, long actor, int count, Collection<Long> tokens) {
        byte[] subkey = ByteBuffer.allocate(SUBKEY_SIZE)
                .put(SUBKEY_TAG)
                .putLong(hlc)
                .putLong(actor)
                .array();
        Key first = new Key().set(Key.HIDDEN_DATABASE, changed.userKey()).setSubkey(subkey, 0, SUBKEY_SIZE);
        return new ChunkRecords(
                first, count, tokens.stream().mapToLong(Long::longValue).toArray());
    }

    static ChunkRecords read(MessageReader in) {
        Key first = in.readKey(new Key());
        if (first.size() - first.subkeyOffset() != SUBKEY_SIZE) {
            throw new MalformedMessageException("chunks whose key has " + first.size() + " bytes");
        }
        int count = in.readVarint(Integer.MAX_VALUE);
        long[] tokens = new long[in.readVarint(in.remaining() / Long.BYTES)];
        for (int i = 0; i < tokens.length; i++) {
            tokens[i] = in.readLong();
        }
        return new ChunkRecords(first, count, tokens);
    }

    /** The time in the key of a chunk; 0 for any other key. */
    static long hlcOf(Key key) {
        boolean isChunk = key.database() == Key.HIDDEN_DATABASE
                && key.size() - key.subkeyOffset() == SUBKEY_SIZE
                && key.bytes()[key.subkeyOffset()] == SUBKEY_TAG;
        return isChunk ? ByteBuffer.wrap(key.bytes()).getLong(key.subkeyOffset() + 1) : 0;
    }

    void write(MessageWriter out) {
        out.writeKey(first).writeVarint(count).writeVarint(tokens.length);
        for (long token : tokens) {
            out.writeLong(token);
        }
    }

    Key key(int index) {
        byte[] bytes = ByteBuffer.allocate(first.size())
                .put(first.bytes(), 0, first.size() - Integer.BYTES)
                .putInt(index)
                .array();
        return new Key().setEncoded(bytes, 0, bytes.length);
    }

    /**
     * Writes one record for each chunk of {@code [from, to)}, to a majority.
     *
     * @param recordAt makes the record of a hybrid time
     * @param ended is told in a later turn why that has failed, or null
     */
    void write(
            ShardLoop at,
            int from,
            int to,
            WriteKind kind,
            LongFunction<Record> recordAt,
            Consumer<@Nullable Failure> ended) {
        WriteGroup group = new WriteGroup().ofCommitted().writes(kind);
        group.began();
        group.whenDone(() -> at.later(
                0,
                () -> ended.accept(
                        group.failures().isEmpty()
                                ? null
                                : group.failures().getFirst().failure())));
        try {
            at.node.locked(() -> {
                Record record = recordAt.apply(at.node.clock.tick());
                for (int i = from; i < to; i++) {
                    Key key = key(i);
                    at.quorums.checkWritable(key, ConsistencyLevel.QUORUM);
                    boolean ignored = at.quorums.writeComputed(key, record, ConsistencyLevel.QUORUM, group, 0);
                }
            });
        } catch (QuorumException | UncheckedIOException | OutOfMemoryError e) {
            group.failed(0, Failure.of(e));
            return;
        }
        group.ended();
    }

    /** Hands the chunks to a step, one after the other. {@code ended} is told the first failure, or null. */
    void forEach(ShardLoop at, Reader reader, Step step, Consumer<@Nullable Failure> ended) {
        forEach(at, 0, reader, step, ended);
    }

    private void forEach(ShardLoop at, int index, Reader reader, Step step, Consumer<@Nullable Failure> ended) {
        if (index == count) {
            ended.accept(null);
            return;
        }
        Consumer<@Nullable Failure> next = failure -> {
            if (failure == null) {
                ChunkPace.of(at).thenRun(() -> forEach(at, index + 1, reader, step, ended));
            } else {
                ended.accept(failure);
            }
        };
        reader.read(index, chunk -> step.take(index, chunk, next), ended);
    }

    /** For a new leader, which does not have the chunks at hand. */
    Reader fromReplicas(ShardLoop at) {
        // The chunk has the token of a key that waits for this very entry.
        return (index, taker, ended) -> at.readForEntry(key(index), (found, failure) -> {
            if (failure == null && found.isLive(0)) {
                byte[] chunk = found.value();
                at.later(0, () -> taker.accept(chunk));
            } else {
                // A chunk is deleted only when all chunks of its committed entry are stored.
                at.later(0, () -> ended.accept(failure == null ? null : FailureTexts.parse(failure)));
            }
        });
    }

    /** Deletes the chunks from one on, as far as that works. The others expire. */
    void delete(ShardLoop at, int from) {
        int to = Math.min(count, from + DELETED_AT_ONCE);
        write(at, from, to, WriteKind.REMOVES, hlc -> new Record().setTombstone(hlc, at.node.actor), failure -> {
            if (failure == null && to < count) {
                delete(at, to);
            }
        });
    }
}
