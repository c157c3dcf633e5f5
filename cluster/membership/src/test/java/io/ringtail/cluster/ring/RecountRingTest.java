package io.ringtail.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The epochs in which keys get other numbers of replicas. */
class RecountRingTest {
    private static List<Keyspace> keyspaces(String replication) {
        return List.of(Keyspace.DEFAULT.withReplication(Replication.parse(replication)));
    }

    private static ReplicaSet replicas(Topology topology) {
        MessageWriter out = new MessageWriter().beginBare();
        TopologyCodec.write(out, topology);
        assertThat(TopologyCodec.read(new MessageReader().wrap(out.bytes(), 0, out.size()))).isEqualTo(topology);
        return Ring.of(topology).replicasOf(topology.keyspaces().getFirst(), 0);
    }

    @Test
    void aDataCenterThatLosesReplicasIsSentItsKeysWhileAnotherGains() {
        List<Member> members = IntStream.rangeClosed(1, 6)
                .mapToObj(id -> new Member(id, "h", id, id, 1, "", id <= 3 ? "a" : "b"))
                .toList();
        Topology before = new Topology(1, "c", 1, members, new int[16], keyspaces("a:3")).placed();
        Topology planned = Recount.planned(before, before.next(members, before.owners(), keyspaces("a:1,b:3")));
        assertThat(Placement.differs(before, planned) || Placement.replicationDiffers(before, planned)).isFalse();
        assertThat(replicas(planned.placed()).count()).isEqualTo(3);

        Topology begun = Recount.begun(planned.placed());
        assertThat(replicas(begun).count()).isEqualTo(6);
        assertThat(replicas(begun).receivers()).hasSize(4);
        assertThat(begun.next(members, begun.owners(), keyspaces("a:3")).transition().isMoving()).isFalse();

        Topology after = begun.nextHandedOver();
        assertThat(Placement.differs(begun, after)).isFalse();
        assertThat(after.keyspaces()).isEqualTo(keyspaces("a:1,b:3"));
        assertThat(replicas(after).isJoint()).isFalse();
    }
}
