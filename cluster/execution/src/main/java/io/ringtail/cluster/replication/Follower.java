package io.ringtail.cluster.replication;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.cluster.stamp.TrustedReads;
import io.ringtail.cluster.stamp.TrustedReads.Doubts;
import io.ringtail.cluster.stamp.TrustedReads.Finding;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.AbridgedNotes;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.WriteKind;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers proposers from the {@link EntryLog}. What an answer promises is in the commit log before it
 * goes. Layouts: {@code docs/formats/node-protocol.md}. One for each loop; confined to it.
 */
public final class Follower {

    private static final Runnable NO_ANSWERS = () -> {};

    public final AwaitedRepeats repeats;

    final EntryApplier applier;
    final Admission admission;

    private final ShardLoop at;
    private final LocalShards node;
    private final EntryLog log;
    private final AbridgedNotes abridgedNotes;
    private final ChangeCursor change = new ChangeCursor();

    public Follower(ShardLoop at, EntryLog log) {
        this.log = log;
        this.repeats = new AwaitedRepeats(at);
        this.admission = new Admission(at);
        this.at = at;
        this.node = at.node;
        this.applier = new EntryApplier(node, log);
        this.abridgedNotes = new AbridgedNotes(node.store, (key, into) -> at.data.read(key, into));
    }

    public void propose(ReplyPath from, long id, MessageReader in) {
        long epoch = in.readLong();
        long proposalId = in.readLong();
        byte[] body = in.readBytes(in.remaining());
        boolean isAbridged = body.length > 0 && body[0] == LogEntry.APPLY_ABRIDGED;
        repeats.arrived(proposalId);
        // Abridged keys cannot be read before the bases are locked, so the leader tells their stripes.
        long stripes = isAbridged ? in.readLong() : 0;
        ProposalStamps stamps = ProposalStamps.read(in, epoch, node.stamps.layout());
        Doubts doubts = judgeReads(from, epoch, in);
        Finding reads = doubts.worst();
        Runnable passOn = readAnswers(from, in);
        // A proposal that no replica holds can be taken back, so that its commands run again.
        boolean mayHold = reads == Finding.OUT_OF_SYNC && body.length > 0 && LogEntry.awaitsCommit(body[0]);
        if (reads != Finding.CONFIRMED && !mayHold && log.find(proposalId) == null) {
            Verdict admitted = admission.admit(from.memberId(), epoch, null, 0);
            if (body.length > 0 && body[0] != LogEntry.CHECK && !LogEntry.awaitsCommit(body[0])) {
                repeats.expect(proposalId);
            }
            answer(from, id, admitted == Verdict.ACCEPTED ? Verdict.UNCONFIRMED : admitted, doubts);
            return;
        }
        if (isAbridged) {
            body[0] = LogEntry.APPLY;
            node.locked(stripes, () -> {
                Verdict verdict = acceptAbridged(from.memberId(), epoch, proposalId, body, stamps);
                if (verdict == Verdict.NO_BASE) {
                    repeats.expect(proposalId);
                }
                answerProposal(from, id, verdict, doubts, true, passOn);
            });
            return;
        }
        List<LogEntry> entries = LogEntry.allOf(body);
        boolean hasPatches = body[0] == LogEntry.APPLY_PATCHES;
        body[0] = hasPatches ? LogEntry.HOLD : body[0];
        WriteKind kind = LogEntry.takeKind(body);
        node.locked(stripesOf(proposalId, entries), () -> {
            Verdict verdict = accept(from.memberId(), epoch, proposalId, body, null, entries, kind);
            if (verdict == Verdict.ACCEPTED && (hasPatches || body[0] == LogEntry.APPLY)) {
                verdict = store(proposalId, entries, stamps, null) ? verdict : Verdict.UNSTORED;
            } else if (verdict == Verdict.ACCEPTED && reads != Finding.CONFIRMED) {
                verdict = Verdict.HELD_UNCONFIRMED;
            }
            answerProposal(from, id, verdict, doubts, body[0] != LogEntry.CHECK, passOn);
        });
    }

    private Doubts judgeReads(ReplyPath from, long epoch, MessageReader in) {
        boolean areNamed = from.version() >= ProtocolVersion.TRUSTED_READS;
        Doubts found = areNamed ? TrustedReads.judge(in, epoch, node.stamps.layout()) : Doubts.NONE;
        return node.has(Flaw.TRUSTED_READ_UNCONFIRMED) ? Doubts.NONE : found;
    }

    /** Returns the step that passes on the {@link AnswerAhead}s at the end of a proposal. */
    private Runnable readAnswers(ReplyPath from, MessageReader in) {
        if (in.remaining() == 0) {
            return NO_ANSWERS;
        }
        int size = in.remaining();
        int offset = in.skip(size);
        byte[] all = Arrays.copyOfRange(in.array(), offset, offset + size);
        for (MessageReader each = new MessageReader().wrap(all, 0, size); each.remaining() > 0; ) {
            int ignored = each.skip(each.readVarint(each.remaining()));
        }
        return () -> {
            for (MessageReader each = new MessageReader().wrap(all, 0, size); each.remaining() > 0; ) {
                int answerSize = each.readVarint(each.remaining());
                try {
                    at.calls.reply(from.memberId(), all, each.skip(answerSize), answerSize);
                } catch (MalformedMessageException e) {
                    // Its request has been failed, and the other answers are still owed.
                }
            }
        };
    }

    /** A majority has accepted a proposal that this node may hold. */
    public void commit(ReplyPath from, long id, MessageReader in) {
        long epoch = in.readLong();
        long proposalId = in.readLong();
        ProposalStamps stamps = ProposalStamps.read(in, epoch, node.stamps.layout());
        EntryLog.Held held = log.find(proposalId);
        if (held == null || held.chunkCount > 0) {
            admission.send(from, MessageType.COMMIT_REPLY, id, Verdict.UNSTORED);
            return;
        }
        List<LogEntry> entries = LogEntry.allOf(held.body);
        node.locked(stripesOf(proposalId, entries), () -> {
            Shards shards = node.shards();
            boolean isStored = admission.admit(from.memberId(), epoch) == Verdict.ACCEPTED
                    && store(proposalId, entries, stamps, shards);
            at.afterLog(failure -> {
                Verdict verdict = isStored && failure == null ? Verdict.ACCEPTED : Verdict.UNSTORED;
                whenUnthrottled(() -> admission.send(from, MessageType.COMMIT_REPLY, id, verdict));
            });
        });
    }

    /**
     * Stores a committed proposal from this node's own copy, unless it has done so before. The caller holds the
     * proposal's stripes. See {@link EntryApplier#apply}.
     */
    boolean store(long id, List<LogEntry> entries, ProposalStamps stamps, @Nullable Shards shards) {
        EntryLog.Held held = log.find(id);
        if (held == null || held.isStored) {
            return held != null;
        }
        boolean isKept = held.body[0] != LogEntry.APPLY;
        try {
            if (applier.apply(id, entries, stamps, shards, at.data)) {
                log.stored(held);
                isKept = !node.has(Flaw.APPLIED_ENTRY_NOT_KEPT);
            }
            return held.isStored;
        } finally {
            // The note of such a proposal says that the store has it.
            if (!isKept) {
                log.forget(id);
            }
        }
    }

    private void answerProposal(
            ReplyPath to, long id, Verdict verdict, Doubts doubts, boolean hasChanges, Runnable passOn) {
        if (node.has(Flaw.REPLY_BEFORE_ACCEPTANCE)) {
            at.later(0, passOn);
        }
        if ((!verdict.isAcceptance() && verdict != Verdict.HELD_UNCONFIRMED) || !hasChanges) {
            answer(to, id, verdict, doubts);
            if (verdict.isAcceptance() && passOn != NO_ANSWERS) {
                at.later(0, passOn);
            }
            return;
        }
        at.afterLog(failure -> whenUnthrottled(() -> {
            answer(to, id, failure == null ? verdict : Verdict.UNLOGGED, doubts);
            if (failure == null) {
                passOn.run();
            }
        }));
    }

    private void answer(ReplyPath to, long id, Verdict verdict, Doubts doubts) {
        MessageWriter out = admission.answer(at.message, MessageType.PROPOSE_REPLY, id, verdict);
        if (verdict.isDoubt()) {
            doubts.write(out);
        }
        to.send(out.bytes(), 0, out.size());
    }

    private void whenUnthrottled(Runnable acknowledge) {
        long millis = at.data.throttleMillis();
        if (millis == 0) {
            acknowledge.run();
        } else {
            at.later(millis, acknowledge);
        }
    }

    private Verdict acceptAbridged(long proposerId, long epoch, long id, byte[] abridged, ProposalStamps stamps) {
        AbridgedNotes.Expanded expanded;
        try {
            expanded = abridgedNotes.expand(abridged);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            // The whole proposal needs no table.
            return Verdict.NO_BASE;
        }
        if (expanded == null) {
            return Verdict.NO_BASE;
        }
        byte[] body = expanded.note();
        List<LogEntry> entries = LogEntry.allOf(body);
        if (!node.store.writeLock().holds(stripesOf(id, entries))) {
            throw new MalformedMessageException("a proposal with keys outside of its stripes");
        }
        Verdict verdict = accept(proposerId, epoch, id, body, expanded.abridged(), entries, WriteKind.ADDS);
        return verdict != Verdict.ACCEPTED || store(id, entries, stamps, null) ? verdict : Verdict.UNSTORED;
    }

    /** What this node locks to accept a proposal. */
    long stripesOf(long id, List<LogEntry> entries) {
        return node.store.writeLock().isStriped() ? stripesToTell(id, entries) : Stripes.ALL;
    }

    /** The same for any node. */
    long stripesToTell(long id, List<LogEntry> entries) {
        return change.stripesOf(id, entries);
    }

    /** Returns the short form of this node's own proposal; null if it has none. The caller holds the write lock. */
    byte @Nullable [] abridge(byte[] body, List<LogEntry> entries) {
        abridgedNotes.begin();
        for (int i = 0; i < entries.size(); i++) {
            for (change.of(entries.get(i)); change.nextToken(); ) {
                if (change.isHeader()) {
                    abridgedNotes.markHeader(change.keyOffset);
                }
            }
        }
        change.release();
        return abridgedNotes.abridge(body);
    }

    /**
     * Also for this node's own proposals. The caller holds {@linkplain #stripesOf their stripes}.
     *
     * @param abridged the body's short form, made under this hold of the lock; null if there is none
     */
    Verdict accept(
            long proposerId,
            long epoch,
            long id,
            byte[] body,
            byte @Nullable [] abridged,
            List<LogEntry> entries,
            WriteKind kind) {
        Verdict verdict = admission.admit(proposerId, epoch, body[0] == LogEntry.CHECK ? null : kind, body.length);
        if (verdict != Verdict.ACCEPTED || log.find(id) != null) {
            return verdict;
        }
        long hlc = LogEntry.longAt(body, LogEntry.NEWEST_OFFSET);
        if (node.clock.isTooFarAhead(hlc)) {
            return Verdict.CLOCK;
        }
        if (log.refuses(entries)) {
            return Verdict.DEPOSED;
        }
        node.clock.observe(hlc);
        if (body[0] != LogEntry.CHECK) {
            log.accept(id, body, abridged, entries, proposerId);
        }
        return Verdict.ACCEPTED;
    }

    public void forget(MessageReader in) {
        while (in.remaining() > 0) {
            log.retire(in.readLong());
        }
    }

    /** From now on this loop fetches the proposals that the log cannot simply forget. */
    public void fetchForLog() {
        log.fetchWith(held -> at.later(0, new EntryFetch(at, log, held)::begin));
    }
}
