package io.ringtail.cluster.quorum;

import io.ringtail.cluster.quorum.WriteOperation.Origin;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one loop's writes. A write goes to all its replicas at once, and ends when enough have accepted it.
 * {@link WritePlanner} chooses the targets; {@link WriteSender}, {@link RelaySender} and {@link LocalWrites} deliver;
 * {@link WriteAnswers} counts. This class decides what follows from the counts. Confined to the loop.
 *
 * <ul>
 *   <li>A replica that holds a later version refuses, and names that version. If refusals put the quorum out of reach,
 *       a {@linkplain Origin#BLIND blind} write is <i>revised</i>: it gets a version above theirs and is sent again.
 *       So a coordinator with a slow clock never acknowledges a write that an older write hides.
 *   <li>If failures put the quorum out of reach in a sloppy keyspace, further members stand in.
 *   <li>A write that meets another epoch is retried on the newer ring, up to its deadline.
 * </ul>
 */
final class Writes implements WriteListener {
    private static final long RETRY_MILLIS = 10;

    final WritePool pool;
    final WriteSender sender;
    final RelaySender relays;
    private final QuorumContext node;
    private final WriteQuorums quorums;
    private final WritePlanner planner;
    private final LocalWrites local;
    private final HeldRecords heldRecords;
    private final Consumer<WriteOperation> recycler;
    private long revised;

    Writes(QuorumContext node, WriteQuorums quorums, HintSink hintSink, AwaitedLog log, AwaitedLog hintLog) {
        this.node = node;
        this.quorums = quorums;
        pool = new WritePool(node.options().memory());
        recycler = pool::recycle;
        heldRecords = new HeldRecords(node.data(), node.loop(), node.outboxes());
        HintedHandoff hints = new HintedHandoff(node, hintSink, hintLog, heldRecords, this);
        WriteAnswers answers = new WriteAnswers(node, hints, log, this);
        local = new LocalWrites(node, answers, hints, this);
        sender = new WriteSender(node, answers);
        relays = new RelaySender(node, answers, sender);
        planner = new WritePlanner(node, quorums, sender, relays, hints);
    }

    /** Any thread may ask. */
    long revised() {
        return revised;
    }

    /** See {@link Quorums#write}. */
    boolean write(
            Key key, Record record, Origin origin, @Nullable ConsistencyLevel level, WriteGroup group, int replyIndex) {
        WriteOperation operation;
        try {
            operation = pool.take(key, record);
        } catch (OutOfMemoryError e) {
            throw new QuorumException("OOM " + WriteAnswers.NO_MEMORY);
        }
        operation.begin(origin, level, group, replyIndex, deadlineNanos());
        noteVersion(operation, "write", record.maxHlc(), record.actor());
        return plan(operation, key, record);
    }

    /** See {@link Quorums#patch}. A replica that lacks the patched value asks for the whole record. */
    boolean patch(Key key, ValuePatch patch, @Nullable ConsistencyLevel level, WriteGroup group, int replyIndex) {
        Ring ring = node.ringView().ring();
        if (node.ringView().isFrozen()
                || node.data().refusal() != null
                || !planner.allTakePatches(ring, key)
                || node.data().patch(key, patch) != Acceptance.ACCEPTED) {
            return false;
        }
        WriteOperation operation = pool.take(key, patch);
        operation.begin(Origin.COMPUTED, level, group, replyIndex, deadlineNanos());
        noteVersion(operation, "write part", patch.hlc(), patch.actor());
        planner.planPatch(operation, ring, key);
        evaluate(operation);
        return true;
    }

    /** Brings a record to a replica that a read has found stale. */
    void repair(Key key, Record merged, ReadOperation read, long memberId, WriteKind kind) {
        WriteOperation operation = pool.take(key, merged);
        int target = operation.beginRepair(read, memberId, kind);
        if (memberId == node.selfId()) {
            boolean ignored = local.apply(operation, target, key, merged);
        } else {
            sender.post(operation, target);
        }
        evaluate(operation);
    }

    private long deadlineNanos() {
        return node.loop().nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(node.options().writeTimeoutMillis());
    }

    private void noteVersion(WriteOperation operation, String what, long hlc, long actor) {
        if (operation.isTraced()) {
            operation.note(node.selfId(), what, RequestTrace.version(hlc, actor));
        }
    }

    /** Makes an attempt. Returns whether this node shows the write now. */
    private boolean plan(WriteOperation operation, Key key, Record record) {
        try {
            if (node.ringView().isFrozen()) {
                postpone(operation);
                return false;
            }
            int here = planner.plan(operation, key, record);
            boolean isHeld = here != WritePlanner.NONE && local.apply(operation, here, key, record);
            evaluate(operation);
            return isHeld;
        } catch (OutOfMemoryError e) {
            abort(operation, WriteAnswers.NO_MEMORY);
            return false;
        }
    }

    @Override
    public void evaluate(WriteOperation operation) {
        if (!operation.hasEnded()) {
            if (operation.tally.isMet()) {
                endAccepted(operation);
            } else if (!operation.tally.isWithinReach()) {
                if (!node.clock().isTooFarAhead(operation.hiddenByHlc()) && operation.tryRevision()) {
                    revise(operation);
                    return;
                }
                if (!operation.isSloppy() || !tryStandIn(operation)) {
                    operation.end(false);
                }
            }
        }
        maybeFinish(operation);
    }

    /** A write that counts on a hint waits until the hint is durable, and is evaluated again then. */
    private static void endAccepted(WriteOperation operation) {
        if (!operation.tally.awaitsHints()) {
            operation.end(operation.tally.isSafe());
        }
    }

    /** Fails a write without waiting for the targets that it may have been sent to. */
    private void abort(WriteOperation operation, @Nullable String why) {
        operation.restart();
        operation.explain(why);
        operation.end(false);
        maybeFinish(operation);
    }

    private void maybeFinish(WriteOperation operation) {
        if (operation.hasEnded() && operation.tally.isResolved()) {
            operation.finish(recycler);
        }
    }

    private void revise(WriteOperation operation) {
        revised++;
        operation.leaveClientTurn();
        Key key = new Key();
        Record record = new Record();
        operation.body.decode(key, record);
        record.detach();
        node.data().lock(Stripes.of(key));
        try {
            long hlc = node.clock().tickAbove(operation.hiddenByHlc());
            record.reversion(hlc);
            noteVersion(operation, "revise", hlc, record.actor());
            pool.encode(operation.body, key, record);
            operation.restart();
            boolean ignored = plan(operation, key, record);
        } catch (OutOfMemoryError e) {
            abort(operation, WriteAnswers.NO_MEMORY);
        } finally {
            node.data().unlock();
        }
    }

    /** Asks one more member to stand in. Returns false when the write has no hope left. */
    private boolean tryStandIn(WriteOperation operation) {
        WriteTally tally = operation.tally;
        Key key = new Key();
        Record record = new Record();
        operation.body.decode(key, record);
        int target = planner.addStandIn(operation, key);
        if (target == WritePlanner.NONE) {
            if (tally.isResolved() && tally.accepted() > 0) {
                // In a sloppy keyspace one live node is enough.
                endAccepted(operation);
                return true;
            }
            return !tally.isResolved();
        }
        if (tally.member(target) != node.selfId()) {
            sender.post(operation, target);
            return true;
        }
        operation.leaveClientTurn();
        boolean ignored = local.apply(operation, target, key, record);
        if (tally.isMet()) {
            endAccepted(operation);
            return true;
        }
        return !tally.isResolved() || tryStandIn(operation);
    }

    /** This node has promised to hold no data of the present epoch, so the write waits for the next epoch. */
    private void postpone(WriteOperation operation) {
        if (node.isOverdue(operation)) {
            abort(operation, "the topology is changing");
        } else {
            retry(operation);
        }
    }

    @Override
    public void retry(WriteOperation operation) {
        operation.restart();
        int attempt = operation.attempt();
        Runnable again = () -> {
            if (node.resumes(operation, attempt)) {
                // Another ring may have other replicas, which hold nothing to patch.
                makeWhole(operation, () -> replan(operation), () -> abort(operation, WriteAnswers.UNREADABLE));
            }
        };
        node.loop().schedule(again, RETRY_MILLIS);
    }

    private void replan(WriteOperation operation) {
        operation.restart();
        operation.leaveClientTurn();
        Key key = new Key();
        Record record = new Record();
        operation.body.decode(key, record);
        try {
            quorums.check(key, operation.level());
        } catch (QuorumException e) {
            abort(operation, e.getMessage());
            return;
        }
        if (operation.isLastWriterWins()
                && node.ringView().ring().keepsSiblings(key.bytes(), key.userKeyOffset(), key.userKeySize())) {
            // The write would replace siblings that nobody has read for it.
            abort(operation, "its keyspace has come to keep siblings meanwhile, send it again");
            return;
        }
        node.data().lock(Stripes.of(key));
        try {
            boolean ignored = plan(operation, key, record);
        } finally {
            node.data().unlock();
        }
    }

    @Override
    public void sendWhole(WriteOperation operation, int target) {
        makeWhole(operation, () -> sender.post(operation, target), () -> {
            operation.fail(target, WriteAnswers.UNREADABLE);
            evaluate(operation);
        });
    }

    /**
     * Replaces a patch by the record that this node holds by now. If that is a later version, it came after the patch,
     * and a replica that takes it does not need the patch.
     */
    private void makeWhole(WriteOperation operation, Runnable whenWhole, Runnable whenUnreadable) {
        if (!operation.body.isPatch()) {
            whenWhole.run();
            return;
        }
        int attempt = operation.attempt();
        Key patched = new Key();
        operation.body.decode(patched);
        heldRecords.read(patched, (key, held) -> {
            if (operation.attempt() != attempt) {
                return;
            }
            if (held == null) {
                whenUnreadable.run();
                return;
            }
            if (operation.body.isPatch()) {
                pool.encode(operation.body, key, held);
            }
            whenWhole.run();
        });
    }
}
