package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.record.WriteKind;

/**
 * Ends a read whose answers are merged, and writes the merge to the replicas that are behind. Where reads ask a
 * majority, the answer waits until so many replicas hold it that every later read meets one of them: so no later reader
 * misses what one reader has seen. Confined to the loop.
 */
final class ReadRepair {
    private final QuorumContext node;
    private final Writes writes;
    private final Reads reads;
    private long repaired;

    ReadRepair(QuorumContext node, Writes writes, Reads reads) {
        this.node = node;
        this.writes = writes;
        this.reads = reads;
    }

    /** Any thread may ask. */
    long repaired() {
        return repaired;
    }

    /** All versions are known and the newest is here: writes to whoever is behind, and answers when it is safe to. */
    void settle(ReadOperation operation) {
        long newest = operation.merge.record().maxHlc();
        if (Long.compareUnsigned(newest, node.clock().nowHlc()) > 0) {
            // What is written here from now on comes after what has been read here.
            node.clock().observe(newest);
        }
        int behind = operation.countHolders();
        if (behind == 0 && operation.unchanged == operation.answered && operation.listener != null) {
            operation.listener.unchanged();
        }
        if (behind == 0 || node.has(Flaw.NO_READ_REPAIR)) {
            reads.end(operation, null);
            return;
        }
        boolean majority = operation.asksMajority();
        if (operation.merge.record().isPart()) {
            settleWithoutValue(operation, majority);
            return;
        }
        repaired++;
        operation.beginRepair(behind);
        int attempt = operation.attempt;
        // This node itself last: its own answer comes at once, and may be the one that ends the read.
        int here = -1;
        for (int i = 0; i < operation.candidateCount; i++) {
            if (operation.states[i] == ReadOperation.ANSWERED
                    && !operation.digests[i].isSameAs(operation.merge.digest)) {
                operation.note(operation.candidates[i], "repair", "is behind and gets the merge");
                if (operation.candidates[i] == node.selfId()) {
                    here = i;
                } else {
                    writes.repair(
                            operation.key,
                            operation.merge.record(),
                            operation,
                            operation.candidates[i],
                            WriteKind.ADDS);
                }
            }
        }
        if (here >= 0) {
            writes.repair(operation.key, operation.merge.record(), operation, node.selfId(), WriteKind.ADDS);
        }
        if (operation.attempt == attempt && (!majority || operation.isConfirmed())) {
            reads.end(operation, null);
        }
    }

    /**
     * Some who have answered are behind, and the value that they lack has not been read. That is no matter when enough
     * others hold it, which further ones are asked for; comparing replicas will find who is behind. Else it is read, to
     * be written to them.
     */
    private void settleWithoutValue(ReadOperation operation, boolean majority) {
        if (!majority || operation.isConfirmed()) {
            reads.end(operation, null);
            return;
        }
        int attempt = operation.attempt;
        // Sides and parts count holders for good.
        if (operation.sides == null
                && operation.parts == null
                && (operation.outstanding > 0 || reads.askNext(operation, true))) {
            if (operation.attempt == attempt && operation.outstanding == 0) {
                reads.evaluate(operation);
            }
            return;
        }
        reads.readWhole(operation);
    }

    /** A replica that was behind has the record now, or could not be given it. */
    void repairEnded(ReadOperation operation) {
        if (operation.isConfirmed()) {
            reads.end(operation, null);
        } else if (operation.repairsPending == 0) {
            if (operation.otherEpoch && operation.deadlineNanos - node.loop().nanoTime() > 0) {
                operation.restart();
                reads.planLater(operation);
                return;
            }
            int next = operation.notGiven();
            if (next >= 0) {
                operation.give(next);
                int use = operation.uses;
                try {
                    // The read fails without it, so a full disk takes it too. Mostly the replica has the record.
                    writes.repair(
                            operation.key,
                            operation.merge.record(),
                            operation,
                            operation.candidates[next],
                            WriteKind.MIXED);
                } catch (OutOfMemoryError e) {
                    reads.giveUp(operation, use);
                }
            } else {
                reads.end(
                        operation,
                        "TIMEOUT what was read could not be confirmed: " + operation.holders + " of "
                                + operation.replicas + " replicas hold it, "
                                + ReadOperation.holdersNeeded(operation.replicas, operation.needed)
                                + " have to"
                                + (operation.sides == null
                                        ? ""
                                        : ", and as many of either side of a hand-over as later reads must meet"));
            }
        }
    }
}
