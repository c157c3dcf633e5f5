package io.ringtail.cluster.election;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replication.Admission;
import io.ringtail.cluster.replication.EntryLog;
import io.ringtail.cluster.replication.Verdict;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.transport.ReplyPath;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Answers candidates. What an answer promises is in the commit log before it goes. Confined to its loop. */
public final class Voter {
    /** How long the winner of an election has to claim its shard. It may have lost at other replicas. */
    private static final long CLAIM_MILLIS = 250;

    private final ShardLoop at;
    private final LocalShards node;
    private final EntryLog log;
    private final Admission admission;

    public Voter(ShardLoop at, EntryLog log) {
        this.at = at;
        this.node = at.node;
        this.log = log;
        admission = new Admission(at);
    }

    public void elect(ReplyPath from, long id, MessageReader in) {
        long epoch = in.readLong();
        Step step = Step.values()[in.readVarint(Step.values().length - 1)];
        long term = in.readLong();
        MessageWriter out = admission.answer(new MessageWriter(), MessageType.ELECT_REPLY, id, Verdict.ACCEPTED);
        Consumer<Boolean> logged = isSo -> {
            if (isSo) {
                from.send(out.bytes(), 0, out.size());
            } else {
                admission.send(from, MessageType.ELECT_REPLY, id, Verdict.UNLOGGED);
            }
        };
        node.locked(() -> {
            Verdict verdict = admission.admit(from.memberId(), epoch);
            if (verdict != Verdict.ACCEPTED) {
                admission.send(from, MessageType.ELECT_REPLY, id, verdict);
                return;
            }
            vote(from, step, term, in, out);
            switch (step) {
                case PROBE -> logged.accept(true);
                case PROMISE, DEPOSE -> afterSync(logged);
                case ESTABLISH -> at.afterLog(failure -> logged.accept(failure == null));
            }
        });
    }

    private void vote(ReplyPath candidate, Step step, long term, MessageReader in, MessageWriter out) {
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
            out.writeByte(vote.ordinal()).writeLong(shard == null ? 0 : shard.established());
        }
        if (step != Step.PROBE) {
            log.termsChanged();
        }
        if (step == Step.PROMISE || step == Step.DEPOSE) {
            log.tell(granted, out);
        }
    }

    private boolean grant(long candidateId, Step step, long term, Shard shard) {
        long promised = shard.promised();
        return switch (step) {
            case PROBE -> isVacantFor(candidateId, shard);
            case PROMISE -> isVacantFor(candidateId, shard) && shard.grant(term);
            case DEPOSE -> shard.grant(term);
            case ESTABLISH -> {
                log.establish(shard, term);
                if (term >= promised) {
                    shard.elect(new Shard.Elected(candidateId, term, at.nanosIn(CLAIM_MILLIS)));
                }
                yield term >= promised;
            }
        };
    }

    /** A winner may serve before its claim has come here, so it counts as the leader from its election on. */
    private boolean isVacantFor(long candidateId, Shard shard) {
        if (node.routes().of(shard) instanceof Claim claim) {
            return claim.memberId() == candidateId;
        }
        return !(shard.unclaimed() instanceof Shard.Elected winner)
                || winner.memberId() == candidateId
                || !at.reaches(winner.memberId())
                || at.isPast(winner.dueNanos());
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

    /** A round of an election. Its ordinal is a byte of the protocol. */
    enum Step {
        /** Whether the replica misses the leader too. It changes nothing, so one cut link deposes nobody. */
        PROBE,
        /** The replica refuses lower terms from now on, and tells its clock and its entries. */
        DEPOSE,
        /** All entries of lower terms are settled. */
        ESTABLISH,
        /** As {@link #DEPOSE}, but only if the replica misses the leader, whose commands would fail otherwise. */
        PROMISE;

        /** The step as a replica of some version knows it. */
        Step knownTo(int version) {
            return this == PROMISE && version < ProtocolVersion.VACANCIES ? DEPOSE : this;
        }
    }

    /** What a replica says of one shard in a step of an election. Its ordinal is a byte of the protocol. */
    enum Vote {
        REFUSED,
        GRANTED,
        /** The replica may have forgotten promises and entries. Its vote counts only if all replicas grant theirs. */
        GRANTED_WITH_AMNESIA
    }
}
