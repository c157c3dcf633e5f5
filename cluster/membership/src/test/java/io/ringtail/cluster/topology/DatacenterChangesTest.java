package io.ringtail.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatacenterChangesTest {
    /** Members 1 to 3 are in dc1, and the others in dc2. */
    private static Topology cluster(int nodes, String... keyspaces) {
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> new Member(id, "h" + id, 1, 2, 1, "", id <= 3 ? "dc1" : "dc2"))
                .toList();
        return new Topology(
                        1,
                        "c",
                        1,
                        members,
                        new int[16],
                        Stream.of(keyspaces)
                                .map(each -> KeyspaceSyntax.parse(each, Keyspace.DEFAULT))
                                .toList())
                .placed();
    }

    private static List<String> factors(Topology topology) {
        return topology.keyspaces().stream()
                .map(each -> each.replication().toString())
                .toList();
    }

    @Test
    void anAdditionTiesPlainFactorsAndWaitsForItsNodes() {
        Topology now = cluster(3, "\"\"", "one: replication-factor 1", "here:");
        Topology next = DatacenterChanges.added(now, "dc2", 0, Set.of("here:"));

        assertThat(factors(next)).containsExactly("dc1:3->dc1:3,dc2:3", "dc1:1->dc1:1,dc2:1", "dc1:3");
        assertThat(Placement.differs(now, next) || Placement.replicationDiffers(now, next))
                .isFalse();
        assertThat(Recount.canBegin(next)).isFalse();
        assertThat(factors(DatacenterChanges.removed(next, "dc2"))).containsExactly("dc1:3", "dc1:1", "dc1:3");
    }

    @Test
    void theOnlyDatacenterOfAKeyspaceIsNotRemoved() {
        Topology now = cluster(6, "\"\" replication-factor dc1:3,dc2:3", "far: replication-factor dc2:3,dc9:1");

        assertThatThrownBy(() -> DatacenterChanges.removed(now, "dc2")).hasMessageContaining("far:");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLossIsKeptWithItsHomesAndCannotBeUndone(boolean hasTeams) {
        Topology now = cluster(6, "\"\" replication-factor dc1:3,dc2:3 home dc2,dc1");
        Topology next = DatacenterChanges.lost(hasTeams ? now.regrouped() : now, Set.of(4L, 5L, 6L), true)
                .withShardsEpoch(1);
        MessageWriter out = new MessageWriter();
        TopologyCodec.write(out, next);

        assertThat(TopologyCodec.read(new MessageReader().wrap(out.bytes(), 0, out.size())))
                .isEqualTo(next);
        assertThat(next.keyspaces().getFirst().home()).containsExactly("dc1");
        assertThat(next.electorate().voters()).containsExactly(1L, 2L, 3L);
        assertThatThrownBy(() -> next.transition().withDeparture(4, 1).withoutDeparture(4))
                .hasMessageContaining("lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dc1,dc1", "dc1,", "dc1:3"})
    void aHomeIsOfDifferentDatacenters(String home) {
        assertThatThrownBy(() -> KeyspaceSyntax.parse("k: home " + home, Keyspace.DEFAULT))
                .hasMessageContaining("home");
    }
}
