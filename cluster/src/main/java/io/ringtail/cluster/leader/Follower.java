package io.ringtail.cluster.leader;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.AbridgedNotes;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers leaders and candidates from the {@link EntryLog}. What an answer promises is in the commit log before it
 * goes. Layouts: {@code docs/formats/node-protocol.md}. One for each loop; confined to it.
 */
final class Follower {

    final EntryApplier applier;

    private final Leaders at;
    private final Leadership node;
    private final AbridgedNotes abridgedNotes;
    private final ChangeCursor change = new ChangeCursor();

    Follower(Leaders at) {
        this.at = at;
        this.node = at.node;
        this.applier = new EntryApplier(node);
        this.abridgedNotes = new AbridgedNotes(node.store, (key, into) -> at.around.data().read(key, into));
    }

    /** Whether this node can take part now. The caller holds the write lock. */
    Verdict admit(long memberId, long epoch, boolean writes) {
        return admit(memberId, epoch, writes ? WriteKind.URGENT : null, 0);
    }

    /** @param kind of what has to be written; null if nothing has */
    private Verdict admit(long memberId, long epoch, @Nullable WriteKind kind, int bytes) {
        boolean isFrozen = node.ringView.isFrozen();
        long own = node.ringView.ring().epoch();
        if (epoch > own) {
            node.ringView.heardOfEpoch(memberId, epoch);
        }
        if (isFrozen || epoch != own) {
            return Verdict.OTHER_EPOCH;
        }
        return kind != null && node.store.refusal(kind, bytes) != null ? Verdict.UNWRITABLE : Verdict.ACCEPTED;
    }

    private MessageWriter answer(MessageWriter out, MessageType type, long id, Verdict verdict) {
        return Calls.beginReply(out, type, id).writeByte(verdict.ordinal()).writeLong(node.ringView.ring().epoch());
    }

    private void send(ReplyPath to, MessageType type, long id, Verdict verdict) {
        MessageWriter out = answer(at.message, type, id, verdict);
        to.send(out.bytes(), 0, out.size());
    }

    // ---- entries

    void propose(ReplyPath from, long id, MessageReader in) {
        long epoch = in.readLong();
        long proposalId = in.readLong();
        byte[] body = in.readBytes(in.remaining());
        if (body.length > 0 && body[0] == LogEntry.APPLY_ABRIDGED) {
            // The keys cannot be read before the bases are locked, so the leader tells their stripes.
            long stripes = in.readLong();
            in.finish();
            body[0] = LogEntry.APPLY;
            node.locked(stripes, () -> {
                answerProposal(from, id, acceptAbridged(from.memberId(), epoch, proposalId, body), true);
            });
            return;
        }
        in.finish();
        List<LogEntry> entries = LogEntry.allOf(body);
        WriteKind kind = LogEntry.takeKind(body);
        node.locked(stripesOf(proposalId, entries), () -> {
            Verdict verdict = accept(from.memberId(), epoch, proposalId, body, null, entries, kind);
            answerProposal(from, id, verdict, body[0] != LogEntry.CHECK);
        });
    }

    private void answerProposal(ReplyPath to, long id, Verdict verdict, boolean hasChanges) {
        if (verdict != Verdict.ACCEPTED || !hasChanges) {
            send(to, MessageType.PROPOSE_REPLY, id, verdict);
        } else {
            at.afterLog(failure -> acknowledge(to, id, failure == null ? verdict : Verdict.UNLOGGED));
        }
    }

    private void acknowledge(ReplyPath to, long id, Verdict verdict) {
        long millis = at.around.data().throttleMillis();
        if (millis == 0) {
            send(to, MessageType.PROPOSE_REPLY, id, verdict);
        } else {
            at.later(millis, () -> send(to, MessageType.PROPOSE_REPLY, id, verdict));
        }
    }

    private Verdict acceptAbridged(long proposerId, long epoch, long id, byte[] abridged) {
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
        return accept(proposerId, epoch, id, body, expanded.abridged(), entries, WriteKind.ADDS);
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
        Verdict verdict = admit(proposerId, epoch, body[0] == LogEntry.CHECK ? null : kind, body.length);
        if (verdict != Verdict.ACCEPTED || node.log.find(id) != null) {
            return verdict;
        }
        long hlc = LogEntry.longAt(body, LogEntry.NEWEST_OFFSET);
        if (node.clock.isTooFarAhead(hlc)) {
            return Verdict.CLOCK;
        }
        if (node.log.refuses(entries)) {
            return Verdict.DEPOSED;
        }
        node.clock.observe(hlc);
        if (body[0] != LogEntry.CHECK) {
            node.log.accept(id, body, abridged, entries, proposerId);
        }
        if (body[0] == LogEntry.APPLY) {
            boolean isKept = false;
            try {
                applier.apply(id, entries, at.around.data());
                isKept = !node.has(Flaw.APPLIED_ENTRY_NOT_KEPT);
            } finally {
                if (!isKept) {
                    node.log.forget(id);
                }
            }
        }
        return Verdict.ACCEPTED;
    }

    /** Takes a message that is not answered. */
    void told(long memberId, MessageType type, MessageReader in) {
        long ignored = in.readLong();
        if (type == MessageType.LEAD) {
            node.heard(memberId, Status.read(memberId, in), in.readBoolean());
        } else if (type == MessageType.FORGET) {
            while (in.remaining() > 0) {
                node.log.forget(in.readLong());
            }
        }
        while (type == MessageType.RENEW && in.remaining() > 0) {
            renew(node.shards().of(in.readLong()), in.readLong());
        }
    }

    void renew(@Nullable Shard shard, long throughTerm) {
        node.sawTerm(throughTerm);
        long term = shard == null ? 0 : shard.term();
        if (shard != null && term <= throughTerm) {
            node.endTerm(shard, term);
        }
    }

    // ---- elections

    void elect(ReplyPath from, long id, MessageReader in) {
        long epoch = in.readLong();
        Poll.Step step = Poll.Step.values()[in.readVarint(Poll.Step.values().length - 1)];
        long term = in.readLong();
        MessageWriter out = answer(new MessageWriter(), MessageType.ELECT_REPLY, id, Verdict.ACCEPTED);
        Consumer<Boolean> logged = isSo -> {
            if (isSo) {
                from.send(out.bytes(), 0, out.size());
            } else {
                send(from, MessageType.ELECT_REPLY, id, Verdict.UNLOGGED);
            }
        };
        node.locked(() -> {
            Verdict verdict = admit(from.memberId(), epoch, true);
            if (verdict != Verdict.ACCEPTED) {
                send(from, MessageType.ELECT_REPLY, id, verdict);
                return;
            }
            vote(from, step, term, in, out);
            switch (step) {
                case PROBE -> logged.accept(true);
                case PROMISE -> afterSync(logged);
                case ESTABLISH -> at.afterLog(failure -> logged.accept(failure == null));
            }
        });
    }

    private void vote(ReplyPath candidate, Poll.Step step, long term, MessageReader in, MessageWriter out) {
        // An older candidate cannot count such votes, and could never win without them if most replicas have amnesia.
        Amnesia amnesia = candidate.version() >= ProtocolVersion.AMNESIA ? node.ringView.amnesia() : Amnesia.NONE;
        Shards shards = node.shards();
        Set<Shard> granted = new HashSet<>();
        out.writeLong(node.clock.nowHlc()).writeLong(node.sawTerm(term));
        while (in.remaining() > 0) {
            Shard shard = shards.of(in.readLong());
            Vote vote = Vote.REFUSED;
            if (shard != null && grant(candidate.memberId(), step, term, shard) && granted.add(shard)) {
                vote = amnesia.covers(shard.partition()) ? Vote.GRANTED_WITH_AMNESIA : Vote.GRANTED;
            }
            out.writeByte(vote.ordinal()).writeLong(shard == null ? 0 : shard.established);
        }
        if (step != Poll.Step.PROBE) {
            node.log.termsChanged();
        }
        if (step == Poll.Step.PROMISE) {
            node.log.tell(granted, out);
        }
    }

    private boolean grant(long candidateId, Poll.Step step, long term, Shard shard) {
        long promised = shard.promised();
        return switch (step) {
            case PROBE -> {
                Claim claim = node.routes.of(shard);
                yield claim == null || claim.memberId() == candidateId;
            }
            case PROMISE -> {
                shard.promise(term);
                shard.granted = term > promised ? term : shard.granted;
                yield term > promised;
            }
            case ESTABLISH -> {
                node.log.establish(shard, term);
                yield term >= promised;
            }
        };
    }

    /** A promise is synced whatever the policy: no two leaders may have one term. */
    private void afterSync(Consumer<Boolean> told) {
        boolean isTaken = at.loop.offloadUrgent(() -> {
            try {
                long ignored = node.store.append();
                node.store.awaitDurable();
                at.later(0, () -> told.accept(true));
            } catch (IOException e) {
                at.later(0, () -> told.accept(false));
            }
        });
        if (!isTaken) {
            told.accept(false);
        }
    }
}
