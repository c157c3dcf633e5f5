package io.ringtail.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node that leaves a cluster of two sees a ring of one member, and is not that member. */
class LeavingNodeTest {
    private static final Member OTHER = new Member(1, "other", 1_001, 2_001, 1, "");

    private static Topology topology(long epoch, Member... members) {
        List<Member> sorted =
                Stream.of(members).sorted(Comparator.comparingLong(Member::id)).toList();
        return new Topology(7, "c", epoch, sorted, new int[] {0, 0}, List.of(Keyspace.DEFAULT));
    }

    @Test
    void nodeThatHasLeftDoesNotAnswerFromItsOwnStoreWhileItsTopologyFileIsBehind() throws IOException {
        try (CarryingNode leaver = new CarryingNode()) {
            leaver.startAs(self -> topology(1, self, OTHER));
            leaver.files.failAll(SimulatedFileSystem.Operation.CREATE, new IOException("No space left on device"));

            tell(leaver, topology(2, OTHER));

            assertThat(leaver.node.ring().epoch()).isEqualTo(2);
            assertThatThrownBy(() -> leaver.data.execution().begin(new ClientState()))
                    .isInstanceOf(QuorumException.class)
                    .hasMessageContaining("it has been removed");
            assertThat(leaver.node.isAlone()).isFalse();
            leaver.files.heal();
        }
    }

    private static void tell(CarryingNode node, Topology decided) {
        MessageWriter message = Calls.begin(new MessageWriter(), MessageType.DECIDED)
                .writeLong(decided.clusterId())
                .writeLong(decided.epoch())
                .writeBoolean(true);
        TopologyCodec.write(message, decided);
        ReplyPath from = new ReplyPath() {
            @Override
            public long memberId() {
                return OTHER.id();
            }

            @Override
            public void send(byte[] answer, int offset, int size) {}
        };
        node.node.controlListener().request(from, message.bytes(), 0, message.size());
    }
}
