package io.ringtail.cluster.replica;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;

/**
 * Serves one loop's share of what other coordinators ask of this node as a replica. A request of another epoch than
 * this node's is refused as a whole, and whichever node is behind gets to know. Confined to the loop.
 */
public final class Replica implements AutoCloseable {
    /** Is told when a turn ends, and when the logs are durable. */
    public final ReplicaReplies replies;

    final ReplicaWrites writes;
    private final ReplicaReads reads;
    private final ReplicaData data;

    /** @param beginTurn called when there is something for the end of the turn, so that there will be one */
    public Replica(
            ReplicaData data,
            RingView ringView,
            ReplicaClock clock,
            HintSink hints,
            MemoryBudget memory,
            Loop loop,
            Runnable beginTurn) {
        this.data = data;
        ReplicaContext node = new ReplicaContext(data, ringView, clock, memory, loop);
        replies = new ReplicaReplies(node, beginTurn);
        writes = new ReplicaWrites(node, hints, replies);
        reads = new ReplicaReads(node, replies);
    }

    /** Serves a request; false when it is of a type that is not a replica's. {@code body} stands behind the type. */
    public boolean request(ReplyPath from, MessageType type, MessageReader body) {
        switch (type) {
            case WRITE -> writes.write(from, body);
            case READ -> reads.read(from, body);
            case CONFIRM -> reads.confirm(from, body);
            case CLEAR -> writes.clear(from, body);
            case SCAN -> reads.scan(from, body);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Keys that were looked up to confirm the reads of other nodes. For any thread. */
    public long confirmationLookups() {
        return reads.confirmer.lookups;
    }

    @Override
    public void close() {
        data.close();
    }
}
