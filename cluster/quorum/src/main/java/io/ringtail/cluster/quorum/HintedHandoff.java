package io.ringtail.cluster.quorum;

import io.ringtail.cluster.quorum.WriteOperation.Origin;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * Keeps a write on this node for a replica that has not taken it. A write in a sloppy keyspace may count on its hints,
 * so it is told when they are durable. Confined to the loop.
 */
final class HintedHandoff {
    private final QuorumContext node;
    private final HintSink sink;
    private final AwaitedLog hintLog;
    private final HeldRecords heldRecords;
    private final WriteListener listener;
    private final Key decodedKey = new Key();
    private final Record decoded = new Record();

    HintedHandoff(
            QuorumContext node, HintSink sink, AwaitedLog hintLog, HeldRecords heldRecords, WriteListener listener) {
        this.node = node;
        this.sink = sink;
        this.hintLog = hintLog;
        this.heldRecords = heldRecords;
        this.listener = listener;
    }

    /** Leaves a hint for a target that has failed. */
    void leave(WriteOperation operation, int target) {
        if (operation.origin() == Origin.REPAIR) {
            return;
        }
        long replicaId = operation.tally.replicaOf(target);
        if (operation.body.isPatch()) {
            leaveHeld(operation, replicaId);
            return;
        }
        operation.body.decode(decodedKey, decoded);
        leave(operation, replicaId, decodedKey, decoded);
        // The record is a slice of the operation's chunk.
        Record ignored = decoded.clear();
    }

    void leave(WriteOperation operation, long replicaId, Key key, Record record) {
        if (keep(operation, replicaId, key, record, false)) {
            operation.hintKept(replicaId);
        }
    }

    /** Leaves the hint without which this node does not count as a stand-in. Returns whether the hint was kept. */
    boolean leaveAsStandIn(WriteOperation operation, long replicaId, Key key, Record record) {
        return keep(operation, replicaId, key, record, true);
    }

    /** The hint for a patch is the whole record that this node holds by now. */
    private void leaveHeld(WriteOperation operation, long replicaId) {
        int attempt = operation.attempt();
        operation.body.decode(decodedKey);
        heldRecords.read(decodedKey, (key, held) -> {
            boolean isCurrent = operation.attempt() == attempt;
            if (held == null || held.isEmpty()) {
                if (isCurrent) {
                    operation.tally.hintIsLost();
                }
            } else if (isCurrent) {
                leave(operation, replicaId, key, held);
            } else {
                // The operation finished during the read from the disk, and has counted the hint as lost.
                boolean ignored = tryAdd(replicaId, key, held);
            }
        });
    }

    private boolean keep(WriteOperation operation, long replicaId, Key key, Record record, boolean ofStandIn) {
        if (replicaId == node.selfId() || !tryAdd(replicaId, key, record)) {
            operation.tally.hintIsLost();
            operation.note(replicaId, "hint lost", "not taken: this node itself, or a bound reached");
            return false;
        }
        if (operation.isSloppy() && !operation.hasEnded()) {
            awaitDurable(operation, ofStandIn);
        }
        operation.note(replicaId, "hint", "kept here until it can be delivered");
        return true;
    }

    private void awaitDurable(WriteOperation operation, boolean ofStandIn) {
        int attempt = operation.attempt();
        operation.tally.hintAwaitsLog(ofStandIn);
        node.outboxes().beginTurn();
        hintLog.add(failure -> {
            if (!node.resumes(operation, attempt)) {
                return;
            }
            if (failure == null) {
                operation.tally.hintIsDurable(ofStandIn);
            } else {
                operation.explain(failure);
                operation.tally.hintIsLost();
            }
            listener.evaluate(operation);
        });
    }

    private boolean tryAdd(long replicaId, Key key, Record record) {
        try {
            return sink.add(replicaId, key, record);
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
