package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Topology;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a cluster from before teams comes to have them. */
final class RegroupTest {
    private static final int NODES = 6;
    private static final int KEYS = 48;
    private static final List<Integer> OLD = Collections.nCopies(NODES, ProtocolVersion.TEAMS - 1);

    private final int[] counts = new int[KEYS];

    private static Topology topology(Stage stage, int node) {
        return stage.node(node).leadership().local.ringView.ring().topology();
    }

    /** Any error, and any lost or repeated write, fails. */
    private void countUp(Stage stage, int node) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(stage.ask(node, "INCR count" + key + ";RPUSH list" + key + " x"))
                    .isEqualTo("" + ++counts[key]);
            assertThat(stage.ask(node, "GET count" + key)).isEqualTo("" + counts[key]);
        }
    }

    /** Each other member is killed in one run, while the replicas of most partitions change. -1 kills none. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 1, 2, 3, 4, 5})
    void anUpgradedClusterMovesNothingUntilItIsAskedAndThenLosesNothing(int killed) {
        try (Stage stage = new Stage(Set.of(), OLD)) {
            countUp(stage, 0);
            // The older members first even out their partitions by themselves.
            stage.pass(5000);
            stage.passUntil(() -> stage.node(0).isSettled());
            Topology before = topology(stage, 0);
            IntStream.range(0, NODES).forEach(stage::upgrade);
            stage.pass(5000);
            assertThat(topology(stage, 0).hasTeams()).isFalse();
            assertThat(topology(stage, 0).owners()).isEqualTo(before.owners());

            stage.node(0).regroup();
            stage.passUntil(() -> topology(stage, 0).transition().isMoving());
            if (killed >= 0) {
                stage.crash(killed, 4000);
                stage.pass(2500);
            }
            for (int round = 0; !stage.node(0).isSettled(); round++) {
                assertThat(round).as("rounds until the data have moved").isLessThan(200);
                countUp(stage, 0);
            }

            stage.pass(5000);
            IntStream.range(0, NODES).forEach(node -> countUp(stage, node));
            assertThat(IntStream.range(0, KEYS)
                            .mapToObj(key -> stage.node(0).replicas(("count" + key).getBytes(StandardCharsets.UTF_8)))
                            .distinct())
                    .hasSize(NODES);
        }
    }

    @Test
    void aNewClusterHasTeamsUnlessAMemberIsOlder() {
        int newest = ProtocolVersion.NEWEST;
        try (Stage stage = new Stage(Set.of(), 4);
                Stage mixed = new Stage(Set.of(), List.of(ProtocolVersion.TEAMS - 1, newest, newest, newest))) {
            assertThat(topology(stage, 0).hasTeams()).isTrue();
            assertThat(topology(mixed, 1).hasTeams()).isFalse();
        }
    }
}
