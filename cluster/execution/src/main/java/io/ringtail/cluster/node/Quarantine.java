package io.ringtail.cluster.node;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replication.Admission;
import io.ringtail.cluster.replication.Verdict;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.Transport;
import java.util.Objects;

/**
 * The data links of a node that has started on a copy of its directory. Until the {@link CopyCheck} has ended, no
 * record, entry or vote passes them in either direction. Confined to its event loop.
 */
final class Quarantine implements Transport {
    private static final Refusal REFUSAL =
            new Refusal(ReplyStatus.REFUSED, "the replica runs on a copy that has not been checked yet");

    private final Transport links;
    private final CopyCheck check;

    Quarantine(Transport links, CopyCheck check) {
        this.links = links;
        this.check = check;
    }

    private boolean stops(MessageType type) {
        return check.isQuarantined()
                && switch (type) {
                    case WRITE, READ, SCAN, CLEAR, CONFIRM, COMPARE, LIST, FETCH, RELAY -> true;
                    case PROPOSE, DELEGATE, COMMIT, RETRACT, FORGET, ELECT, STAMPS, CHANGES, SEARCH, NAMES -> true;
                    default -> false;
                };
    }

    /**
     * Returns whether a request is turned away. A request whose answer has no form for that stays unanswered.
     *
     * @param body stands behind the type
     */
    boolean refuses(ShardLoop at, ReplyPath from, MessageType type, MessageReader body) {
        if (!stops(type)) {
            return false;
        }
        switch (type) {
            case WRITE, READ, SCAN, CLEAR, CONFIRM, COMPARE, LIST, FETCH -> {
                MessageWriter out = Calls.beginReply(new MessageWriter(), typeOf(type.code() + 1), body.readLong());
                REFUSAL.write(out, at.node.ringView.ring().epoch());
                from.send(out.bytes(), 0, out.size());
            }
            case PROPOSE, ELECT ->
                new Admission(at).send(from, typeOf(type.code() + 1), body.readLong(), Verdict.UNWRITABLE);
            default -> {}
        }
        return true;
    }

    private static MessageType typeOf(int code) {
        return Objects.requireNonNull(MessageType.of(code));
    }

    @Override
    public boolean send(long memberId, byte[] message, int offset, int size) {
        return !stops(typeOf(message[offset])) && links.send(memberId, message, offset, size);
    }

    @Override
    public boolean sendUnhurried(long memberId, byte[] message, int offset, int size) {
        return !stops(typeOf(message[offset])) && links.sendUnhurried(memberId, message, offset, size);
    }

    @Override
    public void flush() {
        links.flush();
    }

    @Override
    public boolean isResponsive(long memberId) {
        return links.isResponsive(memberId);
    }

    @Override
    public boolean isRunning(long memberId) {
        return links.isRunning(memberId);
    }

    @Override
    public int version(long memberId) {
        return links.version(memberId);
    }
}
