package io.ringtail.cluster.execution;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits to all replicas, record by record. The writes begin in one exclusive section, so this node's own store takes
 * them as one; the reply waits until each has its quorum. Confined to its loop.
 */
final class ReplicaCommit implements Commit {
    /** Staged changes between two looks at the memory that their writes will take. */
    private static final int MANY_WRITES = 1024;
    private static final int UNCOUNTED_BYTES_MAX = 1 << 20;

    private final Execution execution;
    private final Peers peers;
    private final Quorums quorums;
    private final Record held = new Record();
    private final Record outgoing = new Record();
    private @Nullable SteppedWrites steps;

    ReplicaCommit(Execution execution, Peers peers) {
        this.execution = execution;
        this.peers = peers;
        this.quorums = peers.quorums();
    }

    @Override
    public void check(@Nullable Key key) {
        String refusal = execution.node.clock().refusal(execution.section.nowMillis());
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
        if (key != null) {
            quorums.checkWritable(key, execution.client.writeLevel());
            if (execution.client.placement.isLed() && !execution.fetcher().borrowed.covers(key)) {
                throw Restart.Reason.FETCH.restart();
            }
        }
    }

    @Override
    public void checkState(Key key) {
        Fetched fetched = execution.client.fetched;
        execution.overlay.guardRead(key);
        if (execution.client.placement.isLed()) {
            // Its quorum read has shown all earlier entries, so any node may make the next state.
            check(key);
            return;
        }
        if (!fetched.holds(key.slot())) {
            throw (fetched.isLocked() ? Restart.Reason.PARTS : Restart.Reason.LOCK).restart();
        }
        check(key);
        execution.storeCommit.checkStore(execution.client.writeKind());
        if (!execution.isReplicaOf(key)) {
            throw new QuorumException("NOREPLICAS this node carries the command out and is no replica of one of its"
                    + " keys, whose siblings are kept or which is a set; nothing was written to that");
        }
    }

    @Override
    public Record heldBeside(Key key) {
        if (!execution.isReplicaOf(key)) {
            return held.clear();
        }
        // The fetch brings the record into memory, if it asks this node. The loop waits only when that keeps failing.
        boolean mayWait = execution.client.findings().retryCount() >= CriticalSection.REPEATED_MAX;
        if (!execution.reader.tryRead(key, held, ValuePart.ALL, mayWait)) {
            throw Restart.Reason.LATER.restart();
        }
        return held;
    }

    @Override
    public boolean mayHoldElements(CollectionType type) {
        execution.checkVersion(type);
        return peers.versions().hasReached(ProtocolVersion.ELEMENTS);
    }

    @Override
    public boolean allAgree(Key key) {
        Fetched fetched = execution.client.fetched;
        Fetched.Entry entry = fetched.add(key);
        if (!entry.isCompared) {
            fetched.toCompare = entry;
            throw Restart.Reason.FETCH.restart();
        }
        return entry.allAgree;
    }

    @Override
    public boolean preparePatch(Key key, Record read, int start, int end) {
        Fetched fetched = execution.client.fetched;
        Fetched.Entry entry = fetched.isLocked() ? fetched.find(key) : null;
        if (entry == null || !read.hasValue() || start > read.wholeValueSize()) {
            return false;
        }
        if (fetched.timesCopied < CriticalSection.REPEATED_MAX && quorums.copiesFirst(key, read, end)) {
            fetched.copy = new Fetched.Copy(new Key().setEncoded(key.bytes(), 0, key.size()), end);
            throw Restart.Reason.FETCH.restart();
        }
        return true;
    }

    /** A led command is committed as one entry. */
    @Override
    public boolean isAtomic() {
        return execution.client.placement.isLed();
    }

    /** What has gone to replicas cannot be taken back, so nothing is committed early: too much is refused. */
    @Override
    public boolean hasRoom(int count, long bytes) {
        if (count % MANY_WRITES == 0) {
            quorums.checkRoomForWrites(count);
        }
        if (count > 1 && bytes > UNCOUNTED_BYTES_MAX && !quorums.memory().hasRoomFor(bytes)) {
            throw new QuorumException(quorums.memory().refusal(bytes));
        }
        return true;
    }

    @Override
    public void withPages(Runnable writes) {
        SteppedWrites all = new SteppedWrites(execution, peers);
        // The client has writes under way from now on, or it would forget their keys.
        WriteGroup client = execution.client.writes();
        WriteGroup ignored = client.beginStep();
        steps = all;
        try {
            writes.run();
            execution.client.synced.changedElsewhere();
            all.begin();
        } finally {
            steps = null;
            client.endStep(null);
        }
    }

    @Override
    public void bury(FreedPages pages) {
        Objects.requireNonNull(steps).add(pages);
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        ClientState client = execution.client;
        Fetched.Entry entry = client.fetched.find(key);
        int replyIndex = client.placement.replyIndex();
        client.writtenHlc = record.maxHlc();
        execution.storeCommit.noteWrite();
        // An element without an entry was met by a walk, or belongs to a collection that had no such records.
        boolean isComputed = isComputed(entry, record.maxHlc()) || (entry == null && record.isCausal());
        boolean isHeld = false;
        if (steps != null) {
            steps.add(key, record, isComputed);
            if (!isComputed && !record.isCausal()) {
                client.unsettled.barrier = client.writes();
            }
        } else if (isComputed) {
            isHeld = quorums.writeComputed(key, record, client.writeLevel(), client.writes(), replyIndex);
        } else {
            isHeld = quorums.write(key, record, client.writeLevel(), client.writes(), replyIndex);
        }
        client.fetched.isHeldHere &= isHeld;
        client.unsettled.wrote(key, client.fetched.isLocked() && steps == null, isHeld);
        if (entry != null && !record.isCausal()) {
            show(entry, record);
        }
    }

    /** Whether the command has read the key under its slot's lock, and has found an earlier version. */
    private boolean isComputed(Fetched.@Nullable Entry entry, long hlc) {
        return entry != null
                && entry.hasRecord()
                && execution.client.fetched.isLocked()
                && Long.compareUnsigned(entry.record.maxHlc(), hlc) < 0;
    }

    /** Keeps a fetched record current, for a later patch, and for the reads that it was fetched ahead for. */
    private static void show(Fetched.Entry entry, Record written) {
        if (entry.hasRecord()) {
            entry.record = new Record().merge(entry.record).merge(written).detach();
        }
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        ClientState client = execution.client;
        Fetched.Entry entry = Objects.requireNonNull(client.fetched.find(key));
        execution.storeCommit.noteWrite();
        if (steps == null
                && isComputed(entry, patch.hlc())
                && quorums.patch(key, patch, client.writeLevel(), client.writes(), client.placement.replyIndex())) {
            client.unsettled.wrote(key, true, true);
            entry.record = readHeld(key, ValuePart.NONE).detach();
            return;
        }
        // A value that was not fetched is in this node's store: the command has just read it there.
        Record whole = entry.record.isPart() ? readHeld(key, ValuePart.ALL) : entry.record;
        byte[] value = DataView.patched(whole, patch.start(), patch.array(), patch.offset(), patch.size());
        outgoing.setValue(patch.hlc(), patch.actor(), patch.expireAtMillis(), value, 0, value.length);
        write(key, outgoing, false);
        outgoing.clear();
    }

    private Record readHeld(Key key, ValuePart part) {
        Record record = new Record();
        boolean ignored = execution.reader.tryRead(key, record, part, true);
        return record;
    }

    @Override
    public void clear(int database, long hlc) {
        ClientState client = execution.client;
        execution.storeCommit.noteWrite();
        quorums.clear(database, hlc, client.writes(), client.placement.replyIndex());
        client.unsettled.barrier = client.writes();
        for (int i = 0; i < client.fetched.count; i++) {
            if (client.fetched.entries[i].key.database() == database) {
                show(client.fetched.entries[i], outgoing.setTombstone(hlc, ReplicaData.FLOOR_ACTOR));
            }
        }
    }

    @Override
    public long endTurn() {
        return execution.storeCommit.endTurn();
    }
}
