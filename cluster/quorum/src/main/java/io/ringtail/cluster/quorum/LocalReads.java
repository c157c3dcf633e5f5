package io.ringtail.cluster.quorum;

import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.UncheckedIOException;

/** Answers a read from this node's own replica. A read of the disk leaves the loop. Confined to the loop. */
final class LocalReads {
    private final QuorumContext node;
    private final ReadAnswers answers;
    private final Reads reads;

    LocalReads(QuorumContext node, ReadAnswers answers, Reads reads) {
        this.node = node;
        this.answers = answers;
        this.reads = reads;
    }

    void read(ReadOperation operation, int candidate) {
        operation.note(node.selfId(), "read here", null);
        operation.asked(candidate, false);
        if (node.hasAmnesia(operation.key.token(), operation.key.token())) {
            operation.distrust(candidate);
        }
        if (!operation.isStrict || !node.data().unapplied().mayHave(operation.key.token())) {
            readStore(operation, candidate);
            return;
        }
        operation.note(node.selfId(), "wait for entry", "a change of the key is under way");
        int attempt = operation.attempt;
        node.data().unapplied().await(operation.key.token(), node.loop(), isSettled -> {
            node.outboxes().beginTurn();
            if (operation.attempt == attempt && !isSettled) {
                reads.fail(operation, candidate, UnappliedKeys.UNSETTLED, true);
            } else if (operation.attempt == attempt) {
                readSettled(operation, candidate);
            }
        });
    }

    private void readSettled(ReadOperation operation, int candidate) {
        int attempt = operation.attempt;
        try {
            readStore(operation, candidate);
        } catch (UncheckedIOException | OutOfMemoryError e) {
            reads.fail(operation, candidate, "this node cannot read its data", false);
        }
        if (operation.attempt == attempt) {
            reads.evaluate(operation);
        }
    }

    private void readStore(ReadOperation operation, int candidate) {
        ValuePart part = operation.leavesValue ? ValuePart.NONE : ValuePart.ALL;
        Record record = answers.scratch();
        if (node.data().read(operation.key, record, part)) {
            answered(operation, candidate, record);
            return;
        }
        Key copied = new Key().setEncoded(operation.key.bytes(), 0, operation.key.size());
        int attempt = operation.attempt;
        boolean taken = node.loop().offload(() -> node.data().tryReadWaiting(copied, part), found -> {
            if (operation.attempt != attempt) {
                return;
            }
            node.outboxes().beginTurn();
            if (found == null) {
                reads.fail(operation, candidate, "this node cannot read its data", false);
            } else {
                answered(operation, candidate, found);
                if (operation.attempt == attempt) {
                    reads.evaluate(operation);
                }
            }
        });
        if (!taken) {
            reads.fail(operation, candidate, "too many requests wait for the disk", false);
        }
    }

    /** @param held in an array of its own */
    private void answered(ReadOperation operation, int candidate, Record held) {
        answers.answered(operation, candidate, held);
        answers.letGo();
    }
}
