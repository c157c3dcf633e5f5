package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.register.Ballot;
import io.ringtail.cluster.register.BootstrapAcceptor;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import org.jspecify.annotations.Nullable;

/**
 * A request of a {@link Bootstrap}: a question, Paxos' prepare, or its accept. {@code docs/formats/topology.md} has the
 * bytes. Immutable.
 *
 * @param ballot {@link Ballot#NONE} for a question
 * @param value to accept; null otherwise
 */
record BootstrapMessage(Ballot ballot, @Nullable Topology value) {
    void write(MessageWriter out) {
        ballot.write(out);
        out.writeBoolean(value != null);
        if (value != null) {
            TopologyCodec.write(out, value);
        }
    }

    static BootstrapMessage read(MessageReader in) {
        BootstrapMessage message =
                new BootstrapMessage(Ballot.read(in), in.readBoolean() ? TopologyCodec.read(in) : null);
        in.finish();
        return message;
    }

    sealed interface Answer {
        /** The node is empty and takes part. */
        record Voter(Member node, BootstrapAcceptor.State state) implements Answer {}

        /** The node belongs to a cluster, or has belonged to one. */
        record InCluster() implements Answer {}

        record Abstention() implements Answer {}

        default void write(MessageWriter out) {
            switch (this) {
                case Voter(Member node, BootstrapAcceptor.State state) -> {
                    TopologyCodec.writeMember(out.writeByte(0), node);
                    state.write(out.writeText(node.datacenter()));
                }
                case InCluster _ -> out.writeByte(1);
                case Abstention _ -> out.writeByte(2);
            }
        }

        static Answer read(MessageReader in) {
            int kind = in.readByte();
            Answer answer = switch (kind) {
                case 0 ->
                    new Voter(
                            JoinMessage.readDatacenter(TopologyCodec.readMember(in), in),
                            BootstrapAcceptor.State.read(in));
                case 1 -> new InCluster();
                case 2 -> new Abstention();
                default -> throw new MalformedMessageException("answer to a bootstrap of unknown kind " + kind);
            };
            in.finish();
            return answer;
        }
    }
}
