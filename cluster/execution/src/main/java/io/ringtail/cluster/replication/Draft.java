package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replication.CommitWay.Earliest;
import io.ringtail.cluster.replication.CommitWay.Payload;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampSource;
import io.ringtail.cluster.stamp.TrustedReads;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogEntry} in the making: first its fences, then its changes. Further entries may follow, which have the same
 * fate unless the proposer is lost. One for each loop, reused; confined to it.
 */
public final class Draft {

    final MessageWriter bytes = new MessageWriter();
    Shards shards;
    @Nullable ConsistencyLevel level;

    /** Null when its shards have different replicas. */
    @Nullable Council council;

    /** Replicas can store their own copies only of records and patches of this term. */
    Earliest earliest = Earliest.ON_ACCEPTANCE;

    /** Whether its level asks for a majority and no more. */
    boolean isPlain;

    Payload payload = Payload.RECORDS;

    /** The slots that it changes. A slot may occur twice. */
    final List<StampSource> stamps = new ArrayList<>();

    final TrustedReads reads = new TrustedReads();

    /** {@link Long#MAX_VALUE} while it has no changes. */
    long oldestHlc;

    WriteKind kind = WriteKind.ADDS;


    int entryCount;

    private int entryOffset;
    private int fenceCount;

    /** Whether a borrowed slot needs a merge. It may be stamped again, and replicas go by its last stamp. */
    private boolean mergesBorrowed;

    Draft(Shards shards) {
        this.shards = shards;
    }

    Draft begin(Shards of, @Nullable ConsistencyLevel writeLevel) {
        shards = of;
        level = writeLevel;
        earliest = Earliest.ON_ACCEPTANCE;
        isPlain = true;
        payload = Payload.RECORDS;
        stamps.clear();
        mergesBorrowed = false;
        reads.clear();
        oldestHlc = Long.MAX_VALUE;
        kind = WriteKind.ADDS;
        fenceCount = 0;
        entryOffset = 0;
        entryCount = 1;
        bytes.beginBare().writeLong(0);
        return this;
    }

    /** Says that its changes are of a kind that a full disk may take. */
    public void kind(WriteKind ofChanges) {
        kind = ofChanges;
    }

    public void nextEntry() {
        endEntry();
        entryOffset = bytes.size();
        entryCount++;
        fenceCount = 0;
        bytes.writeLong(0);
    }

    private void endEntry() {
        bytes.setInt(entryOffset, bytes.size() - entryOffset);
        bytes.setInt(entryOffset + Integer.BYTES, fenceCount);
    }

    public void fence(Shard shard, long term) {
        fence(shard.id, term);
    }

    public void fence(long shardId, long term) {
        Council its = shards.council(shardId);
        council = (fenceCount == 0 && entryCount == 1) || Objects.equals(its, council) ? its : null;
        staysQuickIf(council != null && council.isTrio());
        fenceCount++;
        bytes.writeLong(shardId).writeLong(term);
    }

    public void write(Key key, Record record) {
        noteLevel(key);
        payload = record.isCollection() ? payload.with(Payload.HEADERS) : payload;
        change(ChangeCursor.RECORD, record.maxHlc()).writeKey(key).writeRecord(record);
    }

    public void patch(Key key, ValuePatch patch) {
        noteLevel(key);
        payload = Payload.PATCHES;
        change(ChangeCursor.PATCH, patch.hlc()).writeKey(key).writePatch(patch);
    }

    private void noteLevel(Key key) {
        isPlain &= shards.isPlain(key, level, true);
        staysQuickIf(isPlain);
    }

    /** The stamp of a key's slot; null if the key has none, or if the entry has named that slot last. */
    public @Nullable SlotStamp unstamped(Key key) {
        SlotStamp slot = shards.stamps.of(key);
        return !stamps.isEmpty() && stamps.getLast().slot() == slot ? null : slot;
    }

    /** Says that its commands may have read a slot from this node's store alone, unless the base is 0. */
    public void trusted(Shard shard, int slot, long base) {
        if (base != 0 && shards.stamp(shard.id, slot) instanceof SlotStamp stamp) {
            reads.add(stamp, base);
        }
    }

    public void stamp(StampSource source) {
        stamps.add(mergesBorrowed && source instanceof StampSource.Borrowed borrowed ? borrowed.merged() : source);
    }

    /** The slot that was stamped last has a causal record that replicas have to merge with theirs. */
    public void needsMerge() {
        if (!stamps.isEmpty() && stamps.getLast() instanceof StampSource.Own(SlotStamp slot, long term, long _)) {
            stamps.set(stamps.size() - 1, new StampSource.Own(slot, term, 0));
        } else if (!stamps.isEmpty() && stamps.getLast() instanceof StampSource.Borrowed last) {
            mergesBorrowed = true;
            stamps.set(stamps.size() - 1, last.merged());
        }
    }

    void staysQuickIf(boolean condition) {
        earliest = condition ? earliest : earliest.notBefore(Earliest.ON_COMMIT);
    }

    public void clear(int database, long hlc) {
        earliest = Earliest.ON_RESEND;
        change(ChangeCursor.CLEAR, hlc).writeByte(database).writeLong(hlc);
    }

    /** In place of all changes. */
    void chunks(ChunkRecords records, long hlc) {
        earliest = Earliest.ON_RESEND;
        records.write(change(ChangeCursor.CHUNKS, hlc));
    }

    /** Takes the changes of an entry of an earlier term. */
    public void adopt(LogEntry entry) {
        earliest = Earliest.ON_RESEND;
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
        endEntry();
        body.writeRaw(bytes.bytes(), 0, bytes.size());
        bytes.sent();
    }
}
