package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DatacenterStatusTest {
    private static final String TWO = "a a a b b b";
    private static final String THREE = "a a b b c c";

    /** @param places of the members, whose ids count from 1: a data center, and after a slash a rack */
    private static Topology topology(String places, String... keyspaces) {
        List<Member> members = new ArrayList<>();
        for (String place : places.split(" ", -1)) {
            String[] parts = (place + "/").split("/", -1);
            int id = members.size() + 1;
            members.add(new Member(id, "h", 1000 + id, id, 1, parts[1], parts[0]));
        }
        List<Keyspace> parsed = Stream.of(keyspaces)
                .map(text -> KeyspaceSyntax.parse(text, Keyspace.DEFAULT))
                .toList();
        return new Topology(1, "test", 1, members, new int[1024], parsed).placed();
    }

    private static String factor(String text) {
        return "\"\" replication-factor " + text;
    }

    private static List<Status.Loss> losses(Topology topology, Long... down) {
        return Objects.requireNonNull(Survival.of(Ring.of(topology), Set.of(down)::contains));
    }

    private static String outcomes(Topology topology, Long... down) {
        return losses(topology, down).stream().map(Status.Loss::outcome).collect(Collectors.joining(" "));
    }

    /** Member 1 leads everything. */
    private static String findings(Topology topology, Long... down) {
        return new DatacenterFindings(Ring.of(topology), Set.of(down)::contains)
                .all(_ -> List.of(1L)).stream()
                        .map(finding -> finding.text() + ". " + finding.advice())
                        .collect(Collectors.joining("\n"));
    }

    @Test
    void aClusterWithoutDatacentersAndRacksIsToldNothing() {
        Topology plain = topology("/ / /", factor("3"));
        assertThat(Survival.of(Ring.of(plain), _ -> false)).isNull();
        assertThat(findings(plain, 2L, 3L)).isEmpty();
    }

    @Test
    void theFactorDecidesWhatALossDoes() {
        assertThat(outcomes(topology(TWO, factor("a:3,b:3")))).isEqualTo("goes-on stops stops");
        assertThat(outcomes(topology(TWO, factor("a:3,b:2")))).isEqualTo("goes-on loses-writes goes-on");
        assertThat(outcomes(topology(TWO, factor("a:2")))).isEqualTo("stops loses-keys goes-on");
        assertThat(outcomes(topology(THREE, factor("a:2,b:2,c:2")))).isEqualTo("goes-on goes-on goes-on goes-on");
    }

    @Test
    void levelsCount() {
        String local = "a:3,b:3 read-consistency LOCAL_QUORUM write-consistency LOCAL_QUORUM";
        assertThat(losses(topology(TWO, factor(local))).get(1).text())
                .isEqualTo("all keyspaces would go on, but without a majority of the nodes");
        assertThat(outcomes(topology(THREE, factor("a:2,b:2,c:2 write-consistency EACH_QUORUM"))))
                .isEqualTo("stops stops stops stops");
    }

    @Test
    void nodesThatAreDownCountAsLost() {
        assertThat(outcomes(topology(TWO, factor("a:3,b:3")), 1L)).isEqualTo("goes-on stops loses-writes");
        assertThat(outcomes(topology(TWO, factor("a:3")), 1L, 2L)).isEqualTo("loses-keys loses-keys loses-writes");
    }

    @Test
    void theWorstKeyspacesAreNamedFirst() {
        Status.Loss loss = losses(topology(TWO, factor("a:3,b:3"), "near: replication-factor a:3"))
                .get(1);
        assertThat(loss.keyspaces()).containsExactly("near:");
        assertThat(loss.text()).startsWith("'near:' would lose keys; the default keyspace would go on after");
    }

    @Test
    void threeReplicasNeedThreeRacks() {
        assertThat(outcomes(topology("/x /y /z /x /y /z", factor("3")))).isEqualTo("goes-on goes-on goes-on goes-on");
        assertThat(outcomes(topology("/x /x /y", factor("3")))).isEqualTo("goes-on loses-writes goes-on");
    }

    @Test
    void racksOfOneNameInTwoDatacentersAreTwoRacks() {
        Topology large = topology("a/x a/y a/z b/x b/y b/z ".repeat(17).strip(), factor("a:3,b:3"));
        assertThat(losses(large))
                .hasSize(9)
                .filteredOn(loss -> !loss.outcome().equals("goes-on"))
                .extracting(Status.Loss::name)
                .containsExactly("data center a", "data center b");
    }

    @Test
    void theAdviceForADeadDatacenterNamesTheCommandThatWorks() {
        Topology three = topology(THREE, factor("a:2,b:2,c:2"));
        assertThat(findings(three, 5L)).isEmpty();
        assertThat(findings(three, 5L, 6L)).endsWith("'ringtail datacenter remove c'.");
        assertThat(findings(three, 4L, 5L, 6L)).endsWith("remove c'. First start the other nodes that are down.");
        assertThat(findings(three, 3L, 4L, 5L, 6L)).contains("'ringtail datacenter lose b,c'");
        assertThat(findings(DatacenterChanges.removed(three, "c"), 5L, 6L)).endsWith("are being removed.");
        assertThat(findings(topology(THREE, factor("c:2")), 5L, 6L)).contains("lose c'");
    }

    @Test
    void afterALossEverySurvivorIsNeeded() {
        Topology lost = DatacenterChanges.lost(topology(TWO, factor("a:3,b:3")), Set.of(4L, 5L, 6L), true);
        assertThat(findings(lost, 4L, 5L, 6L)).hasLineCount(1).contains("h:4, h:5, h:6", "all survivors are needed");
        assertThat(outcomes(lost)).isEqualTo("loses-writes loses-keys");
    }

    @Test
    void factorsAndHomesAreHeldAgainstTheNodes() {
        Topology sound = topology(TWO, factor("a:3,b:3 home a,b"));
        assertThat(findings(sound)).isEmpty();
        assertThat(findings(DatacenterChanges.added(sound, "c", 0, Set.of())))
                .startsWith("Data center c is being added");
        assertThat(findings(topology(TWO, factor("a:3,c:3")))).startsWith("A replication-factor names c");
        assertThat(findings(topology(TWO, factor("3")))).startsWith("A plain replication-factor");
        assertThat(findings(topology(TWO, factor("a:3,c:3 home c,a"))))
                .contains("A home names c")
                .doesNotContain("away");
        assertThat(findings(topology(TWO, factor("a:3,b:3 home b,a"))))
                .startsWith("Leaders are away from their home b");
    }
}
