package io.ringtail.cluster.quorum;

import io.ringtail.cluster.quorum.WriteTally.State;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.replica.ReplicaData.Settled;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies a write to this node's store, where this node is a target. Confined to the loop. */
final class LocalWrites {
    private final QuorumContext node;
    private final WriteAnswers answers;
    private final HintedHandoff hints;
    private final WriteListener listener;

    LocalWrites(QuorumContext node, WriteAnswers answers, HintedHandoff hints, WriteListener listener) {
        this.node = node;
        this.answers = answers;
        this.hints = hints;
        this.listener = listener;
    }

    /** Returns whether the store shows the write now. The caller evaluates the write. */
    boolean apply(WriteOperation operation, int target, Key key, Record record) {
        try {
            return tryApply(operation, target, key, record);
        } catch (OutOfMemoryError e) {
            if (operation.tally.state(target) == State.UNRESOLVED) {
                answers.fail(operation, target, WriteAnswers.NO_MEMORY);
            }
            return false;
        }
    }

    private boolean tryApply(WriteOperation operation, int target, Key key, Record record) {
        ReplicaData data = node.data();
        String refusal = data.refusal(operation.kind(), record.size());
        if (refusal != null) {
            answers.fail(operation, target, refusal);
            return false;
        }
        data.lock(Stripes.of(key));
        Acceptance acceptance;
        try {
            node.clock().observe(record.maxHlc());
            acceptance = data.accept(key, record, operation.isNew());
        } finally {
            data.unlock();
        }
        switch (acceptance) {
            case ACCEPTED -> applied(operation, target, key, record);
            case REFUSED -> answers.refuse(operation, target, data.refusedHlc(), data.refusedActor());
            case COLD ->
                applyCold(
                        operation,
                        target,
                        new Key().setEncoded(key.bytes(), 0, key.size()),
                        new Record().copyOf(record));
        }
        return acceptance == Acceptance.ACCEPTED;
    }

    private void applied(WriteOperation operation, int target, Key key, Record record) {
        long standsFor = operation.tally.standsFor(target);
        if (standsFor == 0 || hints.leaveAsStandIn(operation, standsFor, key, record)) {
            answers.accept(operation, target);
        } else {
            // Without a hint the write would never reach its replica.
            operation.fail(target, "this node stands in, and has no room for hints");
        }
    }

    /** The version that the store holds is on the disk, so a worker compares and applies. */
    private void applyCold(WriteOperation operation, int target, Key key, Record record) {
        int attempt = operation.attempt();
        long epoch = operation.epoch();
        boolean isNew = operation.isNew();
        BooleanSupplier isInEpoch = () -> node.ringView().ring().epoch() == epoch;
        boolean isTaken = node.loop()
                .offload(() -> node.data().acceptWaiting(key, record, isNew, isInEpoch), settled -> {
                    if (node.resumes(operation, attempt)) {
                        settle(operation, target, key, record, settled);
                    }
                });
        if (!isTaken) {
            answers.fail(operation, target, "too many requests wait for the disk");
        }
    }

    private void settle(WriteOperation operation, int target, Key key, Record record, @Nullable Settled settled) {
        if (settled == null) {
            answers.metOtherEpoch(operation, target);
            return;
        }
        switch (settled.acceptance()) {
            case ACCEPTED -> {
                operation.leaveClientTurn();
                applied(operation, target, key, record);
            }
            case REFUSED -> answers.refuse(operation, target, settled.refusedHlc(), settled.refusedActor());
            case COLD -> answers.fail(operation, target, WriteAnswers.UNREADABLE);
        }
        listener.evaluate(operation);
    }
}
