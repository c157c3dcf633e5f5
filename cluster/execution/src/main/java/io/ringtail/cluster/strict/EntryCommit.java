package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.HeldLocks;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replication.Chunks;
import io.ringtail.cluster.replication.Draft;
import io.ringtail.cluster.replication.EntryListener;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.cluster.stamp.StampSource;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.ChangeSink;
import io.ringtail.cluster.view.Changes;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Pause;
import io.ringtail.engine.Spill;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits a job that has the locks of leaders, as one entry. A job that has changed nothing ends with an empty entry,
 * which proves that its terms still hold.
 *
 * <p>Changes that are too many for an entry go to the replicas as {@link Chunks} first, and the entry names those. A
 * single large value needs no entry to be whole: it goes to the stores directly, under the same locks, and an empty
 * entry follows it. So do all large changes while a member is too old for chunks.
 *
 * <p>A group that has passed several slots makes one entry for each, so that an election drags in no other shard.
 * Tied slots share one.
 *
 * <p>One for each event loop; confined to it.
 */
public final class EntryCommit implements ChangeSink {

    /** The largest entry is this part of the clients' memory, and no larger than a link takes beside other messages. */
    private static final int BUDGET_SHARE = 16;

    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private final RunContext context;
    private final Peers peers;
    private final Leaders leaders;
    private final LocalShards local;
    private final Quorums quorums;
    private final List<LockGrant.Floor> draftedFloors = new ArrayList<>();

    private @Nullable Draft draft;

    /** The locks of a group's slots whose entries the {@link #draft} does not have yet. */
    private Iterator<HeldLocks.Led> laterSlots = Collections.emptyIterator();

    /** Of the entry that takes the changes now; null unless the group has several slots. */
    private HeldLocks.@Nullable Led draftedSlot;

    /** How many changes the running group had staged at the last {@link #endSlot}. */
    private int passedChanges;

    /** Null while changes go to the {@link #draft}. */
    private @Nullable Chunks chunks;

    public EntryCommit(RunContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.leaders = peers.leaders();
        this.local = leaders.at.node;
        this.quorums = peers.quorums();
    }

    /**
     * Says that the job which is being placed here is led.
     *
     * @param clears whether it clears a database
     * @param writes whether it goes by the write level, or by the read level
     */
    public void lead(List<Key> keys, boolean clears, boolean writes) {
        ClientState client = context.client();
        Shards shards = local.shards();
        ConsistencyLevel readLevel = null;
        for (int i = 0; i < keys.size(); i++) {
            Key key = keys.get(i);
            boolean isOfKey = shards.isStrict(key, writes ? client.writeLevel() : client.readLevel(), writes);
            if (client.findings().has(Finding.BLIND)
                    && isOfKey
                    && !shards.ignoresWeakWrites(key, client.writeLevel(), true)) {
                // Its versions have to be above those of writes that went past the leader.
                readLevel = shards.level(key, client.writeLevel(), true);
                client.fetched.want(ValuePart.NONE);
            } else if (readLevel == null && isOfKey && !shards.isStrict(key, client.readLevel(), false)) {
                readLevel = ConsistencyLevel.QUORUM;
            }
        }
        client.lead(clears, readLevel);
        if (clears) {
            quorums.checkClearable();
        }
    }

    /** The bytes of the largest changes that go in one entry. */
    public long entryBytesMax() {
        return Math.min(ENTRY_BYTES_MAX, quorums.memory().limitBytes() / BUDGET_SHARE);
    }

    /**
     * Stages all changes of a group's present slot, so that those of the next slot come behind them. Returns false if
     * the group has to end with this slot.
     */
    public boolean endSlot(Overlay overlay) {
        ClientState client = context.client();
        // The tombstones of expired keys are staged last, so they have to be of the group's last slot.
        if (!client.isLed() || !client.fetched.expired.isEmpty() || overlay.isSuspended()) {
            return false;
        }
        overlay.prepareCommit();
        if (lastEntryChangeCount(overlay.changes()) > quorums.entryChangesMax()) {
            return false;
        }
        passedChanges = overlay.changes().count();
        return true;
    }

    private boolean isBySlot() {
        HeldLocks locks = context.client().locks;
        return !locks.passed().isEmpty() && !locks.areTied();
    }

    private int lastEntryChangeCount(Changes changes) {
        return changes.count() - (isBySlot() ? passedChanges : 0);
    }

    /** Proposes the staged changes. May restart the job. */
    public void commit(Overlay overlay) {
        ClientState client = context.client();
        Fetched of = client.fetched;
        Changes changes = overlay.changes();
        if (!client.isLocked()) {
            // A command of a transaction that runs behind its commit.
            return;
        }
        EntryEnding ending = new EntryEnding(leaders, client);
        if (ending.isOver()) {
            if (ending.borrowed != null) {
                leaders.at.askForPromisedTerms(ending.borrowed.shardsOfEndedTerms());
            }
            throw Pause.LATER.restart();
        }
        for (Key key : of.expired) {
            if (!changes.touch(key)) {
                overlay.commit().check(null);
                Record tombstone = new Record().setTombstone(context.clock.tick(), context.store.actor());
                changes.add(key, tombstone, false);
            }
        }
        if (changes.count() == 0) {
            confirm(client);
            return;
        }
        context.storeCommit.noteWrite();
        client.wroteElsewhere();
        Spill spill = overlay.bulk.takeSpill();
        boolean isLarge = changes.encodedBytes() > entryBytesMax();
        boolean areMany = isLarge ? changes.count() > 1 : lastEntryChangeCount(changes) > quorums.entryChangesMax();
        if (spill != null || (areMany && peers.takeChunks())) {
            commitInChunks(overlay, ending, new Chunks(leaders.at, client.writeKind(), spill));
            return;
        }
        if (isLarge && ending.hasTrusted() && hasRead(client, changes)) {
            // No entry comes before such a write, so nobody would confirm its reads. The next run asks a quorum.
            local.stamps.layout().forEachOf(client.locks.slot(), SlotStamp::endTrust);
            ending.passed.forEach(lock -> local.stamps.layout().forEachOf(lock.slot(), SlotStamp::endTrust));
            throw Pause.LATER.restart();
        }
        if (isLarge) {
            writeDirectly(client, overlay, ending);
            return;
        }
        Draft entry = isBySlot() ? draftBySlot(ending) : ending.draft(client.writeLevel());
        entry.kind(client.writeKind());
        draft = entry;
        // The client has writes under way from now on, or it would forget their keys.
        ending.group.began();
        try {
            int changeCount = changes.count();
            draftedFloors.clear();
            changes.commit(this);
            if (draftedFloors.size() == changeCount) {
                ending.onlyRaises(draftedFloors);
            }
            while (laterSlots.hasNext()) {
                draftNextSlot(entry);
            }
            ending.propose(entry);
            overlay.noteCommitted();
            ending.takeLocks(client.locks);
        } finally {
            laterSlots = Collections.emptyIterator();
            draftedSlot = null;
            ending.group.ended();
        }
    }

    /** A blind write reads versions where it has to be above weak writes. */
    private boolean hasRead(ClientState client, Changes changes) {
        return !client.findings().has(Finding.BLIND)
                || changes.hasKey(key -> local.shards().isMajorityAcrossDatacenters(key, client.writeLevel(), true));
    }

    private Draft draftBySlot(EntryEnding ending) {
        List<HeldLocks.Led> all = new ArrayList<>(ending.passed);
        all.add(context.client().locks.led());
        laterSlots = all.iterator();
        Draft entries = leaders.proposer.draft(local.shards(), context.client().writeLevel());
        draftedSlot = laterSlots.next();
        entries.fence(draftedSlot.shard(), draftedSlot.term());
        return entries;
    }

    /** A slot without changes gets an empty entry, which proves its term. */
    private void draftNextSlot(Draft entries) {
        draftedSlot = laterSlots.next();
        entries.nextEntry();
        entries.fence(draftedSlot.shard(), draftedSlot.term());
    }

    private void commitInChunks(Overlay overlay, EntryEnding ending, Chunks all) {
        ClientState client = context.client();
        ConsistencyLevel level = client.writeLevel();
        chunks = all;
        boolean isUploading = false;
        ending.group.began();
        try {
            overlay.changes().commit(this);
            ending.chunks = all;
            Runnable upload = all.prepareUpload(
                    () -> leaders.proposer.propose(
                            all.nameIn(ending.fence(leaders.proposer.lastingDraft(local.shards(), level))), ending),
                    failure -> ending.ended(EntryListener.Fate.VOID, failure));
            if (ending.hasTrusted()) {
                leaders.proposer.propose(ending.withReads(ending.draft(null)), new ReadConfirmation(ending, upload));
            } else {
                upload.run();
            }
            isUploading = true;
            overlay.noteCommitted();
            ending.takeLocks(client.locks);
        } finally {
            if (!isUploading) {
                all.end(false);
            }
            chunks = null;
            ending.group.ended();
        }
    }

    private void writeDirectly(ClientState client, Overlay overlay, EntryEnding ending) {
        WriteGroup writes = ending.group.beginStep();
        writes.began();
        ending.writesDirectly();
        writes.whenDone(() -> {
            quorums.beginTurn();
            ending.group.endStep(
                    writes.failures().isEmpty() ? null : writes.failures().getFirst());
            leaders.proposer.propose(ending.draft(null), ending);
        });
        client.pending.writeInto(writes);
        try {
            overlay.commitChanges();
        } finally {
            client.pending.writeInto(ending.group);
            ending.takeLocks(client.locks);
            writes.ended();
        }
    }

    /** Has the reply of a led command wait for an entry without its changes, unless it has made an entry. */
    public void confirm(ClientState client) {
        if (!client.isLed() || !client.isLocked()) {
            return;
        }
        if (!client.fetched.expired.isEmpty() && context.clock.refusal() == null) {
            deleteExpired(client);
        } else if (!local.has(Flaw.UNCHANGED_UNCONFIRMED)) {
            EntryEnding ending = new EntryEnding(leaders, client);
            ending.propose(ending.draft(null));
            ending.takeLocks(client.locks);
        }
    }

    /** A command that has failed commits nothing, but its error may tell that a key has expired. */
    private void deleteExpired(ClientState client) {
        EntryEnding ending = new EntryEnding(leaders, client);
        Draft entry = ending.draft(client.writeLevel());
        entry.kind(WriteKind.REMOVES);
        draft = entry;
        context.storeCommit.noteWrite();
        ending.group.began();
        try {
            Record tombstone = new Record().setTombstone(context.clock.tick(), context.store.actor());
            client.fetched.expired.stream().distinct().forEach(key -> write(key, tombstone, false));
            ending.propose(entry);
            ending.takeLocks(client.locks);
        } finally {
            ending.group.ended();
        }
    }

    /** The draft, with a stamp for the slot of a key. */
    private Draft stamped(Key key) {
        Draft entry = Objects.requireNonNull(draft);
        while (draftedSlot != null && draftedSlot.slot() != key.slot()) {
            draftNextSlot(entry);
        }
        SlotStamp slot = entry.unstamped(key);
        if (slot == null) {
            return entry;
        }
        HeldLocks locks = context.client().locks;
        Shard shard = local.shards().of(key);
        LockGrants borrowed = locks.borrowed();
        if (draftedSlot != null) {
            entry.stamp(new StampSource.Own(slot, draftedSlot.term(), draftedSlot.currentBase()));
        } else if (locks.slot() == key.slot() && locks.shard() == shard) {
            entry.stamp(new StampSource.Own(slot, locks.term(), borrowed == null ? locks.currentBase() : 0));
        } else if (locks.tied(key.slot()) instanceof HeldLocks.Led lock && lock.shard() == shard) {
            entry.stamp(new StampSource.Own(slot, lock.term(), borrowed == null ? lock.currentBase() : 0));
        } else {
            LockGrant.Request lock = new LockGrant.Request(key.slot(), shard);
            Stamp stamp = borrowed == null ? Stamp.NONE : borrowed.takeStamp(lock);
            entry.stamp(
                    new StampSource.Borrowed(slot, stamp, borrowed != null && borrowed.isCurrent(key, local.shards())));
        }
        return entry;
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        ClientState client = context.client();
        if (chunks == null) {
            Draft entry = stamped(key);
            entry.write(key, record);
            if (record.isCausal() && !isAlwaysMerged(key) && (!isWhole || isBorrowedBehind(key))) {
                entry.needsMerge();
            }
        } else {
            chunks.write(key, record);
        }
        client.pending.wrote(key, false, false);
    }

    /** Replicas merge such a record in any case, so it need not keep them from copying the header beside it. */
    private boolean isAlwaysMerged(Key key) {
        return MemberKeys.isOfElement(key) && peers.mergeElements();
    }

    private boolean isBorrowedBehind(Key key) {
        LockGrants borrowed = context.client().locks.borrowed();
        return borrowed != null && !borrowed.isCurrent(key, local.shards());
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        if (chunks == null) {
            stamped(key).patch(key, patch);
        } else {
            chunks.patch(key, patch);
        }
        context.client().pending.wrote(key, false, false);
    }

    @Override
    public void clear(int database, long hlc) {
        if (chunks == null) {
            Objects.requireNonNull(draft).clear(database, hlc);
            draftedFloors.add(new LockGrant.Floor(database, hlc));
        } else {
            chunks.clear(database, hlc);
        }
        context.client().pending.raiseBarrier(context.client().writes());
    }
}
