package io.ringtail.cluster.replication;

import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.WriteKind;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of a committed entry to the replicas of their keys, a batch at a time. These are ordinary writes
 * that keep their versions, so doing it twice does no harm. Confined to its loop.
 */
public final class Storing {

    private static final int BATCH_CHANGES = 1024;
    private static final int BATCH_BYTES = 1 << 20;

    private final ShardLoop at;
    private final LogEntry entry;
    private final @Nullable ConsistencyLevel level;
    private final long stripes;
    private final WriteKind kind;
    private final WriteGroup client;
    private final Consumer<@Nullable Failure> ended;
    private final ChangeCursor change = new ChangeCursor();

    /** Keys whose patches could not be sent as such. */
    private final List<Key> writtenWhole = new ArrayList<>();

    private Storing(
            ShardLoop at,
            LogEntry entry,
            @Nullable ConsistencyLevel level,
            WriteKind kind,
            WriteGroup client,
            Consumer<@Nullable Failure> ended) {
        this.kind = kind;
        this.at = at;
        this.entry = entry;
        this.level = level;
        this.client = client;
        this.ended = ended;
        stripes = change.stripesOf(entry);
        change.of(entry);
    }

    /**
     * @param own the chunks that the entry names, if this node has made them
     * @param ended is told an unknown outcome, or null if all changes are stored; not from within this call
     */
    public static void begin(
            ShardLoop at,
            LogEntry entry,
            @Nullable Chunks own,
            @Nullable ConsistencyLevel level,
            WriteKind kind,
            WriteGroup client,
            Consumer<@Nullable Failure> ended) {
        ChunkRecords chunks = entry.chunks();
        if (chunks == null) {
            new Storing(at, entry, level, kind, client, ended).begin();
            return;
        }
        ChunkRecords.Step store =
                (_, chunk, told) -> new Storing(at, LogEntry.ofChanges(chunk), level, kind, client, told).begin();
        chunks.forEach(at, own == null ? chunks.fromReplicas(at) : own::read, store, failure -> {
            if (failure == null) {
                chunks.delete(at, 0);
            }
            ended.accept(failure == null ? null : asUnknown(failure));
        });
    }

    /** The entry is committed, so the next leader may still store it. */
    private static Failure asUnknown(Failure cause) {
        return cause.isOutcomeUnknown() ? cause : new Failure.Unknown(FailureTexts.of(cause));
    }

    private void begin() {
        WriteGroup batch = client.ofCommitted().writes(kind);
        batch.began();
        batch.whenDone(() -> at.later(0, () -> {
            if (!batch.failures().isEmpty()) {
                ended.accept(asUnknown(batch.failures().getFirst().failure()));
            } else if (change.remainingBytes() > 0) {
                begin();
            } else {
                ended.accept(null);
            }
        }));
        attempt(batch, () -> {
            int lastByte = change.remainingBytes() - BATCH_BYTES;
            for (int i = 0; i < BATCH_CHANGES && change.remainingBytes() > lastByte && change.next(); i++) {
                send(batch);
            }
        });
    }

    /** Runs a step that the batch waits for. */
    private void attempt(WriteGroup batch, Runnable step) {
        try {
            at.node.locked(stripes, step);
        } catch (QuorumException | UncheckedIOException | OutOfMemoryError e) {
            batch.failed(0, Failure.of(e));
            return;
        }
        batch.ended();
    }

    private ConsistencyLevel levelOf(Key key) {
        Shards shards = at.node.shards();
        ConsistencyLevel asked = shards.level(key, level, true);
        ConsistencyLevel chosen = shards.seat(key).replicas().isMajority(asked) ? asked : ConsistencyLevel.QUORUM;
        at.quorums.checkWritable(key, chosen);
        return chosen;
    }

    private void send(WriteGroup batch) {
        Key key = change.key;
        if (change.kind == ChangeCursor.CLEAR) {
            at.quorums.clear(change.database, change.clearedHlc, batch, 0);
        } else if (change.kind == ChangeCursor.RECORD) {
            boolean ignored = at.quorums.writeComputed(key, change.record, levelOf(key), batch, 0);
        } else if (writtenWhole.stream().noneMatch(each -> each.isSame(key))
                && !at.quorums.patch(key, change.patch, levelOf(key), batch, 0)) {
            writtenWhole.add(new Key().setEncoded(key.bytes(), 0, key.size()));
            writeWhole(writtenWhole.getLast(), batch);
        }
    }

    private void writeWhole(Key key, WriteGroup batch) {
        batch.began();
        at.readForEntry(key, (found, failure) -> {
            if (failure != null) {
                batch.failed(0, FailureTexts.parse(failure));
            } else {
                attempt(batch, () -> at.quorums.writeComputed(key, changed(key, found), levelOf(key), batch, 0));
            }
        });
    }

    /** A record after all changes of the entry that it does not have yet. */
    private Record changed(Key key, Record found) {
        Record record = new Record().merge(found);
        for (ChangeCursor each = new ChangeCursor().of(entry); each.next(); ) {
            if (each.kind == ChangeCursor.RECORD && each.key.isSame(key)) {
                record.merge(each.record);
            } else if (each.kind == ChangeCursor.PATCH && each.key.isSame(key) && each.patch.isOf(record)) {
                record = each.patch.applyTo(record, new Record());
            }
        }
        return record;
    }
}
