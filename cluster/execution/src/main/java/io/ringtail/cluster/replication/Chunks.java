package io.ringtail.cluster.replication;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Spill;
import io.ringtail.engine.StoppedClocks.StoppedClock;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one job that are too many for an entry, in pieces. They are {@linkplain #upload stored} at a majority
 * of replicas before the entry that names them is proposed. No reader sees them there, and the job has no effect yet.
 * From the commit of that entry on, any leader can finish the job.
 *
 * <p>The spill's new records come first, then what was staged on the heap, then the spill's tombstones. So a root has
 * its pages also for who does not wait for the entry: a backup, or a read at a low level.
 *
 * <p>If the next leader has to finish the job, a proposer that is still alive reads the changed headers at a majority,
 * because its next write without a leader starts from them.
 *
 * <p>Confined to the job's loop, which {@linkplain #end ends} it when the entry has ended.
 */
public final class Chunks {
    private static final int CHUNK_BYTES = 256 << 10;

    /** An entry names at most so many keys. With more, reads of all keys wait for it. */
    private static final int TOKENS_MAX = 1 << 16;

    private static final long RETRY_MILLIS = 10;

    /**
     * The chunks of a node that dies before its proposal go after this time. Those of an open entry stay, because
     * nothing that has expired is dropped while a replica holds an older entry.
     */
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** The state of a collection, or of a key with siblings. */
    record State(Key key, Digest versions) {}

    private final ShardLoop at;
    private final WriteKind kind;
    private final @Nullable Spill spill;
    private final List<byte[]> staged = new ArrayList<>();
    private final Set<Long> tokens = new LinkedHashSet<>();
    private final List<State> states = new ArrayList<>();
    private MessageWriter open = new MessageWriter().beginBare();
    private boolean touchesAllKeys;
    private long oldestHlc = Long.MAX_VALUE;
    private long countedBytes;

    /** A changed key whose replicas keep the chunks, if possible of a strict keyspace. */
    private @Nullable Key home;

    // Null until the upload begins.
    private @Nullable ChunkRecords records;
    private @Nullable StoppedClock clock;

    /** @param spill is closed when this ends */
    public Chunks(ShardLoop at, WriteKind kind, @Nullable Spill spill) {
        this.at = at;
        this.kind = kind;
        this.spill = spill;
        if (spill != null) {
            tokens.addAll(spill.tokens());
            oldestHlc = spill.oldestHlc();
        }
    }

    public void write(Key key, Record record) {
        change(ChangeCursor.RECORD, key, record.maxHlc(), record.size()).writeRecord(record);
        if (record.isCausal() && !key.hasSubkey()) {
            states.add(new State(new Key().setEncoded(key.bytes(), 0, key.size()), new Digest().set(record)));
        }
    }

    public void patch(Key key, ValuePatch patch) {
        change(ChangeCursor.PATCH, key, patch.hlc(), patch.size()).writePatch(patch);
    }

    public void clear(int database, long hlc) {
        touchesAllKeys = true;
        oldestHlc = Math.min(oldestHlc, hlc);
        open.writeByte(ChangeCursor.CLEAR).writeByte(database).writeLong(hlc);
    }

    private MessageWriter change(int type, Key key, long hlc, int size) {
        Shards shards = at.node.shards();
        if (home == null || (shards.isStrict(key, null, true) && !shards.isStrict(home, null, true))) {
            home = new Key().set(key.database(), key.userKey());
        }
        if (open.size() + (long) size > CHUNK_BYTES) {
            seal();
        }
        oldestHlc = Math.min(oldestHlc, hlc);
        touchesAllKeys = touchesAllKeys || (tokens.add(key.token()) && tokens.size() > TOKENS_MAX);
        return open.writeByte(type).writeKey(key);
    }

    private void seal() {
        if (open.size() > 0) {
            staged.add(open.toByteArray());
            at.quorums.memory().add(open.size());
            countedBytes += open.size();
            open = new MessageWriter().beginBare();
        }
    }

    /**
     * Follows the last change, and returns the step that begins the upload. That calls one of the two in a later turn.
     * After a failure nothing has changed.
     */
    public Runnable prepareUpload(Runnable stored, Consumer<Failure> failed) {
        seal();
        int count = staged.size() + (spill == null ? 0 : spill.chunkCount());
        Key name = Objects.requireNonNullElse(home, new Key().set(0, new byte[0]));
        ChunkRecords all =
                ChunkRecords.of(name, at.node.clock.tick(), at.node.actor, count, touchesAllKeys ? Set.of() : tokens);
        records = all;
        // No replica knows of these versions before the proposal, so the books have to stay open for them.
        clock = at.node.store.stoppedClocks().stop(() -> HybridLogicalClock.millis(oldestHlc), false);
        ChunkRecords.Step write =
                (index, chunk, told) -> all.write(at, index, index + 1, kind, hlc -> recordOf(chunk, hlc), told);
        return () -> all.forEach(at, this::read, write, cause -> {
            if (cause == null) {
                stored.run();
            } else {
                failed.accept(cause.isOutcomeUnknown() ? new Failure.Refused("too few replicas have answered") : cause);
            }
        });
    }

    private Record recordOf(byte[] chunk, long hlc) {
        return new Record()
                .setValue(hlc, at.node.actor, at.node.clock.nowMillis() + KEPT_MILLIS, chunk, 0, chunk.length);
    }

    /** Makes the chunks the changes of an entry. */
    public Draft nameIn(Draft entry) {
        entry.kind(kind);
        entry.chunks(Objects.requireNonNull(records), oldestHlc);
        return entry;
    }

    /** The slots that the chunks change; null if they may change all. */
    public @Nullable BitSet changedSlots() {
        if (touchesAllKeys) {
            return null;
        }
        BitSet slots = new BitSet();
        tokens.forEach(token -> slots.set(HashSlot.ofToken(token)));
        return slots;
    }

    List<State> states() {
        return states;
    }

    /** Gets a chunk, or else tells why not. Both happen in a later turn of the loop. */
    void read(int index, Consumer<byte[]> taker, Consumer<@Nullable Failure> failed) {
        Spill file = spill;
        int stagedIndex = index - (file == null ? 0 : file.addingChunkCount());
        if (file == null || (stagedIndex >= 0 && stagedIndex < staged.size())) {
            at.later(0, () -> taker.accept(staged.get(stagedIndex)));
            return;
        }
        Loop loop = at.loop;
        int number = stagedIndex < 0 ? index : index - staged.size();
        boolean isTaken = loop.offload(() -> {
            try {
                byte[] chunk = file.chunk(number);
                loop.execute(() -> at.later(0, () -> taker.accept(chunk)));
            } catch (IOException e) {
                loop.execute(() -> at.later(0, () -> failed.accept(Failure.of(new UncheckedIOException(e)))));
            } catch (OutOfMemoryError e) {
                loop.execute(() -> at.later(0, () -> failed.accept(Failure.NO_MEMORY)));
            }
        });
        if (!isTaken) {
            at.later(RETRY_MILLIS, () -> read(index, taker, failed));
        }
    }

    /** The job has ended. The replicas keep the chunks for the next leader unless the entry is void. */
    public void end(boolean isVoid) {
        at.quorums.memory().add(-countedBytes);
        countedBytes = 0;
        if (spill != null) {
            spill.close();
        }
        if (isVoid && records != null) {
            records.delete(at, 0);
        }
        if (clock != null) {
            clock.close();
        }
    }
}
