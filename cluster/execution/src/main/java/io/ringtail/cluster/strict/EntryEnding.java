package io.ringtail.cluster.strict;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.HeldLocks;
import io.ringtail.cluster.fetch.LockGrant;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replication.Chunks;
import io.ringtail.cluster.replication.Draft;
import io.ringtail.cluster.replication.EntryListener;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.topology.ConsistencyLevel;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps a command's locks, and its reply, until its entry has ended and its messages have arrived. Confined to its event loop. */
final class EntryEnding implements EntryListener {
    final WriteGroup group;

    @Nullable
    Chunks chunks;

    private final Leaders leaders;
    private final LocalShards local;

    /** Empty unless the entry only clears databases. */
    private List<LockGrant.Floor> floors = List.of();

    private boolean hasWritten;
    private boolean goesToNextLeader;
    private final int replyIndex;
    private final int commandCount;
    final List<HeldLocks.Led> passed;
    private final int slot;
    private final @Nullable Shard shard;
    private final long term;
    private final long currentBase;
    final @Nullable LockGrants borrowed;
    private final HeldLocks.@Nullable Publisher publication;

    EntryEnding(Leaders leaders, ClientState client) {
        this.leaders = leaders;
        local = leaders.at.node;
        group = client.writes();
        replyIndex = client.reply.index();
        commandCount = client.intent.groupSize();
        passed = client.locks.passed();
        slot = client.locks.slot();
        shard = client.locks.shard();
        term = client.locks.term();
        currentBase = client.locks.currentBase();
        borrowed = client.locks.borrowed();
        publication = client.locks.publisher();
    }

    void writesDirectly() {
        hasWritten = true;
    }

    void onlyRaises(List<LockGrant.Floor> raised) {
        floors = List.copyOf(raised);
    }

    boolean isOver() {
        for (int i = 0; i < passed.size(); i++) {
            if (passed.get(i).shard().isOver(passed.get(i).term())) {
                return true;
            }
        }
        return (shard != null && shard.isOver(term)) || (borrowed != null && borrowed.isOver());
    }

    Draft draft(@Nullable ConsistencyLevel level) {
        return fence(leaders.proposer.draft(local.shards(), level));
    }

    Draft fence(Draft entry) {
        passed.forEach(lock -> entry.fence(lock.shard(), lock.term()));
        if (shard != null) {
            entry.fence(shard, term);
        }
        if (borrowed != null) {
            borrowed.fence(entry);
        }
        return entry;
    }

    /** Whether the commands may have read this node's store alone. */
    boolean hasTrusted() {
        return currentBase != 0 || passed.stream().anyMatch(lock -> lock.currentBase() != 0);
    }

    /** Has the followers confirm such reads as they accept the entry. */
    Draft withReads(Draft entry) {
        for (int i = 0; i < passed.size(); i++) {
            HeldLocks.Led lock = passed.get(i);
            entry.trusted(lock.shard(), lock.slot(), lock.currentBase());
        }
        if (shard != null) {
            entry.trusted(shard, slot, currentBase);
        }
        return entry;
    }

    void propose(Draft entry) {
        leaders.proposer.propose(withReads(entry), this);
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
    public List<AnswerAhead> answersAhead() {
        return hasWritten || publication != null ? List.of() : group.answersAhead();
    }

    @Override
    public int commandCount() {
        return commandCount;
    }

    @Override
    public @Nullable Chunks chunks() {
        return chunks;
    }

    @Override
    public void metFullDisk(FullDisk whose) {
        // A job that borrows its locks would run on this node again.
        goesToNextLeader = whose == FullDisk.OTHER || (whose == FullDisk.OWN && borrowed == null);
    }

    @Override
    public void ended(Fate fate, @Nullable Failure failure) {
        if (chunks != null) {
            chunks.end(fate == Fate.VOID);
        }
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
        Fate ofChanges = hasWritten && fate.isDone() ? Fate.STORED : fate;
        BitSet chunked = ofChanges == Fate.STORED && chunks != null ? chunks.changedSlots() : null;
        for (int i = 0; i < passed.size(); i++) {
            HeldLocks.Led lock = passed.get(i);
            fateOf(lock.slot(), ofChanges, chunked).release(local, lock.shard().id, lock.term(), lock.slot());
        }
        if (shard != null) {
            fateOf(slot, ofChanges, chunked).release(local, shard.id, term, slot);
        }
        if (borrowed != null) {
            switch (ofChanges) {
                case APPLIED -> borrowed.end(LockGrant.Outcome.STAMPED);
                case STORED -> endUnstamped(borrowed);
                case VOID, UNKNOWN -> borrowed.end(LockGrant.Outcome.IN_DOUBT);
            }
        }
    }

    /** A slot that chunks have not changed stays in sync. */
    private static Fate fateOf(int slot, Fate ofChanges, @Nullable BitSet chunked) {
        return chunked != null && !chunked.get(slot) ? Fate.APPLIED : ofChanges;
    }

    private void endUnstamped(LockGrants grants) {
        if (!floors.isEmpty()) {
            grants.asked.forEach(grant -> grant.endCleared(floors));
        } else if (chunks != null && chunks.changedSlots() instanceof BitSet slots) {
            grants.endUnstamped(slots);
        } else {
            grants.end(LockGrant.Outcome.UNSTAMPED);
        }
    }
}
