package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replication.CommitWay.Earliest;
import io.ringtail.cluster.replication.CommitWay.Payload;
import io.ringtail.cluster.replication.CommitWay.Quick;
import io.ringtail.cluster.replication.EntryListener.FullDisk;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.cluster.stamp.TrustedReads;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One try to find a majority for a {@link Proposal}, with the replicas of one epoch and in one {@link CommitWay}. It
 * ends with a commit, with the next round, or with the proposal abandoned. Confined to its loop.
 */
final class ProposalRound implements Calls.Callback, Delegation.Round {
    private static final long RETRY_MILLIS = 5;

    private sealed interface Phase {}

    private enum Voting implements Phase {
        OPEN,
        CLOSED
    }

    /** A quick round has committed. A follower that accepts from now on is one more copy. */
    private record Copying(OwnCopies copies) implements Phase {}

    /**
     * A round of two phases has committed. A follower whose delegate answers from now on is one more copy.
     *
     * @param copies null if they are not counted
     */
    private record Noticing(@Nullable OwnCopies copies) implements Phase {}

    private final Proposal proposal;
    private final DraftBatch batch;
    private final Proposing shared;
    private final ShardLoop at;
    private final LocalShards node;
    private final Shards shards;
    private final Votes votes;
    private final Earliest earliest;
    private final CommitWay way;
    private final AnswersAhead answers = new AnswersAhead();

    /** The followers that have stored the entries as they accepted them. */
    private final List<Long> applied = new ArrayList<>(2);

    private Phase phase = Voting.OPEN;
    private int unanswered;
    private long sentNanos;

    /** The only follower that is sent the proposal at once; 0 when all are. */
    private long hurriedId;

    private @Nullable DoubtedReads doubts;
    private @Nullable Delegation delegation;

    private ProposalRound(Proposal proposal, Shards shards, Votes votes, Earliest allowed) {
        this.proposal = proposal;
        this.shards = shards;
        this.votes = votes;
        batch = proposal.batch;
        shared = proposal.shared;
        at = shared.at;
        node = at.node;
        // In another epoch the stamps and the levels may stand for other keys.
        earliest = shards == batch.shards ? allowed : Earliest.ON_RESEND;
        way = CommitWay.choose(earliest, batch.hasChanges(), batch.payload());
    }

    /** At the end of a turn, before the log is written. */
    static void beginFirst(Proposal proposal) {
        begin(proposal, proposal::stamp);
    }

    private static void begin(Proposal proposal, Function<List<Long>, Earliest> allowedWith) {
        LocalShards node = proposal.shared.at.node;
        Shards shards = node.shards();
        Votes votes = new Votes(proposal.councils(shards));
        node.locked(
                proposal.stripes,
                () -> new ProposalRound(proposal, shards, votes, allowedWith.apply(votes.members)).acceptHere());
    }

    private void acceptHere() {
        byte[] abridged = way instanceof Quick(Payload payload) && payload == Payload.HEADERS
                ? shared.follower.abridge(proposal.body, proposal.entries)
                : null;
        Verdict verdict = proposal.acceptHere(shards.ring.epoch(), abridged, kindHere());
        if (way instanceof Quick && node.has(Flaw.STORED_BEFORE_COMMITTED)) {
            boolean ignored =
                    shared.follower.applier.apply(proposal.id, proposal.entries, proposal.stamps, null, at.data);
        }
        at.awaitedLog.add(failure -> {
            count(node.selfId, failure == null || !batch.hasChanges() ? verdict : Verdict.UNLOGGED);
            if (!votes.accepted.isEmpty()) {
                sendToAll(abridged);
            }
            if (unanswered == 0) {
                at.later(0, this::evaluate);
            }
        });
    }

    /** A leader whose disk has just become full lives on its reserve until another replica has taken over. */
    private WriteKind kindHere() {
        boolean isRefused = batch.kind() == WriteKind.ADDS && node.store.refusal() != null;
        return isRefused && votes.councils.stream().allMatch(node::othersHaveRoom) ? WriteKind.MIXED : batch.kind();
    }

    /** @param abridged the body with its headers as differences; null if there is no such form */
    private void sendToAll(byte @Nullable [] abridged) {
        sentNanos = at.loop.nanoTime();
        if (way.answersAhead() && at.data.throttleMillis() == 0) {
            answers.gather(proposal.id, batch.parts);
        }
        hurriedId = way instanceof Quick ? chooseHurried() : 0;
        if (shards.ring.datacenters().areSeveral()
                && batch.hasChanges()
                && !(way instanceof Quick)
                && node.hasDelegates()) {
            delegation = new Delegation(proposal, this);
        }
        try {
            byte[] written = null;
            int writtenSize = 0;
            for (Long member : votes.members) {
                if (member == node.selfId || !at.speaksWith(member)) {
                    continue;
                }
                if (delegation != null && delegation.takes(shards.ring, member)) {
                    unanswered++;
                } else {
                    byte[] form = abridged != null && shared.abridging.suits(member) ? abridged : proposal.body;
                    writtenSize = form == written ? writtenSize : write(form).size();
                    written = form;
                    at.message.truncate(writtenSize);
                    send(member, answers.appendTo(appendStamps(member, at.message, batch.reads), member, shared));
                }
            }
        } catch (OutOfMemoryError e) {
            votes.countUnsent();
            answers.sentOnlyTo(proposal.holders);
        }
        at.message.sent();
        if (delegation != null) {
            delegation.begin();
        }
    }

    private long chooseHurried() {
        long secondId = second().chooseFor(load());
        long memberId = secondId == 0 ? 0 : answers.soleMember(votes.members, secondId);
        return memberId != 0 && at.speaksWith(memberId) ? memberId : 0;
    }

    /** In commands. Three nodes write to both followers in most turns anyway, and gain less by a wait. */
    private int load() {
        if (shards.ring.topology().members().size() <= votes.members.size()) {
            return batch.commandCount();
        }
        // Commands from many nodes arrive one by one, so their load shows as small proposals that overlap.
        boolean trickles = shared.pendingEntries > batch.parts.size();
        return trickles ? SecondReplica.COMMANDS_MIN : batch.commandCount() + at.quorums.unconfirmedReads();
    }

    private SecondReplica second() {
        return shared.secondOf(shards, Objects.requireNonNull(batch.council));
    }

    private boolean isUnhurried(long memberId) {
        return hurriedId != 0 && memberId != hurriedId;
    }

    private MessageWriter write(byte[] form) {
        return write(Calls.begin(at.message, MessageType.PROPOSE), form);
    }

    private MessageWriter write(MessageWriter message, byte[] form) {
        boolean isWhole = form == proposal.body;
        message.writeLong(shards.ring.epoch()).writeLong(proposal.id).writeBytes(form, 0, form.length);
        message.bytes()[message.size() - form.length] = isWhole ? way.mode(batch.kind()) : LogEntry.APPLY_ABRIDGED;
        return isWhole ? message : message.writeLong(shared.follower.stripesToTell(proposal.id, proposal.entries));
    }

    private MessageWriter appendStamps(long memberId, MessageWriter message, TrustedReads toConfirm) {
        if (at.calls.version(memberId) >= ProtocolVersion.STAMPS) {
            (way instanceof Quick ? proposal.stamps : new ProposalStamps(shards.stamps)).write(message);
        }
        if (at.calls.version(memberId) >= ProtocolVersion.TRUSTED_READS) {
            toConfirm.write(message);
        }
        return message;
    }

    private void send(Long member, MessageWriter message) {
        if (trySend(member, message)) {
            unanswered++;
            if (phase instanceof Copying(OwnCopies copies)) {
                copies.await(1);
            }
            batch.trace(member, "propose", "");
        } else {
            proposal.refusedBy(member, way);
            votes.countUnsent();
            answers.heard(member, false);
        }
    }

    /** The heap may run out after the message has left. The member then still counts as a holder. */
    private boolean trySend(Long member, MessageWriter message) {
        proposal.sentTo(member, way);
        try {
            return at.calls.send(member, message, isUnhurried(member), node.options.writeTimeoutMillis(), this);
        } catch (OutOfMemoryError e) {
            answers.heard(member, false);
            throw e;
        }
    }

    /**
     * Repeats the proposal for a member that has not taken it. A closed round sends nothing more, because its proposal
     * may have been taken back.
     */
    private void sendWhole(long memberId, TrustedReads toConfirm) {
        shared.abridging.lackedBase(memberId);
        if (phase == Voting.OPEN || phase instanceof Copying) {
            sendAgain(memberId, toConfirm);
            proposal.forgetIfOver(memberId);
        }
        leaveOut(memberId);
    }

    private void sendAgain(long memberId, TrustedReads toConfirm) {
        try {
            send(memberId, appendStamps(memberId, write(proposal.body), toConfirm));
        } catch (OutOfMemoryError e) {
            votes.countUnsent();
        }
        at.message.sent();
    }

    @Override
    public int lackingOf(List<Long> replicas) {
        // A closed round counts doubters as if their reads were confirmed.
        return way instanceof CommitWay.TwoPhase && phase != Voting.CLOSED
                ? votes.lackingOf(replicas)
                : 2 * Delegate.REPLICAS_MAX;
    }

    @Override
    public void writeForDelegate(MessageWriter out) {
        MessageWriter commit =
                shared.answer.beginBare().writeLong(shards.ring.epoch()).writeLong(proposal.id);
        proposal.stamps.write(commit);
        new ProposalStamps(shards.stamps).write(write(out.writeBytes(commit.bytes(), 0, commit.size()), proposal.body));
        (votes.haveMajority() ? new TrustedReads() : batch.reads).write(out);
    }

    @Override
    public void bypassDelegate(long memberId) {
        if (phase == Voting.OPEN && at.speaksWith(memberId)) {
            sendAgain(memberId, batch.reads);
        }
    }

    @Override
    public void notDelegated(long memberId) {
        votes.countUnsent();
        bypassDelegate(memberId);
        if (phase instanceof Noticing(OwnCopies copies) && copies != null) {
            copies.answered(memberId, false);
        }
        leaveOut(memberId);
    }

    @Override
    public void delegateReplied(long memberId, Verdict verdict, MessageReader in) {
        proposal.holders.add(memberId);
        if (phase instanceof Noticing(OwnCopies copies)) {
            if (verdict == Verdict.ACCEPTED || verdict == Verdict.HELD_UNCONFIRMED) {
                new CommitNotice(at, batch.traces, copies)
                        .send(List.of(memberId), shards.ring.epoch(), proposal.id, proposal.stamps);
            }
            if (copies != null) {
                copies.answered(memberId, verdict == Verdict.STORED);
            }
        }
        proposal.forgetIfOver(memberId);
        if (verdict == Verdict.UNREACHED) {
            failed(memberId, false);
            return;
        }
        judge(memberId, verdict, in);
    }

    @Override
    public void replied(long memberId, MessageType type, MessageReader in) {
        judge(memberId, Verdict.read(memberId, in, node.ringView), in);
        if (delegation != null) {
            delegation.heard(memberId);
        }
    }

    private void judge(long memberId, Verdict verdict, MessageReader in) {
        answers.heard(memberId, verdict.isAcceptance());
        if (verdict == Verdict.NO_BASE || verdict == Verdict.UNCONFIRMED) {
            // A later round may have to take the proposal back before this member's doubts are decided.
            proposal.refusedBy(memberId, way);
        }
        if (verdict == Verdict.NO_BASE) {
            sendWhole(memberId, batch.reads);
            return;
        }
        if (verdict.isDoubt()) {
            doubted(memberId, batch.reads.readDoubted(in), verdict == Verdict.HELD_UNCONFIRMED);
            return;
        }
        if (!isUnhurried(memberId)) {
            at.quorums.noteWriteLatency(memberId, at.loop.nanoTime() - sentNanos);
        }
        if (verdict.isAcceptance()) {
            proposal.acceptedIn(way);
        } else if (verdict != Verdict.UNLOGGED) {
            proposal.refusedBy(memberId, way);
        }
        count(memberId, verdict);
        if (phase == Voting.CLOSED && (votes.haveMajority() || verdict == Verdict.STORED)) {
            proposal.missedAnswer();
        }
        answered(memberId, verdict == (way instanceof Quick ? Verdict.ACCEPTED : Verdict.STORED));
    }

    @Override
    public void failed(long memberId, boolean timedOut) {
        proposal.missedAnswer();
        leaveOut(memberId);
    }

    private void leaveOut(long memberId) {
        answers.heard(memberId, false);
        answered(memberId, false);
    }

    private void doubted(long memberId, BitSet doubted, boolean isHeld) {
        if (phase != Voting.OPEN) {
            doubtDecided(memberId, isHeld, true);
            return;
        }
        if (doubts != null && doubts.has(memberId)) {
            // The member has got the proposal both from its delegate and directly.
            answered(memberId, false);
            return;
        }
        // The majority may need any follower now.
        hurriedId = 0;
        if (doubts == null) {
            doubts = new DoubtedReads(at, shards.ring, batch.reads, votes.councils, votes.accepted);
        }
        doubts.add(
                memberId,
                doubted,
                wereRight -> doubtDecided(memberId, isHeld, wereRight || proposal.hasConfirmedReads()));
        evaluate();
    }

    private void doubtDecided(long memberId, boolean isHeld, boolean wereReadsRight) {
        if (wereReadsRight && !isHeld) {
            sendWhole(memberId, new TrustedReads());
            return;
        }
        count(memberId, wereReadsRight ? Verdict.ACCEPTED : Verdict.UNCONFIRMED);
        answered(memberId, false);
    }

    private void count(long memberId, Verdict verdict) {
        batch.trace(memberId, verdict.isAcceptance() ? "accepted" : "refused", verdict.reason);
        votes.count(memberId, verdict);
        if (verdict == Verdict.DEPOSED) {
            proposal.entries.forEach(entry -> entry.forEachFence(shards, node::endTerm));
        }
    }

    private void answered(long memberId, boolean hasStored) {
        unanswered--;
        if (hasStored) {
            applied.add(memberId);
        }
        if (phase instanceof Copying(OwnCopies copies)) {
            copies.answered(memberId, hasStored);
        }
        evaluate();
    }

    private void evaluate() {
        if (phase != Voting.OPEN) {
            return;
        }
        at.quorums.beginTurn();
        if (votes.haveMajority()) {
            commit();
        } else if (unanswered == 0 || (votes.warrantRetry(way, batch.kind()) && shards != node.shards())) {
            retryOrAbandon();
        } else if (doubts != null) {
            doubts.review(unanswered);
        }
    }

    private void commit() {
        phase = Voting.CLOSED;
        if (way instanceof Quick) {
            second().answeredFirst(votes.accepted.getLast());
        }
        OwnCopies copies = proposal.commit(way, shards, votes, applied);
        if (way instanceof CommitWay.TwoPhase) {
            phase = new Noticing(copies);
        }
        if (copies != null) {
            applied.forEach(copies::storedBy);
            if (way instanceof Quick) {
                copies.await(unanswered);
                phase = new Copying(copies);
            } else if (delegation != null) {
                copies.await(delegation.unanswered());
            }
            copies.allAsked();
        }
        if (doubts != null) {
            doubts.committed();
        }
    }

    private void retryOrAbandon() {
        phase = Voting.CLOSED;
        if (votes.warrantRetry(way, batch.kind()) && !at.isPast(proposal.deadlineNanos)) {
            at.later(RETRY_MILLIS, () -> begin(proposal, _ -> earliest.notBefore(Earliest.ON_COMMIT)));
            return;
        }
        if (votes.blameFullDisk()) {
            FullDisk whose = fullDisk();
            batch.parts.forEach(part -> part.listener().metFullDisk(whose));
        }
        proposal.abandon(votes.refusal());
    }

    /** A replica that is only silent counts as able: on a busy machine it answers again before gossip misses it. */
    private FullDisk fullDisk() {
        LongPredicate isAble = member -> !node.keepsRefusing(member) && !shared.isDown.test(member);
        if (!votes.councils.stream().allMatch(each -> each.hasMajority(isAble))) {
            return FullDisk.MOST;
        }
        return votes.accepted.isEmpty() ? FullDisk.OWN : FullDisk.OTHER;
    }
}
