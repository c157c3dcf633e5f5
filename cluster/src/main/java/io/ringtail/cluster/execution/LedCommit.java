package io.ringtail.cluster.execution;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Draft;
import io.ringtail.cluster.leader.EntryListener;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.leader.Shards;
import io.ringtail.cluster.leader.Submission;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.view.ChangeSink;
import io.ringtail.cluster.view.Changes;
import io.ringtail.cluster.view.FreedPages;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Commits a command through the leaders of its keys: as one entry, or, if it has written one key unseen, by a
 * {@link Submission}. A command that has changed nothing ends with an empty entry, which proves that its terms still
 * hold.
 *
 * <p>Changes that are too large for every replica to keep a second time go to the stores directly, under the same
 * locks, and an empty entry follows them. One for each event loop; confined to it.
 */
final class LedCommit implements ChangeSink, Overlay.Submitter {

    /** The largest entry is this part of the clients' memory, and no larger than a link takes beside other messages. */
    private static final int BUDGET_SHARE = 16;

    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private final Execution execution;
    private final Leaders leaders;
    private final Leadership leadership;
    private final Quorums quorums;
    private final Loop loop;
    private final Predicate<Key> isLed;

    /** Null while a write is submitted. */
    private @Nullable Draft draft;

    LedCommit(Execution execution, Peers peers) {
        this.execution = execution;
        this.leaders = peers.leaders();
        this.leadership = leaders.node;
        this.quorums = peers.quorums();
        this.loop = peers.loop();
        this.isLed = execution::isLed;
    }

    /** See {@link Execution#lead}. */
    void lead(List<Key> keys, boolean clears, boolean writes) {
        ClientState client = execution.client;
        Shards shards = leadership.shards();
        ConsistencyLevel readLevel = null;
        for (int i = 0; i < keys.size(); i++) {
            Key key = keys.get(i);
            boolean isOfKey = shards.isStrict(key, writes ? client.writeLevel() : client.readLevel(), writes);
            if (client.findings().has(Need.NO_RECORDS) && isOfKey && !shards.isPlain(key, client.writeLevel(), true)) {
                // Its versions have to be above those of writes that went past the leader.
                readLevel = shards.level(key, client.writeLevel(), true);
                client.placement.want(ValuePart.NONE);
            } else if (readLevel == null && isOfKey && !shards.isStrict(key, client.readLevel(), false)) {
                readLevel = ConsistencyLevel.QUORUM;
            }
        }
        client.placement.lead(clears, readLevel);
        if (clears) {
            quorums.checkClearable();
        }
    }

    long entryBytesMax() {
        return Math.min(ENTRY_BYTES_MAX, quorums.memory().limitBytes() / BUDGET_SHARE);
    }

    /** Returns false, and does nothing, if the changes need no leader. May restart the command. */
    boolean commit(Overlay overlay) {
        ClientState client = execution.client;
        Changes changes = overlay.changes();
        if (client.placement.isLed()) {
            propose(client, overlay);
            return true;
        }
        if (changes.count() == 0 || !leadership.isActive()
                || !(changes.hasKey(isLed) || (changes.clears() && !leadership.shards().allStrict().isEmpty()))) {
            return false;
        }
        if (client.placement.isPlaced()) {
            // Leaders have come since it was placed.
            throw Restart.Reason.LATER.restart();
        }
        if (leadership.has(Flaw.BLIND_WRITE_UNLED)) {
            return false;
        }
        Key sole = changes.ofSoleRegister();
        if (sole == null || client.placement.writesHere() || changes.encodedBytes() > Submission.RECORD_BYTES_MAX) {
            client.findings().add(Need.NO_RECORDS);
            throw Restart.Reason.FETCH.restart();
        }
        if (followsEarlier(client, sole)) {
            throw Restart.Reason.FETCH.restart();
        }
        draft = null;
        overlay.noteCommitted();
        changes.commit(this);
        return true;
    }

    /** {@link #commit} of a command's only change. False, and nothing done, unless it can simply be submitted. */
    @Override
    public boolean trySubmit(Key key, Record register) {
        ClientState client = execution.client;
        boolean isSimple = !client.placement.isPlaced() && !client.placement.writesHere() && execution.isLed(key)
                && register.valueSize() <= Changes.COPIED_BYTES_MAX && !followsEarlier(client, key)
                && !leadership.has(Flaw.BLIND_WRITE_UNLED);
        if (isSimple) {
            submit(client, key, register);
        }
        return isSimple;
    }

    /** Whether a write has to wait behind others, which may have to be submitted again. */
    private static boolean followsEarlier(ClientState client, Key key) {
        return client.unsettled.hasWritesOfEarlierTurns() && client.unsettled.hasWrite(key);
    }

    private void submit(ClientState client, Key key, Record register) {
        submission(client).add(key, register, client.placement.replyIndex());
        client.unsettled.wrote(key, false, false);
        client.synced.changedElsewhere();
        if (client.hasFetched()) {
            client.fetched.clear();
        }
    }

    private void propose(ClientState client, Overlay overlay) {
        Fetched of = client.fetched;
        Changes changes = overlay.changes();
        if (!of.isLocked()) {
            // A command of a transaction that runs behind its commit.
            return;
        }
        Ending ending = new Ending(client);
        if (ending.isOver()) {
            throw Restart.Reason.LATER.restart();
        }
        for (Key key : of.ended) {
            if (!changes.touch(key)) {
                overlay.commit().check(null);
                Record tombstone =
                        new Record().setTombstone(execution.node.clock().tick(), execution.node.store().actor());
                changes.add(key, tombstone, false);
            }
        }
        if (changes.count() == 0) {
            confirm(client);
            return;
        }
        execution.storeCommit.noteWrite();
        client.synced.changedElsewhere();
        if (changes.encodedBytes() > entryBytesMax()) {
            if (of.assumed != null) {
                // These writes could not be taken back.
                client.findings().add(Need.QUORUM_READS);
                throw Restart.Reason.LATER.restart();
            }
            writeDirectly(client, overlay, ending);
            return;
        }
        Draft entry = ending.draft(client.writeLevel());
        entry.kind(client.writeKind());
        draft = entry;
        // The client has writes under way from now on, or it would forget their keys.
        ending.group.began();
        try {
            changes.commit(this);
            ending.propose(entry);
            overlay.noteCommitted();
            ending.takeLocks(of);
        } finally {
            ending.group.ended();
        }
    }

    private void writeDirectly(ClientState client, Overlay overlay, Ending ending) {
        WriteGroup writes = ending.group.beginStep();
        writes.began();
        ending.hasWritten = true;
        writes.whenDone(() -> {
            quorums.beginTurn();
            ending.group.endStep(writes.failures().isEmpty() ? null : writes.failures().getFirst());
            leaders.proposer.propose(ending.draft(null), ending);
        });
        client.unsettled.group = writes;
        try {
            overlay.commitChanges();
        } finally {
            client.unsettled.group = ending.group;
            ending.takeLocks(client.fetched);
            writes.ended();
        }
    }

    /** Has the reply of a led command wait for an empty entry, unless it has made an entry. */
    void confirm(ClientState client) {
        if (client.placement.isLed() && client.fetched.isLocked() && !leadership.has(Flaw.UNCHANGED_UNCONFIRMED)) {
            Ending ending = new Ending(client);
            ending.propose(ending.draft(null));
            ending.takeLocks(client.fetched);
        }
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        ClientState client = execution.client;
        Fetched of = client.fetched;
        if (draft == null) {
            submit(client, key, record);
            return;
        }
        draft.write(key, record);
        if (of.lockedSlot == key.slot() && record.hasValue() && !FreedPages.isPage(key)) {
            leadership.currentKeys().add(key, of.term, record);
        }
        client.unsettled.wrote(key, false, false);
    }

    private Submission submission(ClientState client) {
        Submission open = client.submission;
        if (open == null || !open.isOpen()) {
            open = leaders.submit(client.writes(), client.writeLevel(), new Submission.Client() {
                @Override
                public long name() {
                    return execution.forwarder().nameOf(client);
                }

                @Override
                public void carriedBy(long memberId, int copies) {
                    client.copies.carriedBy(memberId, copies);
                }
            });
            client.submission = open;
            execution.storeCommit.noteWrite();
        }
        return open;
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        Objects.requireNonNull(draft).patch(key, patch);
        execution.client.unsettled.wrote(key, false, false);
    }

    @Override
    public void clear(int database, long hlc) {
        Objects.requireNonNull(draft).clear(database, hlc);
        execution.client.unsettled.barrier = execution.client.writes();
    }

    /** Keeps a command's locks, and its reply, until its entry has ended and its messages have arrived. */
    private final class Ending implements EntryListener {
        final WriteGroup group;
        boolean hasWritten;
        private final int replyIndex;
        private final int slot;
        private final @Nullable Shard shard;
        private final long term;
        private final BorrowedLocks.@Nullable Held borrowed;
        private final @Nullable Publication publication;
        private final @Nullable ReadGroup assumed;

        Ending(ClientState client) {
            group = client.writes();
            replyIndex = client.placement.replyIndex();
            slot = client.fetched.lockedSlot;
            shard = client.fetched.shard;
            term = client.fetched.term;
            borrowed = client.fetched.borrowed;
            publication = client.fetched.publication;
            assumed = client.fetched.assumed;
        }

        boolean isOver() {
            return (shard != null && shard.isOver(term)) || (borrowed != null
                    && borrowed.terms.entrySet().stream().anyMatch(each -> each.getKey().isOver(each.getValue())));
        }

        Draft draft(@Nullable ConsistencyLevel level) {
            Draft entry = assumed == null
                    ? leaders.proposer.draft(leadership.shards(), level)
                    : leaders.proposer.lastingDraft(leadership.shards(), level);
            if (shard != null) {
                entry.fence(shard, term);
            }
            if (borrowed != null) {
                borrowed.terms.forEach(entry::fence);
            }
            return entry;
        }

        /** Proposes the entry, once other replicas have confirmed the records that it was made of. */
        void propose(Draft entry) {
            if (assumed == null || (assumed.isDone() && !assumed.isDoubtful())) {
                leaders.proposer.propose(entry, this);
            } else if (assumed.isDone()) {
                loop.execute(this::endUnconfirmed);
            } else {
                assumed.whenDone(() -> propose(entry));
            }
        }

        /** No other node has heard of the entry, so the terms stay. */
        private void endUnconfirmed() {
            quorums.beginTurn();
            if (publication != null) {
                publication.isVoid = true;
            }
            leadership.currentKeys().forget(slot);
            leadership.locks.release(slot);
            if (borrowed != null) {
                borrowed.end(true);
            }
            group.failed(replyIndex, Failure.UNCONFIRMED);
        }

        void takeLocks(Fetched from) {
            from.lockedSlot = -1;
            from.borrowed = null;
            group.began();
        }

        @Override
        public WriteGroup group() {
            return group;
        }

        @Override
        public void ended(Fate fate, @Nullable Failure failure) {
            if (publication != null) {
                publication.isVoid = fate == Fate.VOID && !hasWritten;
            }
            if (publication != null && publication.keepsLocks && fate.isDone()) {
                group.whenDone(() -> release(fate));
            } else {
                release(fate);
            }
            if (failure == null) {
                group.ended();
            } else {
                group.failed(replyIndex, hasWritten ? Failure.LEADER_LOST : failure);
            }
        }

        private void release(Fate fate) {
            if (shard != null) {
                leadership.release(shard.id, term, slot, hasWritten && fate.isDone() ? Fate.STORED : fate);
            }
            if (borrowed != null) {
                borrowed.end(fate.isDone());
            }
        }
    }
}
