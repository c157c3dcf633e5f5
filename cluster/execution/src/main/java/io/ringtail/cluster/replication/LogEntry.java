package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.engine.record.WriteKind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * All changes of one command, with a <i>fence</i> for each shard that it has read or written: the shard and the term of
 * its locks. It is a slice of the body of a proposal. Immutable.
 *
 * <pre>
 *   body  = mode (1) · HLC of the oldest change (8) · HLC of the proposer (8) · entry…
 *   entry = size of the entry (4) · fences (4) · (shard (8) · term (8))… · change…
 * </pre>
 */
public final class LogEntry {

    /** Modes of a body. It has no changes: replicas only look at its terms. */
    static final byte CHECK = 0;

    /** Replicas hold it, and its records follow when it is committed. */
    static final byte HOLD = 1;

    /** The proposer has logged it, and one more replica is a majority: a replica that accepts it applies it. */
    static final byte APPLY = 2;

    /**
     * In a message only: {@link #HOLD} of a {@link WriteKind} that a full disk takes is this mode plus the ordinal.
     * Older replicas take every mode above {@link #APPLY} for {@code HOLD}.
     */
    private static final byte KINDS_ABOVE = APPLY;

    /** In a message only: {@link #APPLY}, and the body is in a short form, with headers as differences. */
    static final byte APPLY_ABRIDGED = 127;

    /** In a message only: {@link #HOLD}, and then what COMMIT does. A replica may be unable to apply a patch. */
    static final byte APPLY_PATCHES = 126;

    static final int OLDEST_OFFSET = 1;
    static final int NEWEST_OFFSET = 9;
    static final int BODY_HEADER_SIZE = 17;
    static final int HEADER_SIZE = 8;
    static final int FENCE_SIZE = 16;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    public final byte[] body;
    final int offset;
    public final int end;
    final int fenceCount;

    private LogEntry(byte[] body, int offset, int end, int fenceCount) {
        this.body = body;
        this.offset = offset;
        this.end = end;
        this.fenceCount = fenceCount;
    }

    /** Changes without fences: one of an entry's {@link Chunks}. */
    static LogEntry ofChanges(byte[] changes) {
        return new LogEntry(changes, -HEADER_SIZE, changes.length, 0);
    }

    /** The changes of several entries, in their order. */
    static LogEntry joined(List<LogEntry> entries) {
        if (entries.size() == 1) {
            return entries.getFirst();
        }
        MessageWriter changes = new MessageWriter();
        entries.forEach(each -> changes.writeRaw(each.body, each.changesOffset(), each.end - each.changesOffset()));
        return ofChanges(changes.toByteArray());
    }

    /** Whether the mode of a message has a replica hold the proposal, and not store it yet. */
    static boolean awaitsCommit(byte mode) {
        return mode == HOLD || (mode > KINDS_ABOVE && mode < APPLY_PATCHES);
    }

    static byte holdMode(WriteKind kind) {
        return kind == WriteKind.ADDS ? HOLD : (byte) (KINDS_ABOVE + kind.ordinal());
    }

    /** Takes the kind out of the mode of a body that has come in a message. */
    static WriteKind takeKind(byte[] body) {
        if (body[0] <= KINDS_ABOVE) {
            return WriteKind.ADDS;
        }
        WriteKind kind = WriteKind.ofBits(body[0] - KINDS_ABOVE);
        body[0] = HOLD;
        return kind;
    }

    static List<LogEntry> allOf(byte[] body) {
        MessageReader in = new MessageReader().wrap(body, 0, body.length);
        int ignored = in.skip(BODY_HEADER_SIZE);
        List<LogEntry> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            entries.add(read(in));
        }
        return entries;
    }

    public static LogEntry read(MessageReader in) {
        int size = in.readInt();
        int fences = in.readInt();
        if (fences < 1 || size < HEADER_SIZE + (long) FENCE_SIZE * fences) {
            throw new MalformedMessageException("an entry of " + size + " bytes with " + fences + " fences");
        }
        int offset = in.skip(size - HEADER_SIZE) - HEADER_SIZE;
        return new LogEntry(in.array(), offset, offset + size, fences);
    }

    static long longAt(byte[] body, int offset) {
        return (long) LONG.get(body, offset);
    }

    long shardId(int fence) {
        return longAt(body, offset + HEADER_SIZE + fence * FENCE_SIZE);
    }

    long term(int fence) {
        return longAt(body, offset + HEADER_SIZE + fence * FENCE_SIZE + Long.BYTES);
    }

    public int changesOffset() {
        return offset + HEADER_SIZE + fenceCount * FENCE_SIZE;
    }

    boolean hasChanges() {
        return changesOffset() < end;
    }

    /** Null unless its changes are in chunks. */
    @Nullable ChunkRecords chunks() {
        if (!hasChanges() || body[changesOffset()] != ChangeCursor.CHUNKS) {
            return null;
        }
        return ChunkRecords.read(new MessageReader().wrap(body, changesOffset() + 1, end - changesOffset() - 1));
    }

    /** Tells of each fence whose shard a ring has. */
    void forEachFence(Shards shards, ObjLongConsumer<Shard> taker) {
        for (int i = 0; i < fenceCount; i++) {
            Shard shard = shards.of(shardId(i));
            if (shard != null) {
                taker.accept(shard, term(i));
            }
            if (term(i) <= shards.lastFormerTerm) {
                shards.heirsOf(shardId(i)).forEach(heir -> taker.accept(heir, shards.lastFormerTerm));
            }
        }
    }

    public List<Shard> shards(Shards shards) {
        List<Shard> found = new ArrayList<>(fenceCount);
        forEachFence(shards, (shard, _) -> found.add(shard));
        return found;
    }

    /** Whether a later leader of one of its shards has finished it or made it void, or no shard of it is left. */
    public boolean isSettled(Shards shards) {
        List<Boolean> areOver = new ArrayList<>(fenceCount);
        forEachFence(shards, (shard, term) -> areOver.add(shard.established() > term));
        return areOver.isEmpty()
                || areOver.contains(true)
                || IntStream.range(0, fenceCount).anyMatch(i -> shards.hadSuccessor(shardId(i), term(i)));
    }
}
