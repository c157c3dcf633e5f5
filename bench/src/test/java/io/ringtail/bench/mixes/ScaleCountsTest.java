package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.scale.Counts;
import io.ringtail.simulation.scale.GrownCluster;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What an operation costs on three simulated nodes, and on nine that have joined one by one. These are counts. */
final class ScaleCountsTest {
    private static final int CLIENTS_EACH = 17;
    private static final Map<Integer, Double> SOCKET_WRITES_MAX = Map.of(1, 0.7, 16, 0.1);
    private static final double FURTHER_WRITES_OF_PLAIN_MAX = 2.5;

    private final Map<List<Object>, Double> loggedByThree = new HashMap<>();

    @Test
    void costsStayFlatForClientsInClusterMode() throws IOException {
        try (GrownCluster cluster = new GrownCluster()) {
            for (int size : List.of(3, 9)) {
                cluster.growTo(size);

                assertClientsAreSentToLeadersWithOneTeam(cluster);
                for (String mix : List.of("sessions", "cache")) {
                    SimulatedScale filled = new SimulatedScale(cluster, mix);
                    assertCounts(filled, mix, size, 1);
                    assertCounts(filled, mix, size, 16);
                }
            }
            // A mix of one key cannot be spread over clients in cluster mode, so another mix gives their cost.
            Counts direct = new SimulatedScale(cluster, "sessions").count(ClientMode.CLUSTER, CLIENTS_EACH, 1);
            for (String mix : List.of("timelines", "leaderboard", "tasks", "profiles")) {
                Counts plain = new SimulatedScale(cluster, mix).count(ClientMode.PLAIN, CLIENTS_EACH, 1);
                System.out.println(mix + ": " + plain);
                assertThat(plain.socketWrites() - direct.socketWrites())
                        .as(mix)
                        .isLessThanOrEqualTo(FURTHER_WRITES_OF_PLAIN_MAX);
                assertThat(plain.fetches()).as(mix).isZero();
            }
        }
    }

    @Test
    void aHotKeyOfClientsInClusterModeMovesNoLeader() throws IOException {
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(3);
            Map<Integer, BitSet> slots = SimulatedScale.slotsOf(cluster);
            int slot = (int) ((Reply.Int) cluster.ask(0, "CLUSTER", "KEYSLOT", "hot")).value();
            for (long end = cluster.nowMillis() + 4000; cluster.nowMillis() < end; ) {
                Counts ignored = cluster.load(
                        CLIENTS_EACH,
                        1000,
                        1,
                        node -> List.of(
                                slots.getOrDefault(node, new BitSet()).get(slot)
                                        ? List.of("INCR", "hot")
                                        : List.of("PING")));
            }
            assertClientsAreSentToLeadersWithOneTeam(cluster);
        }
    }

    private static void assertClientsAreSentToLeadersWithOneTeam(GrownCluster cluster) throws IOException {
        AnnouncedLeaders leaders = AnnouncedLeaders.of(cluster);
        assertThat(leaders.ledSlots()).isEqualTo(HashSlot.COUNT);
        assertThat(leaders.ranges()).isLessThanOrEqualTo(3 * cluster.size());
        assertThat(leaders.replicaSetsMax()).isEqualTo(1);
    }

    private void assertCounts(SimulatedScale filled, String mix, int size, int pipeline) throws IOException {
        Counts direct = filled.count(ClientMode.CLUSTER, CLIENTS_EACH, pipeline);
        Counts plain = filled.count(ClientMode.PLAIN, CLIENTS_EACH, pipeline);
        String row = mix + " by " + pipeline + " on " + size + " nodes";
        System.out.println(row + ": " + direct + ", plain " + plain);

        assertThat(direct.socketWrites()).as(row).isLessThanOrEqualTo(SOCKET_WRITES_MAX.getOrDefault(pipeline, 0.0));
        assertThat(plain.socketWrites() - direct.socketWrites())
                .as(row)
                .isLessThanOrEqualTo(FURTHER_WRITES_OF_PLAIN_MAX);
        double ofThree = loggedByThree.computeIfAbsent(List.of(mix, pipeline), _ -> direct.loggedBytes());
        assertThat(direct.loggedBytes()).as(row).isLessThanOrEqualTo(1.2 * ofThree);
        assertThat(plain.fetches()).as(row).isZero();
        assertThat(List.of(direct.busiestNode(), plain.busiestNode())).as(row).allMatch(busiest -> busiest <= 1.15);
    }
}
