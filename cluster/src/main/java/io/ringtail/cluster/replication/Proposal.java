package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.replication.EntryListener.FullDisk;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.cluster.stamp.StampSource;
import io.ringtail.cluster.stamp.TrustedReads;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.WriteKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Entries on their way from their commands to the stores.
 *
 * <ol>
 *   <li>This node logs them, and sends them to the replicas of all their shards.
 *   <li>When a majority of each shard has accepted them, they are committed. No store has them before.
 *   <li>COMMIT has each replica store its own copy. When a majority has, clients are answered, and the locks are free.
 *       {@link Storing} sends the records again where {@link OwnCopies} do not suffice.
 *   <li>All replicas forget the proposal.
 * </ol>
 *
 * <p>Among three replicas the proposer and any other are a majority. That one knows at once that the entries are
 * committed, and applies them. So a <i>quick</i> proposal takes one round trip. Confined to its loop.
 */
final class Proposal {

    private static final long RETRY_MILLIS = 5;

    /** The body until {@link #begin}. */
    final MessageWriter draft;

    private final Proposing shared;
    private final ShardLoop at;
    private final LocalShards node;
    private final long id;
    private final Shards draftedOn;
    private final @Nullable Council council;
    private final @Nullable ConsistencyLevel level;
    private final List<Proposed> parts = new ArrayList<>();
    private int entryCount;
    private int commandCount;
    private final List<RequestTrace> traces = new ArrayList<>();

    /** Members that may hold it, once for each time that they were sent it and have not refused. */
    private final List<Long> holders = new ArrayList<>(4);

    private final List<StampSource> stampSources = new ArrayList<>();
    private final ProposalStamps stamps;
    private final TrustedReads reads = new TrustedReads();

    /** What it ends with if all goes well. */
    private Fate success = Fate.STORED;

    private boolean isQuick;
    private boolean mayAnswerAhead;
    private boolean isCopied;
    private boolean isPlain = true;
    private boolean hasPatches;
    private boolean hasHeaders;
    private WriteKind kind;
    private long oldestHlc = Long.MAX_VALUE;
    private byte[] body = {};
    private List<LogEntry> entries = List.of();
    private EntryLog.@Nullable Held held;
    private long stripes;
    private long deadlineNanos;
    private boolean isForgotten;
    private int unstored;
    private boolean isAllStored = true;

    Proposal(Proposing shared, Draft first, MessageWriter draft) {
        this.shared = shared;
        this.at = shared.at;
        this.node = at.node;
        this.draft = draft.writeTagged(LogEntry.HOLD, 0, 0);
        id = node.proposalIds.incrementAndGet();
        draftedOn = first.shards;
        council = first.council;
        level = first.level;
        isQuick = first.isQuick;
        mayAnswerAhead = first.isQuick;
        isCopied = first.isCopied;
        stamps = new ProposalStamps(draftedOn.stamps);
        kind = first.kind;
    }

    boolean isLike(Draft entry, boolean keepsKindsApart) {
        // Reads of the keys of a proposal wait until all of it is stored, which takes long for chunks.
        if ((keepsKindsApart && entry.kind != kind) || parts.getFirst().listener().chunks() != null) {
            return false;
        }
        return entry.isQuick == isQuick && entry.isCopied == isCopied && entry.shards == draftedOn
                && Objects.equals(entry.council, council) && (isQuick || Objects.equals(entry.level, level));
    }

    void add(Draft entry, EntryListener listener) {
        entry.appendTo(draft);
        oldestHlc = Math.min(oldestHlc, entry.oldestHlc);
        kind = kind.and(entry.kind);
        hasHeaders |= entry.hasHeaders;
        hasPatches |= entry.hasPatches;
        isPlain &= entry.isPlain;
        for (int i = 0; i < entry.stamps.size(); i++) {
            stampSources.add(entry.stamps.get(i));
        }
        reads.addAll(entry.reads);
        parts.add(new Proposed(listener, entryCount, entry.entryCount, entry.oldestHlc != Long.MAX_VALUE));
        entryCount += entry.entryCount;
        commandCount += listener.commandCount();
        shared.pendingEntries++;
        RequestTrace trace = listener.group().trace();
        if (trace != null) {
            traces.add(trace);
        }
    }

    private boolean hasChanges() {
        return oldestHlc != Long.MAX_VALUE;
    }

    /** At the end of a turn, before the log is written. */
    void begin() {
        draft.setLong(LogEntry.OLDEST_OFFSET, oldestHlc);
        draft.setLong(LogEntry.NEWEST_OFFSET, node.clock.nowHlc());
        try {
            body = draft.toByteArray();
        } catch (OutOfMemoryError e) {
            at.later(0, () -> end(Fate.VOID, Failure.NO_MEMORY));
            return;
        }
        body[0] = hasChanges() ? LogEntry.HOLD : LogEntry.CHECK;
        entries = LogEntry.allOf(body);
        stripes = shared.follower.stripesOf(id, entries);
        deadlineNanos = at.nanosIn(node.options.writeTimeoutMillis());
        at.memory.add(body.length);
        Round first = new Round();
        node.locked(stripes, () -> {
            stamp(first.members());
            first.acceptHere();
        });
    }

    private void stamp(List<Long> members) {
        boolean hasOlder = false;
        for (Long member : members) {
            int version = member == node.selfId ? node.protocolVersion : at.calls.version(member);
            hasOlder |= version != 0 && version < ProtocolVersion.STAMPS;
        }
        // An older replica knows no COMMIT, and applies no patches.
        isQuick &= !hasOlder || !hasPatches;
        isCopied &= !hasOlder || isQuick;
        for (int i = 0; isCopied && i < stampSources.size(); i++) {
            stamps.take(stampSources.get(i), id);
        }
        success = isCopied && stamps.isComplete() ? Fate.APPLIED : Fate.STORED;
    }

    /** One try, with the replicas of one epoch. */
    private final class Round implements Calls.Callback {
        private final Shards shards = node.shards();
        private final List<Council> councils = councils(shards);
        private final List<Long> accepted = new ArrayList<>(4);
        /** Those of them that have stored it as they accepted it. */
        private final List<Long> applied = new ArrayList<>(2);

        private final AnswersAhead answers = new AnswersAhead();
        private int unanswered;
        private long sentNanos;
        /** The only other member that is sent it at once; 0 when all are. */
        private long hurriedId;

        private byte mode;
        private boolean isOver;
        private boolean isWorthAnother;
        private boolean hasMetFullDisk;
        /** The last verdict that was not an acceptance. */
        private @Nullable Verdict refusal;

        /** Of a quick proposal that is committed: later answers count there. */
        private @Nullable OwnCopies copies;

        private @Nullable DoubtedReads doubts;

        /** The body with its headers as differences, until it is sent; null if there is no such form. */
        private byte @Nullable [] abridged;

        void acceptHere() {
            if (shards != draftedOn) {
                // The stamps and the levels may stand for other keys by now.
                isCopied = false;
                success = Fate.STORED;
            }
            isQuick &= isCopied && hasChanges();
            abridged = isQuick && hasHeaders && !hasPatches ? shared.follower.abridge(body, entries) : null;
            Verdict verdict =
                    shared.follower.accept(node.selfId, shards.ring.epoch(), id, body, abridged, entries, kindHere());
            held = held == null ? shared.log.find(id) : held;
            if (held != null && parts.getFirst().listener().chunks() instanceof Chunks chunks) {
                held.ownStates = chunks.states();
            }
            if (isQuick && node.has(Flaw.STORED_BEFORE_COMMITTED)) {
                boolean ignored = shared.follower.applier.apply(id, entries, stamps, null, at.data);
            }
            at.awaitedLog.add(failure -> {
                count(node.selfId, failure == null || !hasChanges() ? verdict : Verdict.UNLOGGED);
                if (!accepted.isEmpty()) {
                    send();
                }
                if (unanswered == 0) {
                    at.later(0, this::evaluate);
                }
            });
        }

        /** A leader whose disk has just become full lives on its reserve until another replica has taken over. */
        private WriteKind kindHere() {
            boolean isRefused = kind == WriteKind.ADDS && node.store.refusal() != null;
            return isRefused && councils.stream().allMatch(node::othersHaveRoom) ? WriteKind.MIXED : kind;
        }

        private void send() {
            sentNanos = at.loop.nanoTime();
            gatherAnswers();
            hurriedId = isQuick ? chooseHurried() : 0;
            byte quickMode = hasPatches ? LogEntry.APPLY_PATCHES : LogEntry.APPLY;
            mode = isQuick ? quickMode : hasChanges() ? LogEntry.holdMode(kind) : LogEntry.CHECK;
            try {
                byte[] written = null;
                int writtenSize = 0;
                for (Long member : members()) {
                    if (member != node.selfId && at.speaksWith(member)) {
                        byte[] form = abridged != null && shared.abridging.suits(member) ? abridged : body;
                        writtenSize = form == written ? writtenSize : write(form).size();
                        written = form;
                        at.message.truncate(writtenSize);
                        send(member, answers.appendTo(appendStamps(member, at.message, reads), member, shared));
                    }
                }
            } catch (OutOfMemoryError e) {
                isWorthAnother = true;
                answers.sentOnlyTo(holders);
            }
            abridged = null;
            at.message.sent();
        }

        /** Any follower that accepts makes the majority, so it may answer its own clients. */
        private void gatherAnswers() {
            boolean isEnough = mayAnswerAhead && shards == draftedOn && (isQuick || !hasChanges());
            mayAnswerAhead = false;
            if (isEnough && at.data.throttleMillis() == 0) {
                answers.gather(id, parts);
            }
        }

        private long chooseHurried() {
            long secondId = second().chooseFor(commandCount);
            long memberId = secondId == 0 ? 0 : answers.soleMember(secondId);
            return memberId != 0 && at.speaksWith(memberId) ? memberId : 0;
        }

        private MessageWriter appendStamps(long memberId, MessageWriter message, TrustedReads toConfirm) {
            if (at.calls.version(memberId) >= ProtocolVersion.STAMPS) {
                (isQuick ? stamps : new ProposalStamps(shards.stamps)).write(message);
            }
            if (at.calls.version(memberId) >= ProtocolVersion.TRUSTED_READS) {
                toConfirm.write(message);
            }
            return message;
        }

        private MessageWriter write(byte[] form) {
            MessageWriter message = Calls.begin(at.message, MessageType.PROPOSE);
            message.writeLong(shards.ring.epoch()).writeLong(id).writeBytes(form, 0, form.length);
            message.bytes()[message.size() - form.length] = form == body ? mode : LogEntry.APPLY_ABRIDGED;
            return form == body ? message : message.writeLong(shared.follower.stripesToTell(id, entries));
        }

        /**
         * Repeats the proposal for a member that has not taken it. A round that has ended uncommitted sends nothing
         * more, because its proposal may have been taken back.
         */
        private void sendWhole(long memberId, TrustedReads toConfirm) {
            shared.abridging.lackedBase(memberId);
            holders.remove(Long.valueOf(memberId));
            if (!isOver || copies != null) {
                try {
                    send(memberId, appendStamps(memberId, write(body), toConfirm));
                } catch (OutOfMemoryError e) {
                    isWorthAnother = true;
                }
                at.message.sent();
                if (isForgotten) {
                    // The member may have been told already to forget the proposal.
                    at.afterLog(failure -> forget(failure == null ? List.of(memberId) : List.of(), false));
                }
            }
            failed(memberId, false);
        }

        private void doubted(long memberId, BitSet doubted, boolean isHeld) {
            if (isOver) {
                doubtDecided(memberId, isHeld, true);
                return;
            }
            // The majority may need any follower now.
            hurriedId = 0;
            doubts = doubts == null ? new DoubtedReads(at, shards.ring, reads, councils, accepted) : doubts;
            doubts.add(memberId, doubted, wereRight -> doubtDecided(memberId, isHeld, wereRight));
            evaluate();
        }

        private void doubtDecided(long memberId, boolean isHeld, boolean wereReadsRight) {
            if (wereReadsRight && !isHeld) {
                sendWhole(memberId, new TrustedReads());
                return;
            }
            if (!isHeld) {
                holders.remove(Long.valueOf(memberId));
            }
            count(memberId, wereReadsRight ? Verdict.ACCEPTED : Verdict.UNCONFIRMED);
            answered(memberId, false);
        }

        private SecondReplica second() {
            return shared.secondOf(shards, Objects.requireNonNull(council));
        }

        private boolean isUnhurried(long memberId) {
            return hurriedId != 0 && memberId != hurriedId;
        }

        private List<Long> members() {
            return councils.size() == 1
                    ? councils.iterator().next().members()
                    : councils.stream().flatMap(each -> each.members().stream()).distinct().toList();
        }

        private void send(Long member, MessageWriter message) {
            if (at.calls.send(member, message, isUnhurried(member), node.options.writeTimeoutMillis(), this)) {
                holders.add(member);
                unanswered++;
                if (copies != null) {
                    copies.await(1);
                }
                note(member, "propose", "");
            } else {
                isWorthAnother = true;
                answers.heard(member, false);
            }
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader in) {
            Verdict verdict = Verdict.read(memberId, in, node.ringView);
            answers.heard(memberId, verdict.isAcceptance());
            if (verdict == Verdict.NO_BASE) {
                sendWhole(memberId, reads);
                return;
            }
            if (verdict.isDoubt()) {
                doubted(memberId, reads.readDoubted(in), verdict == Verdict.HELD_UNCONFIRMED);
                return;
            }
            if (!isUnhurried(memberId)) {
                at.quorums.noteWriteLatency(memberId, at.loop.nanoTime() - sentNanos);
            }
            if (!verdict.isAcceptance() && verdict != Verdict.UNLOGGED) {
                holders.remove(Long.valueOf(memberId));
            }
            count(memberId, verdict);
            answered(memberId, isQuick && verdict == Verdict.ACCEPTED);
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            answers.heard(memberId, false);
            answered(memberId, false);
        }

        private void answered(long memberId, boolean hasStored) {
            unanswered--;
            if (hasStored) {
                applied.add(memberId);
            }
            if (copies != null) {
                copies.answered(memberId, hasStored);
            }
            evaluate();
        }

        private void count(long memberId, Verdict verdict) {
            note(memberId, verdict.isAcceptance() ? "accepted" : "refused", verdict.reason);
            if (verdict.isAcceptance()) {
                accepted.add(memberId);
                return;
            }
            // A deposed leader judges nothing else: the next one may commit what a full disk has refused here.
            refusal = refusal == Verdict.DEPOSED ? refusal : verdict;
            hasMetFullDisk |= verdict == Verdict.UNWRITABLE;
            // The next round is not quick, and tells the kind.
            isWorthAnother |= verdict == Verdict.OTHER_EPOCH
                    || (verdict == Verdict.UNWRITABLE && isQuick && kind != WriteKind.ADDS);
            if (verdict == Verdict.DEPOSED) {
                entries.forEach(entry -> entry.forEachFence(shards, node::endTerm));
            }
        }

        private void evaluate() {
            if (!isOver) {
                at.quorums.beginTurn();
                decide();
            }
        }

        private void decide() {
            boolean isCommitted = !accepted.isEmpty();
            for (Council each : councils) {
                isCommitted &= each.hasMajority(accepted::contains);
            }
            isOver = isCommitted || unanswered == 0 || (isWorthAnother && shards != node.shards());
            if (isCommitted) {
                commit();
                if (doubts != null) {
                    doubts.committed();
                }
            } else if (isOver && isWorthAnother && !at.isPast(deadlineNanos)) {
                isQuick = false;
                at.later(RETRY_MILLIS, () -> node.locked(stripes, new Round()::acceptHere));
            } else if (isOver) {
                if (hasMetFullDisk && refusal != Verdict.DEPOSED) {
                    FullDisk whose = fullDisk();
                    parts.forEach(part -> part.listener().metFullDisk(whose));
                }
                giveUp(refusal);
            } else if (doubts != null) {
                doubts.review(unanswered);
            }
        }

        /** A replica that is only silent counts as able: on a busy machine it answers again before gossip misses it. */
        private FullDisk fullDisk() {
            LongPredicate isAble = member -> !node.keepsRefusing(member) && !shared.isDown.test(member);
            if (!councils.stream().allMatch(each -> each.hasMajority(isAble))) {
                return FullDisk.MOST;
            }
            return accepted.isEmpty() ? FullDisk.OWN : FullDisk.OTHER;
        }

        private void commit() {
            note(0, "committed", "");
            if (!hasChanges()) {
                end(Fate.APPLIED, null);
                return;
            }
            if (isQuick) {
                second().answeredFirst(accepted.getLast());
            }
            if (isCopied) {
                node.locked(stripes, this::storeHere);
            }
            boolean isStoredHere = held != null && held.isStored;
            // A hint for a patch is made of this node's value.
            boolean suffice = isCopied && isPlain && (isStoredHere || !hasPatches);
            OwnCopies own = suffice ? new OwnCopies(shared, shards, councils, entries, parts, Proposal.this::copied) : null;
            if (isCopied && !isQuick) {
                List<Long> told = members().stream().filter(holders::contains).toList();
                new CommitNotice(at, traces, own).send(told, shards.ring.epoch(), id, stamps);
            }
            if (own == null) {
                storeRecords();
                return;
            }
            if (isStoredHere) {
                own.storedBy(node.selfId);
            }
            if (isQuick) {
                applied.forEach(own::storedBy);
                own.await(unanswered);
                copies = own;
            }
            own.allAsked();
        }

        private void storeHere() {
            if (shared.follower.admission.admit(node.selfId, shards.ring.epoch()) == Verdict.ACCEPTED) {
                boolean ignored = shared.follower.store(id, entries, stamps, isQuick ? null : shards);
            }
        }
    }

    private List<Council> councils(Shards shards) {
        if (council != null && shards == draftedOn) {
            return List.of(council);
        }
        Set<Council> found = new LinkedHashSet<>();
        for (LogEntry entry : entries) {
            entry.shards(shards).forEach(shard -> found.add(Objects.requireNonNull(shards.seat(shard.id)).council()));
        }
        return List.copyOf(found);
    }

    private void copied(boolean isStoredAtMajority) {
        at.quorums.beginTurn();
        if (!isStoredAtMajority) {
            storeRecords();
            return;
        }
        shared.log.retire(id);
        isForgotten = true;
        at.afterLog(failure -> forget(failure == null ? holders : List.of(), false));
        stamps.committed();
        end(success, null);
    }

    private void storeRecords() {
        unstored = parts.size();
        parts.forEach(this::storeRecords);
    }

    private void storeRecords(Proposed part) {
        EntryListener listener = part.listener();
        LogEntry entry = LogEntry.joined(entries.subList(part.firstEntry(), part.firstEntry() + part.entryCount()));
        Storing.begin(at, entry, listener.chunks(), level, kind, listener.group(), failure -> {
            stored(failure == null);
            stamps.committed();
            listener.ended(failure == null ? success : Fate.UNKNOWN, failure);
        });
    }

    private void stored(boolean isSo) {
        shared.pendingEntries--;
        isAllStored &= isSo;
        if (--unstored == 0) {
            at.memory.add(-body.length);
            node.locked(stripes, isAllStored ? () -> shared.log.retire(id) : this::leaveToNextLeader);
            forget(isAllStored ? holders : List.of(), true);
        }
    }

    private void forget(List<Long> members, boolean isUrgent) {
        members.forEach(member -> shared.forgetting.forget(member, id, isUrgent));
    }

    private void leaveToNextLeader() {
        if (held != null) {
            held.proposerId = 0;
        }
    }

    /** A proposal is taken back only if no other node can have heard of it. */
    private void giveUp(@Nullable Verdict refusal) {
        if (refusal == Verdict.CLOCK) {
            node.setRefusedHlc(LogEntry.longAt(body, LogEntry.NEWEST_OFFSET));
        }
        String reason = refusal == null ? "too few replicas have answered" : refusal.reason;
        Failure unknown = new Failure.Unknown(reason);
        boolean runsAgain = refusal == Verdict.DEPOSED || refusal == Verdict.UNCONFIRMED;
        Failure undone = runsAgain ? Failure.MOVED : new Failure.Refused(reason);
        node.locked(stripes, () -> {
            boolean isVoid = held == null || (holders.isEmpty() && !held.wasTold);
            leaveToNextLeader();
            if (isVoid) {
                shared.log.forget(id);
            }
            at.afterLog(failure -> at.later(0, () -> {
                boolean staysVoid = isVoid
                        && (held == null || (failure == null && node.store.refusal(WriteKind.URGENT) == null));
                end(staysVoid ? Fate.VOID : Fate.UNKNOWN, staysVoid ? undone : unknown);
            }));
        });
    }

    private void end(Fate fate, @Nullable Failure failure) {
        at.memory.add(-body.length);
        shared.pendingEntries -= parts.size();
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).listener().ended(fate, failure);
        }
    }

    private void note(long memberId, String step, String detail) {
        for (int i = 0; i < traces.size(); i++) {
            traces.get(i).note(memberId, step, detail);
        }
    }
}
