package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.register.TopologyAcceptor;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Spreads what has been decided: tells others our epoch, with the topology or without, and takes theirs. Both sides of
 * a DECIDED end with the newer of the two.
 *
 * <p>One exchange with a member at a time. Confined to the control loop.
 */
final class EpochExchange {
    static final long TIMEOUT_MILLIS = 1_000;

    private final Surroundings surroundings;
    private final MembershipListener listener;
    private final Consumer<Topology> learner;
    private final MessageWriter writer = new MessageWriter();
    private final Set<Long> underWay = new HashSet<>();

    /** @param learner takes what others say is decided, if it is newer than what is known */
    EpochExchange(Surroundings surroundings, MembershipListener listener, Consumer<Topology> learner) {
        this.surroundings = surroundings;
        this.listener = listener;
        this.learner = learner;
    }

    /** Tells a member our epoch, and hears of its own. */
    void tell(TopologyAcceptor acceptor, long memberId, boolean withTopology) {
        if (underWay.contains(memberId)) {
            return;
        }
        Topology ours = acceptor.decided();
        Calls.begin(writer, MessageType.DECIDED);
        DecidedMessage.of(ours, withTopology, surroundings.calls().version(memberId)).write(writer);
        Consumer<MessageReader> replied = body -> {
            underWay.remove(memberId);
            long revision = receive(acceptor, memberId, body);
            // Told already, it is none the wiser: its disk may have failed. Not again at once.
            boolean wasToldThis = withTopology && ours.revision() == acceptor.decided().revision();
            if (revision < acceptor.decided().revision() && !wasToldThis) {
                tell(acceptor, memberId, true);
            }
        };
        if (surroundings.calls().ask(memberId, writer, TIMEOUT_MILLIS, replied, _ -> underWay.remove(memberId))) {
            underWay.add(memberId);
        }
    }

    /** Answers a DECIDED, whose type has been read. */
    void request(TopologyAcceptor acceptor, ReplyPath from, long id, MessageReader body) {
        long revision = receive(acceptor, from.memberId(), body);
        Calls.beginReply(writer, MessageType.DECIDED_REPLY, id);
        DecidedMessage.of(acceptor.decided(), revision < acceptor.decided().revision(), from.version()).write(writer);
        from.send(writer.bytes(), 0, writer.size());
    }

    /** Takes what another says; returns its revision, as far as it is any of our business. */
    private long receive(TopologyAcceptor acceptor, long from, MessageReader body) {
        DecidedMessage told = DecidedMessage.read(body);
        long clusterId = told.clusterId();
        Topology theirs = told.topology();
        if (clusterId != acceptor.decided().clusterId() || (theirs != null && theirs.clusterId() != clusterId)) {
            listener.heardOfOtherCluster(from, clusterId);
            return Long.MAX_VALUE;
        }
        if (theirs != null) {
            learner.accept(theirs);
        }
        return told.revision();
    }
}
