package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.WriteKind;
import org.jspecify.annotations.Nullable;

/** Whether this replica takes part in a proposal or an election now, and how it says so. Confined to its loop. */
public final class Admission {
    private final ShardLoop at;
    private final LocalShards node;

    public Admission(ShardLoop at) {
        this.at = at;
        this.node = at.node;
    }

    /** Whether this node can take part now, and can write what is urgent. The caller holds the write lock. */
    public Verdict admit(long memberId, long epoch) {
        return admit(memberId, epoch, WriteKind.URGENT, 0);
    }

    /** @param kind of what has to be written; null if nothing has */
    Verdict admit(long memberId, long epoch, @Nullable WriteKind kind, int bytes) {
        boolean isFrozen = node.ringView.isFrozen();
        long own = node.ringView.ring().epoch();
        if (epoch > own) {
            node.ringView.heardOfEpoch(memberId, epoch);
        }
        if (isFrozen || epoch != own) {
            return Verdict.OTHER_EPOCH;
        }
        return kind != null && node.store.refusal(kind, bytes) != null ? Verdict.UNWRITABLE : Verdict.ACCEPTED;
    }

    public MessageWriter answer(MessageWriter out, MessageType type, long id, Verdict verdict) {
        return Calls.beginReply(out, type, id)
                .writeByte(verdict.ordinal())
                .writeLong(node.ringView.ring().epoch());
    }

    public void send(ReplyPath to, MessageType type, long id, Verdict verdict) {
        MessageWriter out = answer(at.message, type, id, verdict);
        to.send(out.bytes(), 0, out.size());
    }
}
