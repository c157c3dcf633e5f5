package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.cluster.transport.Calls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** COMMIT: has the replicas store their copies of a {@link Proposal} that is not quick. Confined to its loop. */
final class CommitNotice implements Calls.Callback {
    private final ShardLoop at;
    private final List<RequestTrace> traces;
    private final @Nullable OwnCopies copies;

    /** @param copies null if the answers are not counted */
    CommitNotice(ShardLoop at, List<RequestTrace> traces, @Nullable OwnCopies copies) {
        this.at = at;
        this.traces = traces;
        this.copies = copies;
    }

    void send(List<Long> holders, long epoch, long proposalId, ProposalStamps stamps) {
        MessageWriter message = Calls.begin(at.message, MessageType.COMMIT);
        stamps.write(message.writeLong(epoch).writeLong(proposalId));
        for (Long member : holders) {
            boolean isSent = at.calls.version(member) >= ProtocolVersion.STAMPS
                    && at.calls.send(member, message, at.node.options.writeTimeoutMillis(), this);
            if (isSent && copies != null) {
                copies.await(1);
            }
        }
    }

    @Override
    public void replied(long memberId, MessageType type, MessageReader in) {
        answered(memberId, Verdict.read(memberId, in, at.node.ringView) == Verdict.ACCEPTED);
    }

    @Override
    public void failed(long memberId, boolean timedOut) {
        answered(memberId, false);
    }

    private void answered(long memberId, boolean hasStored) {
        at.quorums.beginTurn();
        traces.forEach(trace -> trace.note(memberId, hasStored ? "stored" : "not stored", ""));
        if (copies != null) {
            copies.answered(memberId, hasStored);
        }
    }
}
