package io.ringtail.cluster.leader;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@link LogEntry} in the making: first its fences, then its changes. One for each loop, reused; confined to it. */
public final class Draft {

    final MessageWriter bytes = new MessageWriter();
    Shards shards;
    @Nullable ConsistencyLevel level;

    /** Null when its shards have different replicas. */
    @Nullable Council council;

    /** Whether it can go in the mode {@link LogEntry#APPLY}. */
    boolean isQuick;

    /** {@link Long#MAX_VALUE} while it has no changes. */
    long oldestHlc;

    WriteKind kind = WriteKind.ADDS;

    /** Whether it changes the header of a collection. */
    boolean hasHeaders;

    private int fenceCount;

    Draft(Shards shards) {
        this.shards = shards;
    }

    Draft begin(Shards of, @Nullable ConsistencyLevel writeLevel) {
        shards = of;
        level = writeLevel;
        isQuick = true;
        oldestHlc = Long.MAX_VALUE;
        kind = WriteKind.ADDS;
        hasHeaders = false;
        fenceCount = 0;
        bytes.beginBare().writeLong(0);
        return this;
    }

    /** Says that its changes are of a kind that a full disk may take. */
    public void kind(WriteKind ofChanges) {
        kind = ofChanges;
    }

    public void fence(Shard shard, long term) {
        fence(shard.id, term);
    }

    void fence(long shardId, long term) {
        Council its = shards.council(shardId);
        council = fenceCount == 0 || Objects.equals(its, council) ? its : null;
        isQuick &= council != null && council.isTrio();
        fenceCount++;
        bytes.writeLong(shardId).writeLong(term);
    }

    public void write(Key key, Record record) {
        isQuick &= shards.isPlain(key, level, true);
        hasHeaders |= record.isCollection();
        change(ChangeCursor.RECORD, record.maxHlc()).writeKey(key).writeRecord(record);
    }

    public void patch(Key key, ValuePatch patch) {
        isQuick = false;
        change(ChangeCursor.PATCH, patch.hlc()).writeKey(key).writePatch(patch);
    }

    public void clear(int database, long hlc) {
        isQuick = false;
        change(ChangeCursor.CLEAR, hlc).writeByte(database).writeLong(hlc);
    }

    /** In place of all changes. */
    void chunks(ChunkRecords records, long hlc) {
        isQuick = false;
        records.write(change(ChangeCursor.CHUNKS, hlc));
    }

    /** Takes the changes of an entry of an earlier term. */
    void adopt(LogEntry entry) {
        isQuick = false;
        oldestHlc = 0;
        // Its shards have no leader until it is finished.
        kind = WriteKind.URGENT;
        bytes.writeRaw(entry.body, entry.changesOffset(), entry.end - entry.changesOffset());
    }

    private MessageWriter change(int kind, long hlc) {
        oldestHlc = Math.min(oldestHlc, hlc);
        return bytes.writeByte(kind);
    }

    void appendTo(MessageWriter body) {
        bytes.setInt(0, bytes.size());
        bytes.setInt(Integer.BYTES, fenceCount);
        body.writeRaw(bytes.bytes(), 0, bytes.size());
        bytes.sent();
    }
}
