package io.ringtail.cluster.execution;

import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.FetchedRecord;
import io.ringtail.cluster.fetch.Fetcher;
import io.ringtail.cluster.fetch.HeldLocks;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.fetch.SlotOwners;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.sloppy.RecordWrites;
import io.ringtail.cluster.strict.BlindWrites;
import io.ringtail.cluster.strict.BorrowedLocks;
import io.ringtail.cluster.strict.EntryCommit;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.engine.PlainReads;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Shortcut;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.Witnesses;
import org.jspecify.annotations.Nullable;

/**
 * An event loop's commit in a cluster. It checks changes while they are staged, and then chooses one way for all of
 * them: an entry, a submission, or record by record. Confined to the loop.
 */
final class ClusterCommit implements Commit {
    /** Staged changes between two looks at the memory that their writes will take. */
    private static final int MANY_WRITES = 1024;

    private static final int UNCOUNTED_BYTES_MAX = 1 << 20;

    /** A millisecond apart. */
    private static final int ENTRY_RETRIES_MAX = 200;

    private final RunContext context;
    private final Peers peers;
    private final Quorums quorums;
    private final SlotOwners owners;
    private final Fetcher fetcher;
    private final BorrowedLocks borrowed;
    private final EntryCommit entries;
    private final BlindWrites blind;
    private final RecordWrites records;
    private final Record held = new Record();

    ClusterCommit(
            RunContext context,
            Peers peers,
            SlotOwners owners,
            Fetcher fetcher,
            BorrowedLocks borrowed,
            EntryCommit entries) {
        this.fetcher = fetcher;
        this.context = context;
        this.peers = peers;
        this.quorums = peers.quorums();
        this.owners = owners;
        this.borrowed = borrowed;
        this.entries = entries;
        this.blind = new BlindWrites(context, peers, owners);
        this.records = new RecordWrites(context, peers);
    }

    /** Commits the staged changes, or restarts the job. */
    void commitStaged() {
        Overlay overlay = context.overlay;
        if (context.client().isLed()) {
            entries.commit(overlay);
        } else if (blind.needLeader(overlay.changes())) {
            blind.commit(overlay);
        } else {
            owners.checkPrimaries(context.client());
            records.commit(overlay);
        }
    }

    @Override
    public boolean writeUnstaged(Key key, Record register) {
        boolean isTaken = blind.takesUnstaged(key, register);
        if (isTaken) {
            blind.write(key, register, false);
        }
        return isTaken;
    }

    @Override
    public void check(@Nullable Key key) {
        String refusal = context.clock.refusal(context.section.nowMillis());
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
        if (key != null) {
            quorums.checkWritable(key, context.client().writeLevel());
            if (context.client().isLed() && !borrowed.covers(key)) {
                throw Reroute.FETCH.restart();
            }
        }
    }

    @Override
    public void checkState(Key key) {
        HeldLocks locks = context.client().locks;
        context.overlay.guardRead(key);
        if (context.client().isLed()) {
            // Its quorum read has shown all earlier entries, so any node may make the next state.
            check(key);
            return;
        }
        if (!locks.holds(key.slot())) {
            throw (locks.hasAny() ? Reroute.PARTS : Reroute.LOCK).restart();
        }
        check(key);
        context.storeCommit.checkStore(context.client().writeKind());
        if (!context.isReplicaOf(key)) {
            throw new QuorumException("NOREPLICAS this node carries the command out and is no replica of one of its"
                    + " keys, whose siblings are kept or which is a set; nothing was written to that");
        }
    }

    @Override
    public boolean mayMeetRivals(Key key) {
        Shards shards = peers.local().shards();
        return !context.client().isLed()
                && (shards.keyspace(key).sloppy() || shards.ring.datacenters().areSeveral())
                && context.client().locks.holds(key.slot())
                && context.isReplicaOf(key);
    }

    @Override
    public boolean holdsOnlyWhatWasRead(Key key) {
        return isAtomic() && fetcher.isCurrent(context.client(), key);
    }

    @Override
    public @Nullable Record heldBeside(Key key) {
        if (holdsOnlyWhatWasRead(key)) {
            return null;
        }
        if (!context.isReplicaOf(key)) {
            return held.clear();
        }
        if (!isAtomic() && peers.local().unapplied.hasOwn(key.token())) {
            // A new state claims to know all earlier ones of this node. It would hide an entry that it has not seen.
            throw context.client().findings().retryCount() < ENTRY_RETRIES_MAX
                    ? Pause.LATER.restart()
                    : new QuorumException("NOREPLICAS " + UnappliedKeys.UNSETTLED + "; nothing was written");
        }
        // The fetch brings the record into memory, if it asks this node. The loop waits only when that keeps failing.
        boolean mayWait = context.client().findings().retryCount() >= CriticalSection.REPEATED_MAX;
        if (!context.reader.tryRead(key, held, ValuePart.ALL, mayWait)) {
            throw Pause.LATER.restart();
        }
        return held;
    }

    @Override
    public boolean maybeBury(Key key, Record state) {
        boolean isBuried = (isAtomic() || holdsSettledWrites(key))
                && peers.leaders().at.data.maybeBury(state);
        if (Witnesses.ARE_ON) {
            witness(key, state);
        }
        return isBuried;
    }

    /** The state of an element may lack void counts on purpose, so only the states of keys are compared. */
    private void witness(Key key, Record state) {
        PlainReads plain = new PlainReads(peers.local().store);
        Record stored = plain.read(key);
        if (!key.hasSubkey()
                && !context.overlay.changes().touch(key)
                && plain.isUndisturbed(key.slot())
                && holdsOnlyWhatWasRead(key)) {
            Shortcut.NOTHING_HELD_BESIDE.check(
                    new Record().copyOf(state).covers(stored), () -> "at " + key + " " + state + " lacks " + stored);
        }
    }

    /** A write without a leader may have read this node alone. A live key that is missing here must not be buried. */
    private boolean holdsSettledWrites(Key key) {
        Ring ring = context.ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        return !peers.ringView().amnesia().covers(ring, key.token(), key.token())
                && ring.replicas(keyspace, key.token()).isBefore(ring.topology().indexOf(peers.selfId()));
    }

    @Override
    public boolean mayHoldElements(CollectionType type) {
        owners.checkVersion(context.client(), type);
        return peers.versions().hasReached(ProtocolVersion.ELEMENTS);
    }

    @Override
    public boolean hasReached(int version) {
        return peers.versions().hasReached(version);
    }

    @Override
    public void checkVersion(int least, String feature) {
        owners.checkVersion(context.client(), least, feature);
    }

    @Override
    public boolean allAgree(Key key) {
        Fetched fetched = context.client().fetched;
        FetchedRecord entry = fetched.add(key);
        if (entry.isAwaited() && !fetcher.readAtLeader(context.client(), entry)) {
            throw Reroute.FETCH.restart();
        }
        if (entry.agreement() == FetchedRecord.Agreement.UNASKED) {
            throw fetched.miss(new Fetched.Missing.Comparison(entry));
        }
        return entry.agreement() == FetchedRecord.Agreement.ALL;
    }

    @Override
    public boolean preparePatch(Key key, Record read, int start, int end) {
        Fetched fetched = context.client().fetched;
        boolean isRead =
                context.client().isLocked() && (fetched.find(key) != null || fetcher.isCurrent(context.client(), key));
        if (!isRead || !read.hasValue() || start > read.wholeValueSize()) {
            return false;
        }
        if (fetched.copyCount() < CriticalSection.REPEATED_MAX && quorums.copiesFirst(key, read, end)) {
            throw fetched.miss(new Fetched.Missing.Copy(new Key().setEncoded(key.bytes(), 0, key.size()), end));
        }
        return true;
    }

    /** A led command is committed as one entry. */
    @Override
    public boolean isAtomic() {
        return context.client().isLed();
    }

    /** The queue of a slot hands such a job back. A single read runs elsewhere then; any other job comes again. */
    @Override
    public boolean mayRunOnWorker() {
        return !context.client().staysOnLoop() || !context.client().intent.writes();
    }

    @Override
    public boolean takesSpill() {
        return isAtomic() && peers.takeChunks();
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
        records.withPages(writes);
    }

    @Override
    public void bury(FreedPages pages) {
        records.bury(pages);
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        records.write(key, record, isWhole);
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        records.patch(key, patch);
    }

    @Override
    public void clear(int database, long hlc) {
        records.clear(database, hlc);
    }

    @Override
    public long endTurn() {
        return context.storeCommit.endTurn();
    }
}
