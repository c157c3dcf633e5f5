package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replica.ReplicaClock;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;

/** The local node, as the reads and writes of one loop see it. Confined to the loop. */
record QuorumContext(
        long selfId,
        Calls calls,
        Loop loop,
        RingView ringView,
        Reachability reachability,
        ReplicaData data,
        ReplicaClock clock,
        QuorumOptions options,
        Outboxes outboxes,
        PeerLatency writeLatency) {
    boolean isReachable(long memberId) {
        return memberId == selfId || reachability.isReachable(memberId);
    }

    boolean has(Flaw flaw) {
        return options.flaws().contains(flaw);
    }

    boolean isOverdue(WriteOperation operation) {
        return operation.deadlineNanos() - loop.nanoTime() <= 0;
    }

    /** Begins a turn for a late event of a write. Returns false if the event's attempt has been given up. */
    boolean resumes(WriteOperation operation, int attempt) {
        if (operation.attempt() != attempt) {
            return false;
        }
        outboxes.beginTurn();
        return true;
    }

    /** Whether this node may have forgotten writes from one token through another. */
    boolean hasAmnesia(long fromToken, long throughToken) {
        return ringView.amnesia().covers(ringView.ring(), fromToken, throughToken);
    }
}
