package io.ringtail.cluster.replication;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Spill;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one job that are too many for an entry, in pieces. {@link ChunkUpload} stores them at the replicas
 * before the entry that names them is proposed.
 *
 * <p>The spill's new records come first, then what was staged on the heap, then the spill's tombstones. So a root has
 * its pages also for who does not wait for the entry: a backup, or a read at a low level.
 *
 * <p>Confined to the job's loop, which closes it when the entry has ended.
 */
public final class Chunks implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 << 10;

    /** An entry names at most so many keys. With more, reads of all keys wait for it. */
    private static final int TOKENS_MAX = 1 << 16;

    private static final long RETRY_MILLIS = 10;

    /** The state of a collection, or of a key with siblings. */
    record State(Key key, Digest versions) {}

    private final MemoryBudget memory;
    private final @Nullable Spill spill;
    private final List<byte[]> staged = new ArrayList<>();
    private final Set<Long> tokens = new LinkedHashSet<>();
    private final List<State> states = new ArrayList<>();
    private MessageWriter open = new MessageWriter().beginBare();
    private boolean touchesAllKeys;
    private long oldestHlc = Long.MAX_VALUE;
    private long countedBytes;

    /** @param spill is closed with this */
    public Chunks(MemoryBudget memory, @Nullable Spill spill) {
        this.memory = memory;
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

    private MessageWriter change(int kind, Key key, long hlc, int size) {
        if (open.size() + (long) size > CHUNK_BYTES) {
            seal();
        }
        oldestHlc = Math.min(oldestHlc, hlc);
        touchesAllKeys = touchesAllKeys || (tokens.add(key.token()) && tokens.size() > TOKENS_MAX);
        return open.writeByte(kind).writeKey(key);
    }

    /** Follows the last change. */
    public void seal() {
        if (open.size() > 0) {
            staged.add(open.toByteArray());
            memory.add(open.size());
            countedBytes += open.size();
            open = new MessageWriter().beginBare();
        }
    }

    int count() {
        return staged.size() + (spill == null ? 0 : spill.chunkCount());
    }

    long oldestHlc() {
        return oldestHlc;
    }

    List<State> states() {
        return states;
    }

    /** Of the keys that it changes; empty for all keys. */
    Set<Long> tokens() {
        return touchesAllKeys ? Set.of() : tokens;
    }

    /** Gets a chunk, or else tells why not. Both happen in a later turn of the loop. */
    void read(ShardLoop at, int index, Consumer<byte[]> taker, Consumer<Failure> failed) {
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
            at.later(RETRY_MILLIS, () -> read(at, index, taker, failed));
        }
    }

    @Override
    public void close() {
        memory.add(-countedBytes);
        countedBytes = 0;
        if (spill != null) {
            spill.close();
        }
    }
}
