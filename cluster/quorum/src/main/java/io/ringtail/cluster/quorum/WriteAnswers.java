package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.quorum.WriteOperation.Origin;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.engine.StoreSession;
import org.jspecify.annotations.Nullable;

/** Decides what the answer of a target, local or remote, means for a write, and counts it. Confined to the loop. */
final class WriteAnswers {
    static final String NO_MEMORY = "there is no memory for this value now";
    static final String UNREADABLE = "this node cannot read its data";
    static final String CLOCK_AHEAD = "this node's clock is too far ahead";

    private final QuorumContext node;
    private final HintedHandoff hints;
    private final AwaitedLog log;
    private final WriteListener listener;

    WriteAnswers(QuorumContext node, HintedHandoff hints, AwaitedLog log, WriteListener listener) {
        this.node = node;
        this.hints = hints;
        this.log = log;
        this.listener = listener;
    }

    /** Takes one entry of a replica's answer, and evaluates the write. An {@code hlc} of 0 is an acceptance. */
    void replied(WriteOperation operation, int target, long hlc, long actor) {
        if (hlc == 0) {
            operation.accept(target);
        } else if (hlc == ReplicaFormat.REFUSED_FOR_CLOCK) {
            operation.fail(target, CLOCK_AHEAD);
        } else if (hlc == ReplicaFormat.REFUSED_WITHOUT_HINT) {
            fail(operation, target, "a replica's disk is full, or a node that stands in has no room for hints");
        } else if (hlc != ReplicaFormat.REFUSED_WITHOUT_BASE) {
            refuse(operation, target, hlc, actor);
        } else if (operation.tryWhole()) {
            listener.sendWhole(operation, target);
        } else {
            fail(operation, target, "a replica asks for the whole record again and again");
        }
        listener.evaluate(operation);
    }

    /** Counts a target as failed, and evaluates the write. */
    void failed(WriteOperation operation, int target, @Nullable String why) {
        fail(operation, target, why);
        listener.evaluate(operation);
    }

    /** A target is in another epoch. The write is retried if its client still waits. */
    void metOtherEpoch(WriteOperation operation, int target) {
        operation.metOtherEpoch();
        if (operation.origin() == Origin.REPAIR || operation.hasEnded() || node.isOverdue(operation)) {
            failed(operation, target, null);
        } else {
            listener.retry(operation);
        }
    }

    /** Counts an acceptance. This node's own acceptance may have to wait for the log. */
    void accept(WriteOperation operation, int target) {
        if (!operation.awaitsLog() || operation.tally.member(target) != node.selfId()) {
            operation.accept(target);
            return;
        }
        int attempt = operation.attempt();
        node.outboxes().beginTurn();
        log.add(failure -> {
            if (!node.resumes(operation, attempt)) {
                return;
            }
            if (failure == null) {
                operation.accept(target);
            } else {
                fail(operation, target, failure);
            }
            listener.evaluate(operation);
        });
    }

    void fail(WriteOperation operation, int target, @Nullable String why) {
        operation.fail(target, why);
        hints.leave(operation, target);
    }

    /** Counts the answer of a target that holds a later version, or that takes no version so old. */
    void refuse(WriteOperation operation, int target, long hlc, long actor) {
        if (operation.origin() == Origin.REPAIR || node.has(Flaw.WALL_CLOCK_VERSIONS)) {
            // For a repair a later version is as good.
            operation.accept(target);
            return;
        }
        if (actor == StoreSession.CLOSED_ACTOR) {
            // This node's clock is so far behind that no replica takes its versions until it catches up.
            node.clock().observe(hlc);
            if (operation.hasEnded() || !operation.mayBeRevised()) {
                // The target holds no later version, so it needs a hint.
                fail(operation, target, "its version is older than what is still taken from clients");
                return;
            }
        } else if (operation.isOvertaken(target)
                && (operation.origin() == Origin.COMMITTED || !node.clock().isTooFarAhead(hlc))) {
            operation.note(
                    operation.tally.member(target), "overtaken", "a write that came after this one is there already");
            accept(operation, target);
            return;
        }
        if (Long.compareUnsigned(hlc, operation.hiddenByHlc()) > 0
                && node.clock().isTooFarAhead(hlc)) {
            // A later version would carry that clock's error to this node, and no replica would take it.
            operation.explain("a version from a clock that was far ahead hides it");
        }
        operation.refuse(target, hlc);
    }
}
