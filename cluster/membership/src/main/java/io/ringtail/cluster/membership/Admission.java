package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a member answers to those who want in: welcome, no, or, once it is decided, whatever comes of it. Confined to
 * the control loop.
 */
final class Admission {
    private final PendingJoins joins;
    private final MembershipListener listener;
    private final SpokenVersions versions;
    private final Loop loop;
    private final WaitingNodes waiting = new WaitingNodes();
    private final Runnable joinAdded;
    private final MessageWriter writer = new MessageWriter();

    /** @param joinAdded called when somebody has been added to {@code joins} */
    Admission(PendingJoins joins, MembershipListener listener, Surroundings surroundings, Runnable joinAdded) {
        this.joins = joins;
        this.listener = listener;
        this.versions = surroundings.versions();
        this.loop = surroundings.loop();
        this.joinAdded = joinAdded;
    }

    /**
     * Answers a JOIN, whose type has been read, now or later.
     *
     * @param topology in force; null when this node is no member, and cannot let anybody in
     */
    void request(ReplyPath from, MessageReader body, @Nullable Topology topology) {
        long id = body.readLong();
        JoinMessage message = JoinMessage.read(body);
        if (topology == null) {
            answer(from, id, new JoinMessage.Answer.Later());
            return;
        }
        String objection = objection(from, message, topology);
        if (objection != null) {
            listener.refusedAnother(from.memberId(), objection);
            answer(from, id, new JoinMessage.Answer.Refused(objection));
            return;
        }
        int known = topology.indexOf(message.member().id());
        if (known < 0) {
            waiting.asked(message.member(), loop.nanoTime());
        }
        if (known >= 0 && topology.members().get(known).equals(message.member())) {
            answer(from, id, new JoinMessage.Answer.Welcome(topology));
        } else if (known < 0 && joins.hasLivingNamesake(message.member(), topology)) {
            // The member may just have died, so the node asks again.
            listener.refusedAnother(from.memberId(), "a member that is up announces the same address and node port");
            answer(from, id, new JoinMessage.Answer.Later());
        } else if (joins.add(message.member(), from.version(), decided -> answer(
                from, id, decided == null ? new JoinMessage.Answer.Later() : new JoinMessage.Answer.Welcome(decided)))) {
            joinAdded.run();
        } else {
            answer(from, id, new JoinMessage.Answer.Later());
        }
    }

    /** The nodes that have lately asked to be let in, and are not in that topology. For any thread. */
    List<Member> waiting(Topology topology) {
        return waiting.all(loop.nanoTime()).stream().filter(node -> topology.indexOf(node.id()) < 0).toList();
    }

    private @Nullable String objection(ReplyPath from, JoinMessage message, Topology topology) {
        if (message.protocolVersion() < ProtocolVersion.OLDEST || message.protocolVersion() > versions.newest()) {
            return "protocol version " + message.protocolVersion() + ", this cluster speaks " + ProtocolVersion.OLDEST
                    + " to " + versions.newest();
        }
        int oldest = Math.max(versions.reached(), TopologyCodec.versionOf(topology));
        if (from.version() < oldest) {
            return tooOld(oldest, from.version());
        }
        if (!message.clusterName().equals(topology.clusterName())) {
            return "this is the cluster '" + topology.clusterName() + "', not '" + message.clusterName() + "'";
        }
        if (message.clusterId() != 0 && message.clusterId() != topology.clusterId()) {
            return String.format(
                    Locale.ROOT,
                    "this is another cluster of the same name, with the id %016x, not %016x",
                    topology.clusterId(),
                    message.clusterId());
        }
        if (message.member().id() != from.memberId()) {
            return String.format(Locale.ROOT, "node %012x speaks for node %012x", from.memberId(), message.member().id());
        }
        boolean isMember = topology.indexOf(message.member().id()) >= 0;
        return isMember || message.isEmpty()
                ? null
                : "a node that holds data of its own cannot join: start it with an empty data directory";
    }

    static String tooOld(int reached, int spoken) {
        return "the cluster has reached version " + reached + " of the protocol between nodes, and the node speaks "
                + spoken + ": upgrade it first";
    }

    private void answer(ReplyPath to, long id, JoinMessage.Answer answer) {
        Calls.beginReply(writer, MessageType.JOIN_REPLY, id);
        boolean understood = !(answer instanceof JoinMessage.Answer.Welcome welcome)
                || TopologyCodec.versionOf(welcome.topology()) <= to.version();
        // A topology that it cannot read may be followed by one that it can.
        (understood ? answer : new JoinMessage.Answer.Later()).write(writer);
        to.send(writer.bytes(), 0, writer.size());
    }

    /** The empty nodes that have lately asked this member to let them in, for operators. Guarded by itself. */
    private static final class WaitingNodes {
        /** A node asks the members in turn, and waits some seconds for each. */
        private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

        private record Request(Member member, long atNanos) {}

        /** By id, the oldest first. At most {@value PendingJoins#MAX_PENDING}. */
        private final SequencedMap<Long, Request> requests = new LinkedHashMap<>();

        synchronized void asked(Member member, long nowNanos) {
            requests.values().removeIf(request -> request.member.isNamesakeOf(member));
            requests.putLast(member.id(), new Request(member, nowNanos));
            if (requests.size() > PendingJoins.MAX_PENDING) {
                requests.pollFirstEntry();
            }
        }

        synchronized List<Member> all(long nowNanos) {
            requests.values().removeIf(request -> nowNanos - request.atNanos > KEPT_NANOS);
            return requests.values().stream().map(Request::member).toList();
        }
    }
}
