package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.replication.CommitWay.Earliest;
import io.ringtail.cluster.replication.CommitWay.Payload;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Entries on their way from their commands to the stores.
 *
 * <ol>
 *   <li>In a {@link ProposalRound} this node logs them, and sends them to the replicas of all their shards.
 *   <li>When a majority of each shard has accepted them, they are committed. No store has them before.
 *   <li>The replicas store them, in the round's {@link CommitWay}. When a majority has, clients are answered, and the
 *       locks are free.
 *   <li>All replicas forget the proposal.
 * </ol>
 *
 * <p>Confined to its loop.
 */
final class Proposal {
    /**
     * The states of an entry in {@code leaders.pml}.
     *
     * <pre>
     *   PROPOSED ─▶ COMMITTED ─▶ STORED
     *      │            └─▶ RESENT
     *      └─▶ ABANDONED
     * </pre>
     */
    enum State {
        /** In the proposer's log: the model's {@code open}. */
        PROPOSED,
        /** The model's {@code committed(e)}. Entries without changes end here. */
        COMMITTED,
        /** The model's {@code majority(stored)}, reached with the replicas' own copies. */
        STORED,
        /** The records travel as ordinary writes. The model has this step at a candidate, as {@code isResent}. */
        RESENT,
        /** The entries are void, or left to the next leader. In the model their proposer stands still. */
        ABANDONED
    }

    final Proposing shared;
    final DraftBatch batch;
    final long id;
    final byte[] body;
    final List<LogEntry> entries;
    final ProposalStamps stamps;
    final long stripes;
    final long deadlineNanos;

    /** Members that may hold it, once for each time that they were sent it and have not refused. */
    final List<Long> holders = new ArrayList<>(4);

    /** Members whose {@link Delegate} has not answered for them. A direct message could overtake the proposal. */
    final List<Long> delegated = new ArrayList<>(0);

    private final ShardLoop at;
    private final LocalShards node;
    private State state = State.PROPOSED;
    private EntryLog.@Nullable Held held;

    /** Parts whose resent records have arrived, and parts whose records have not. */
    private int storedParts;

    private int failedParts;

    /** Whether a round has had delegates. They may find the proposal committed, without this node knowing. */
    boolean wasDelegated;

    private boolean hasMissedAnswer;

    /** How many of the {@link #holders} are of a quick round. Such a holder may have stored the entries. */
    private int quickHolderCount;

    /** Whether a follower has accepted a quick round. That confirms the reads for all later rounds. */
    private boolean hasConfirmedReads;

    Proposal(Proposing shared, DraftBatch batch, byte[] body) {
        this.shared = shared;
        this.batch = batch;
        this.body = body;
        at = shared.at;
        node = at.node;
        id = batch.id;
        entries = LogEntry.allOf(body);
        stamps = new ProposalStamps(batch.shards.stamps);
        stripes = shared.follower.stripesOf(id, entries);
        deadlineNanos = at.nanosIn(node.options.writeTimeoutMillis());
        at.memory.add(body.length);
    }

    private void advance(State from, State to) {
        if (state != from) {
            throw new AssertionError("proposal " + id + " is " + state + ", and cannot become " + to);
        }
        state = to;
    }

    List<Council> councils(Shards shards) {
        if (batch.council != null && shards == batch.shards) {
            return List.of(batch.council);
        }
        Set<Council> found = new LinkedHashSet<>();
        for (LogEntry entry : entries) {
            entry.shards(shards)
                    .forEach(shard -> found.add(
                            Objects.requireNonNull(shards.seat(shard.id)).council()));
        }
        return List.copyOf(found);
    }

    /** Stamps the slots, unless the records have to be resent. Called once, under the stripes. */
    Earliest stamp(List<Long> members) {
        // An older replica knows no COMMIT, and applies no patches.
        boolean suitsOlder = batch.earliest == Earliest.ON_ACCEPTANCE && batch.payload() != Payload.PATCHES;
        if (batch.earliest == Earliest.ON_RESEND || (!suitsOlder && hasOlder(members))) {
            return Earliest.ON_RESEND;
        }
        for (int i = 0; i < batch.stampSources.size(); i++) {
            stamps.take(batch.stampSources.get(i), id);
        }
        return batch.earliest;
    }

    private boolean hasOlder(List<Long> members) {
        for (Long member : members) {
            int version = member == node.selfId ? node.protocolVersion : at.calls.version(member);
            if (version != 0 && version < ProtocolVersion.STAMPS) {
                return true;
            }
        }
        return false;
    }

    /** This node's own vote, under the stripes. */
    Verdict acceptHere(long epoch, byte @Nullable [] abridged, WriteKind kind) {
        Verdict verdict = shared.follower.accept(node.selfId, epoch, id, body, abridged, entries, kind);
        held = held == null ? shared.log.find(id) : held;
        if (held != null && batch.chunks() instanceof Chunks chunks) {
            held.ownStates = chunks.states();
        }
        return verdict;
    }

    /**
     * A majority has accepted the entries.
     *
     * @param stored the followers that have stored them already
     * @return what counts the replicas that store their own copies; null if nobody waits for those
     */
    @Nullable
    OwnCopies commit(CommitWay way, Shards shards, Votes votes, List<Long> stored) {
        advance(State.PROPOSED, State.COMMITTED);
        batch.trace(0, "committed", "");
        return switch (way) {
            case CommitWay.Check _ -> {
                end(Fate.APPLIED, null);
                yield null;
            }
            case CommitWay.Resend _ -> {
                resend(Fate.STORED);
                yield null;
            }
            case CommitWay.Quick _, CommitWay.TwoPhase _ -> storeCopies(way, shards, votes, stored);
        };
    }

    private @Nullable OwnCopies storeCopies(CommitWay way, Shards shards, Votes votes, List<Long> stored) {
        long epoch = shards.ring.epoch();
        node.locked(stripes, () -> {
            if (shared.follower.admission.admit(node.selfId, epoch) == Verdict.ACCEPTED) {
                boolean ignored =
                        shared.follower.store(id, entries, stamps, way instanceof CommitWay.Quick ? null : shards);
            }
        });
        boolean isStoredHere = held != null && held.isStored;
        // A hint for a patch is made of this node's value.
        boolean suffice = batch.isPlain() && (isStoredHere || batch.payload() != Payload.PATCHES);
        Consumer<Boolean> copied = isStored -> copied(isStored, votes.councils);
        OwnCopies copies = suffice ? new OwnCopies(shared, shards, votes.councils, entries, batch.parts, copied) : null;
        if (way instanceof CommitWay.TwoPhase) {
            List<Long> told = votes.members.stream()
                    .filter(member -> holders.contains(member) && !stored.contains(member))
                    .toList();
            new CommitNotice(at, batch.traces, copies).send(told, epoch, id, stamps);
        }
        if (copies == null) {
            resend(fateOfCopies());
        } else if (isStoredHere) {
            copies.storedBy(node.selfId);
        }
        return copies;
    }

    private Fate fateOfCopies() {
        return stamps.isComplete() ? Fate.APPLIED : Fate.STORED;
    }

    private void copied(boolean isStoredAtMajority, List<Council> councils) {
        at.quorums.beginTurn();
        if (!isStoredAtMajority) {
            resend(fateOfCopies());
            return;
        }
        advance(State.COMMITTED, State.STORED);
        shared.log.retire(id);
        // Until an entry is forgotten, an election in one of its shards needs a majority in all of them. A shard that
        // one lost node stops would stop the others too, so its entries are forgotten at once.
        forgetAfterLog(holders, councils.size() > 1 && !councils.stream().allMatch(Council::bearsLoss));
        stamps.committed();
        end(fateOfCopies(), null);
    }

    private void resend(Fate success) {
        advance(State.COMMITTED, State.RESENT);
        for (Proposed part : batch.parts) {
            EntryListener listener = part.listener();
            LogEntry entry = LogEntry.joined(entries.subList(part.firstEntry(), part.firstEntry() + part.entryCount()));
            Storing.begin(at, entry, listener.chunks(), batch.level, batch.kind(), listener.group(), failure -> {
                countResent(failure == null);
                stamps.committed();
                listener.ended(failure == null ? success : Fate.UNKNOWN, failure);
            });
        }
    }

    private void countResent(boolean isStored) {
        shared.pendingEntries--;
        if (isStored) {
            storedParts++;
        } else {
            failedParts++;
        }
        if (storedParts + failedParts == batch.parts.size()) {
            at.memory.add(-body.length);
            node.locked(stripes, failedParts == 0 ? () -> shared.log.retire(id) : this::leaveToNextLeader);
            forget(failedParts == 0 ? holders : List.of(), true);
        }
    }

    /** For a member that has become a holder late. The others may have been told already to forget the proposal. */
    void forgetIfOver(long memberId) {
        if (state == State.STORED || storedParts == batch.parts.size()) {
            forgetAfterLog(List.of(memberId), false);
        }
    }

    /** Followers may forget the proposal only when this node's log has its records. */
    private void forgetAfterLog(List<Long> members, boolean isUrgent) {
        at.afterLog(failure -> {
            forget(failure == null ? members : List.of(), isUrgent);
            if (isUrgent) {
                // The messages of this turn have been made already.
                shared.forgetting.endTurn();
            }
        });
    }

    private void forget(List<Long> members, boolean isUrgent) {
        members.forEach(member -> shared.forgetting.forget(member, id, isUrgent));
    }

    private void leaveToNextLeader() {
        if (held != null) {
            held.proposerId = 0;
        }
    }

    void sentTo(Long memberId, CommitWay way) {
        holders.add(memberId);
        quickHolderCount += way instanceof CommitWay.Quick ? 1 : 0;
    }

    /** A member has not taken what a round of this way has sent it. */
    void refusedBy(Long memberId, CommitWay way) {
        if (holders.remove(memberId) && way instanceof CommitWay.Quick) {
            quickHolderCount--;
        }
    }

    /** A follower has accepted a round of this way, which may be closed by now. */
    void acceptedIn(CommitWay way) {
        hasConfirmedReads |= way instanceof CommitWay.Quick;
    }

    boolean hasConfirmedReads() {
        return hasConfirmedReads;
    }

    /** An answer is lost or has come too late to count, so the member may also get the proposal late. */
    void missedAnswer() {
        hasMissedAnswer = true;
    }

    /** No round has found a majority. */
    void abandon(@Nullable Verdict refusal) {
        advance(State.PROPOSED, State.ABANDONED);
        if (held == null || holders.isEmpty() || mayBeCommittedElsewhere() || !node.hasDelegates()) {
            giveUp(refusal);
            return;
        }
        held.isRetracted = true;
        if (runsAgain(refusal) && !hasMissedAnswer) {
            Retraction.begin(at, id, holders, () -> giveUp(refusal));
        } else {
            // The outcome stays unknown, because a silent holder may still tell a candidate of the entries.
            Retraction.begin(at, id, new ArrayList<>(holders), () -> {});
            giveUp(refusal);
        }
    }

    private boolean mayBeCommittedElsewhere() {
        return quickHolderCount > 0 || !delegated.isEmpty() || (wasDelegated && hasMissedAnswer);
    }

    /** Whether the commands get another run if the proposal is void. */
    private static boolean runsAgain(@Nullable Verdict refusal) {
        return refusal == Verdict.DEPOSED || refusal == Verdict.UNCONFIRMED;
    }

    /** A proposal is void only if no other node can hold it, or have heard of it. */
    private void giveUp(@Nullable Verdict refusal) {
        if (refusal == Verdict.CLOCK) {
            node.setRefusedHlc(LogEntry.longAt(body, LogEntry.NEWEST_OFFSET));
        }
        String reason = refusal == null ? "too few replicas have answered" : refusal.reason;
        Failure unknown = new Failure.Unknown(reason);
        Failure undone = runsAgain(refusal) ? Failure.MOVED : new Failure.Refused(reason);
        node.locked(stripes, () -> {
            boolean isVoid = held == null || (holders.isEmpty() && delegated.isEmpty() && !held.wasTold);
            leaveToNextLeader();
            if (isVoid) {
                shared.log.forget(id);
            }
            at.afterLog(failure -> at.later(0, () -> {
                boolean staysVoid =
                        isVoid && (held == null || (failure == null && node.store.refusal(WriteKind.URGENT) == null));
                end(staysVoid ? Fate.VOID : Fate.UNKNOWN, staysVoid ? undone : unknown);
            }));
        });
    }

    private void end(Fate fate, @Nullable Failure failure) {
        at.memory.add(-body.length);
        batch.end(shared, fate, failure);
    }
}
