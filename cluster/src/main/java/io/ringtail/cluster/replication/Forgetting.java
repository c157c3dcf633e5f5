package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import java.util.Map;
import java.util.TreeMap;

/** Tells replicas which proposals they may forget, many in one message. Confined to its loop. */
final class Forgetting {
    private static final long FORGET_MILLIS = 20;

    private final Map<Long, MessageWriter> toForget = new TreeMap<>();

    private boolean forgetsSoon;

    private boolean forgetsInTurn;

    private final ShardLoop at;

    Forgetting(ShardLoop at) {
        this.at = at;
    }

    void endTurn() {
        if (forgetsInTurn) {
            sendForgotten();
        }
    }

    /** @param isUrgent whether reads may wait for it */
    void forget(long memberId, long proposalId, boolean isUrgent) {
        toForget.computeIfAbsent(memberId, _ -> Calls.begin(new MessageWriter(), MessageType.FORGET))
                .writeLong(proposalId);
        forgetsInTurn |= isUrgent;
        if (!isUrgent && !forgetsSoon) {
            forgetsSoon = true;
            at.loop.schedule(
                    () -> {
                        forgetsSoon = false;
                        sendForgotten();
                    },
                    FORGET_MILLIS);
        }
    }

    /** A replica that misses this asks for a new term. */
    private void sendForgotten() {
        forgetsInTurn = false;
        toForget.forEach(at.calls::tell);
        toForget.clear();
    }
}
