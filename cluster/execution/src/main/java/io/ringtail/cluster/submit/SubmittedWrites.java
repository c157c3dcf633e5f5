package io.ringtail.cluster.submit;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replication.EntryListener.Fate;
import io.ringtail.cluster.replication.EntryListener.FullDisk;
import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replication.Draft;
import io.ringtail.cluster.replication.EntryListener;
import io.ringtail.cluster.replication.Proposer;
import io.ringtail.cluster.replication.Verdict;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampSource;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a {@link Submission}: gives each write its version and proposes it, in the client's order, under
 * a shared lock of its slot. Confined to its loop.
 */
public final class SubmittedWrites {

    static final int MAX_TEXT_SIZE = 1 << 12;

    private final ShardLoop at;
    private final Proposer proposer;
    private final LocalShards node;
    private final List<BlindWrite> writes;
    private final @Nullable ConsistencyLevel level;
    private final WriteGroup client;
    private final Consumer<@Nullable Failure> answer;
    private final Runnable granted = this::granted;
    private List<AnswerAhead> answersAhead = List.of();
    private int next;
    private int open = 1;
    private @Nullable Failure failure;

    /** @param answer is told the last failure, or null, when each write has its state */
    SubmittedWrites(
            ShardLoop at,
            Proposer proposer, List<BlindWrite> writes, @Nullable ConsistencyLevel level, WriteGroup client,
            Consumer<@Nullable Failure> answer) {
        this.at = at;
        this.proposer = proposer;
        this.node = at.node;
        this.writes = writes;
        this.level = level;
        this.client = client;
        this.answer = answer;
    }

    public static void request(ShardLoop at, Proposer proposer, OtherClients otherClients, ReplyPath from, long id, MessageReader in) {
        long hlc = in.readLong();
        Acceptances acceptances = otherClients.of(from.memberId(), in.readLong());
        WriteGroup client = new WriteGroup(acceptances);
        ConsistencyLevel level = level(in.readText(MAX_TEXT_SIZE));
        List<BlindWrite> writes = new ArrayList<>();
        while (in.remaining() > 0) {
            BlindWrite write = new BlindWrite(in.readBytes(in.remaining()));
            write.term = in.readLong();
            write.read(at.key, at.record);
            write.slot = at.key.slot();
            writes.add(write);
        }
        NodeClock clock = at.node.clock;
        Consumer<@Nullable Failure> usual = failure -> {
            MessageWriter out = Calls.beginReply(at.message, MessageType.SUBMIT_REPLY, id);
            out.writeLong(clock.nowHlc()).writeText(failure == null ? "" : FailureTexts.of(failure));
            writes.forEach(write -> out.writeByte(write.state.ordinal()));
            from.send(out.bytes(), 0, out.size());
        };
        if (hlc > clock.nowHlc() && !at.node.has(Flaw.CLOCK_NOT_TOLD)) {
            clock.observe(hlc);
            if (hlc > clock.nowHlc()) {
                usual.accept(new Failure.Refused(Verdict.CLOCK.reason));
                return;
            }
        }
        at.quorums.beginTurn();
        AnswerAhead ahead = new AnswerAhead(from, acceptances, out -> {
            Calls.beginReply(out, MessageType.SUBMIT_REPLY, id).writeLong(clock.nowHlc()).writeText("");
            writes.forEach(_ -> out.writeByte(BlindWrite.State.DONE.ordinal()));
        });
        ahead.awaitParts(writes.size());
        at.countSubmission(1);
        Consumer<@Nullable Failure> ended = failure -> ahead.end(needsUsualAnswer -> {
            at.countSubmission(-1);
            if (needsUsualAnswer) {
                usual.accept(failure);
            }
        });
        SubmittedWrites submitted = new SubmittedWrites(at, proposer, writes, level, client, ended);
        submitted.answersAhead = List.of(ahead);
        submitted.begin();
    }

    /** The level that a message names; null if the name is empty. */
    public static @Nullable ConsistencyLevel level(String name) {
        try {
            return name.isEmpty() ? null : ConsistencyLevel.of(name);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * A weak write that a majority must meet may have a later version than this node's clock. Where this node trusts a
     * slot, the followers confirm that they have no such write. Elsewhere a read moves the clock above it.
     */
    void begin() {
        Shards shards = node.shards();
        if (!shards.ring.datacenters().areSeveral() || node.has(Flaw.BLIND_WRITE_UNCONFIRMED)) {
            goOn(false);
            return;
        }
        Set<BlindWrite> unread = new LinkedHashSet<>();
        for (BlindWrite write : writes) {
            Key key = write.key(at.key);
            if (shards.isMajorityAcrossDatacenters(key, level, true) && !shards.ignoresWeakWrites(key, level, true)) {
                write.trustedBase = node.hasDelegates() && shards.stamps.of(key) instanceof SlotStamp stamp
                        ? stamp.trustedBase(write.term)
                        : 0;
                if (write.trustedBase == 0) {
                    unread.add(write);
                }
            }
        }
        if (unread.isEmpty()) {
            goOn(false);
            return;
        }
        WrittenKeys.read(at, level, List.copyOf(unread), true, (write, _) -> unread.remove(write), () -> {
            if (unread.isEmpty()) {
                goOn(false);
            } else {
                endOne();
            }
        });
    }

    private void granted() {
        at.quorums.beginTurn();
        goOn(true);
    }

    /** @param hasLock whether the next write has the lock of its slot */
    private void goOn(boolean hasLock) {
        boolean waits;
        node.store.writeLock().lock(Stripes.ANY);
        try {
            waits = proposeAll(hasLock);
        } finally {
            node.store.writeLock().unlock();
        }
        if (!waits) {
            endOne();
        }
    }

    /** Returns whether a write waits for its lock. Behind a write that cannot be made, all stay undone. */
    private boolean proposeAll(boolean hasFirstLock) {
        Shards shards = node.shards();
        long wallMillis = node.clock.nowMillis();
        boolean isAble = node.clock.refusal(wallMillis) == null;
        for (boolean hasLock = hasFirstLock; next < writes.size(); next++, hasLock = false) {
            BlindWrite write = writes.get(next);
            write.read(at.key, at.record);
            int slot = write.slot;
            SlotLocks.Grant grant = hasLock ? SlotLocks.Grant.NOW : node.locks.acquire(slot, true, at.loop, granted);
            if (grant != SlotLocks.Grant.NOW) {
                failure = grant == SlotLocks.Grant.REFUSED ? new Failure.Other(SlotLocks.TOO_MANY) : failure;
                return grant == SlotLocks.Grant.LATER;
            }
            Shards.Table table = shards.table(at.key);
            int partition = shards.partition(at.key);
            if (!isAble || write.term == 0 || table.servingTerm(partition) != write.term
                    || shards.keyspace(at.key).keepsSiblings()) {
                node.locks.release(slot);
                return false;
            }
            Draft draft = proposer.draft(shards, level);
            draft.fence(table.firstId + partition, write.term);
            draft.write(at.key, versioned(at.record, node.clock.tick(wallMillis)));
            if (draft.unstamped(at.key) instanceof SlotStamp stamp) {
                draft.stamp(new StampSource.Own(stamp, write.term, 0));
            }
            if (write.trustedBase != 0) {
                draft.trusted(table.seats[partition].shard(), slot, write.trustedBase);
            }
            proposer.propose(draft, new SetListener(write, table.firstId + partition));
            open++;
        }
        return false;
    }

    private Record versioned(Record sent, long hlc) {
        long actor = node.actor;
        return sent.isTombstone()
                ? sent.setTombstone(hlc, actor)
                : sent.setValue(
                        hlc, actor, sent.expireAtMillis(), sent.valueArray(), sent.valueOffset(), sent.valueSize());
    }

    private void endOne() {
        if (--open > 0) {
            return;
        }
        long millis = at.data.throttleMillis();
        if (millis == 0) {
            answer.accept(failure);
        } else {
            at.later(millis, () -> answer.accept(failure));
        }
    }

    private final class SetListener implements EntryListener {
        private final BlindWrite write;
        private final long shardId;
        private boolean isHopeless;

        SetListener(BlindWrite write, long shardId) {
            this.write = write;
            this.shardId = shardId;
        }

        @Override
        public WriteGroup group() {
            return client;
        }

        @Override
        public List<AnswerAhead> answersAhead() {
            return answersAhead;
        }

        @Override
        public void metFullDisk(FullDisk whose) {
            isHopeless = whose == FullDisk.MOST;
        }

        @Override
        public void ended(Fate fate, @Nullable Failure cause) {
            write.state = switch (fate) {
                case APPLIED, STORED -> BlindWrite.State.DONE;
                case VOID -> BlindWrite.State.UNDONE;
                case UNKNOWN -> BlindWrite.State.UNKNOWN;
            };
            failure = fate == Fate.UNKNOWN || isHopeless ? cause : failure;
            fate.release(node, shardId, write.term, write.slot);
            endOne();
        }
    }

    /** Counts the acceptances of what is written for a client of another node. */
    public interface OtherClients {
        Acceptances of(long memberId, long clientName);
    }
}
