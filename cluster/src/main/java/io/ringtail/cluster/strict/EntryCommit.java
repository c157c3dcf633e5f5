package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.Fetched;
import io.ringtail.cluster.fetch.HeldLocks;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.fetch.Need;
import io.ringtail.cluster.fetch.Peers;
import io.ringtail.cluster.fetch.RunContext;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.ChunkUpload;
import io.ringtail.cluster.leader.Chunks;
import io.ringtail.cluster.leader.Draft;
import io.ringtail.cluster.leader.EntryListener;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.leader.Shard;
import io.ringtail.cluster.leader.Shards;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.view.ChangeSink;
import io.ringtail.cluster.view.Changes;
import io.ringtail.cluster.view.Overlay;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.Spill;
import io.ringtail.engine.StoppedClocks.StoppedClock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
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
 * <p>One for each event loop; confined to it.
 */
public final class EntryCommit implements ChangeSink {

    /** The largest entry is this part of the clients' memory, and no larger than a link takes beside other messages. */
    private static final int BUDGET_SHARE = 16;

    private static final byte[] NO_NAME = {};
    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private final RunContext context;
    private final Peers peers;
    private final Leaders leaders;
    private final Leadership leadership;
    private final Quorums quorums;
    private final Loop loop;

    private @Nullable Draft draft;

    /** Null while changes go to the {@link #draft}. */
    private @Nullable Chunks chunks;

    /** Of the changes that go to the chunks: a key whose replicas can keep them. */
    private @Nullable Key chunksKey;

    public EntryCommit(RunContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.leaders = peers.leaders();
        this.leadership = leaders.node;
        this.quorums = peers.quorums();
        this.loop = peers.loop();
    }

    /**
     * Says that the job which is being placed here is led.
     *
     * @param clears whether it clears a database
     * @param writes whether it goes by the write level, or by the read level
     */
    public void lead(List<Key> keys, boolean clears, boolean writes) {
        ClientState client = context.client();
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

    /** The bytes of the largest changes that go in one entry. */
    public long entryBytesMax() {
        return Math.min(ENTRY_BYTES_MAX, quorums.memory().limitBytes() / BUDGET_SHARE);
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
        Ending ending = new Ending(client);
        if (ending.isOver()) {
            if (ending.borrowed != null) {
                leaders.askForPromisedTerms(ending.borrowed.shardsOfEndedTerms());
            }
            throw Restart.Reason.LATER.restart();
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
        boolean areMany = changes.count() > (isLarge ? 1 : quorums.entryChangesMax());
        if (spill != null || (areMany && peers.takeChunks())) {
            commitInChunks(overlay, ending, new Chunks(quorums.memory(), spill));
            return;
        }
        if (isLarge) {
            if (of.assumed() != null) {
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
            ending.takeLocks(client.locks);
        } finally {
            ending.group.ended();
        }
    }

    private void commitInChunks(Overlay overlay, Ending ending, Chunks all) {
        ClientState client = context.client();
        ConsistencyLevel level = client.writeLevel();
        chunks = all;
        ending.group.began();
        try {
            overlay.changes().commit(this);
            all.seal();
            ChunkUpload upload = new ChunkUpload(
                    leaders, all, Objects.requireNonNullElse(chunksKey, new Key().set(0, NO_NAME)), client.writeKind());
            ending.upload = upload;
            // No replica knows of these versions before the proposal, so the books have to stay open for them.
            ending.clock = context.store.stoppedClocks().stop(upload::oldestMillis, false);
            upload.begin(
                    () -> ending.propose(
                            upload.nameIn(ending.fence(leaders.proposer.lastingDraft(leadership.shards(), level)))),
                    failure -> ending.ended(EntryListener.Fate.VOID, failure));
            overlay.noteCommitted();
            ending.takeLocks(client.locks);
        } finally {
            if (ending.upload == null) {
                all.close();
            }
            chunks = null;
            chunksKey = null;
            ending.group.ended();
        }
    }

    private Chunks chunksFor(Chunks open, Key key) {
        if (chunksKey == null
                || (leadership.shards().isStrict(key, null, true)
                        && !leadership.shards().isStrict(chunksKey, null, true))) {
            chunksKey = new Key().set(key.database(), key.userKey());
        }
        return open;
    }

    private void writeDirectly(ClientState client, Overlay overlay, Ending ending) {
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
        if (!client.placement.isLed() || !client.isLocked()) {
            return;
        }
        if (!client.fetched.expired.isEmpty() && context.clock.refusal() == null) {
            deleteExpired(client);
        } else if (!leadership.has(Flaw.UNCHANGED_UNCONFIRMED)) {
            Ending ending = new Ending(client);
            ending.propose(ending.draft(null));
            ending.takeLocks(client.locks);
        }
    }

    /** A command that has failed commits nothing, but its error may tell that a key has expired. */
    private void deleteExpired(ClientState client) {
        Ending ending = new Ending(client);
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

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        ClientState client = context.client();
        if (chunks == null) {
            Objects.requireNonNull(draft).write(key, record);
        } else {
            chunksFor(chunks, key).write(key, record);
        }
        if (client.locks.slot() == key.slot() && record.hasValue() && !MemberKeys.isOfTree(key)) {
            leadership.currentKeys().add(key, client.locks.term(), record);
        }
        client.pending.wrote(key, false, false);
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        if (chunks == null) {
            Objects.requireNonNull(draft).patch(key, patch);
        } else {
            chunksFor(chunks, key).patch(key, patch);
        }
        context.client().pending.wrote(key, false, false);
    }

    @Override
    public void clear(int database, long hlc) {
        if (chunks == null) {
            Objects.requireNonNull(draft).clear(database, hlc);
        } else {
            chunks.clear(database, hlc);
        }
        context.client().pending.raiseBarrier(context.client().writes());
    }

    /** Keeps a command's locks, and its reply, until its entry has ended and its messages have arrived. */
    private final class Ending implements EntryListener {
        final WriteGroup group;

        @Nullable
        ChunkUpload upload;

        @Nullable
        StoppedClock clock;

        private boolean hasWritten;
        private boolean goesToNextLeader;
        private final int replyIndex;
        private final int commandCount;
        private final int slot;
        private final @Nullable Shard shard;
        private final long term;
        private final @Nullable LockGrants borrowed;
        private final HeldLocks.@Nullable Publisher publication;
        private final @Nullable ReadGroup assumed;

        Ending(ClientState client) {
            group = client.writes();
            replyIndex = client.placement.replyIndex();
            commandCount = client.placement.groupSize();
            slot = client.locks.slot();
            shard = client.locks.shard();
            term = client.locks.term();
            borrowed = client.locks.borrowed();
            publication = client.locks.publisher();
            assumed = client.fetched.assumed();
        }

        void writesDirectly() {
            hasWritten = true;
        }

        boolean isOver() {
            return (shard != null && shard.isOver(term)) || (borrowed != null && borrowed.isOver());
        }

        Draft draft(@Nullable ConsistencyLevel level) {
            return fence(
                    assumed == null
                            ? leaders.proposer.draft(leadership.shards(), level)
                            : leaders.proposer.lastingDraft(leadership.shards(), level));
        }

        Draft fence(Draft entry) {
            if (shard != null) {
                entry.fence(shard, term);
            }
            if (borrowed != null) {
                borrowed.fence(entry);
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
            endUpload(true);
            if (publication != null) {
                publication.voided();
            }
            leadership.currentKeys().forget(slot);
            leadership.locks.release(slot);
            if (borrowed != null) {
                borrowed.end(true);
            }
            group.failed(replyIndex, Failure.UNCONFIRMED);
        }

        void takeLocks(HeldLocks from) {
            from.handOver();
            group.began();
        }

        @Override
        public WriteGroup group() {
            return group;
        }

        @Override
        public int commandCount() {
            return commandCount;
        }

        @Override
        public @Nullable Chunks chunks() {
            return upload == null ? null : upload.chunks();
        }

        private void endUpload(boolean isVoid) {
            if (upload != null) {
                upload.end(isVoid);
            }
            if (clock != null) {
                clock.close();
            }
        }

        @Override
        public void metFullDisk(FullDisk whose) {
            // A job that borrows its locks would run on this node again.
            goesToNextLeader = whose == FullDisk.OTHER || (whose == FullDisk.OWN && borrowed == null);
        }

        @Override
        public void ended(Fate fate, @Nullable Failure failure) {
            endUpload(fate == Fate.VOID);
            if (publication != null && fate == Fate.VOID && !hasWritten) {
                publication.voided();
            }
            if (publication != null && publication.keepsLocks() && fate.isDone()) {
                group.whenDone(() -> release(fate));
            } else {
                release(fate);
            }
            if (failure == null) {
                group.ended();
            } else if (hasWritten) {
                group.failed(replyIndex, Failure.LEADER_LOST);
            } else {
                group.failed(replyIndex, goesToNextLeader && fate == Fate.VOID ? Failure.MOVED : failure);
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
