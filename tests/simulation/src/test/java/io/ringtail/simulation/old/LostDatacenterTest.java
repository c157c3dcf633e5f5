package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.simulation.SimulatedNode;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The survivors of a data center, under load. The old runs have the rarer orders of events. */
class LostDatacenterTest {
    @ParameterizedTest
    @CsvSource({"dc1,false", "dc2,true"})
    void theSurvivorOfTwoGoesOnWithAllWrites(String home, boolean returns) {
        try (DistantCluster cluster = new DistantCluster("dc1:3,dc2:3", home)) {
            CountingClients clients = new CountingClients(cluster, List.of(0, 2, 4));
            assertThat(cluster.ask(cluster.members.node(5), "EACH_QUORUM", "SET each v"))
                    .isEqualTo("OK");
            if (returns) {
                cluster.steps.cutOff("dc2");
            } else {
                cluster.steps.kill("dc2");
            }
            cluster.members.pass(5_000);
            cluster.steps.lose("dc2");

            assertThat(clients.awaitService(List.of(0, 2))).isLessThan(2_000);
            clients.errors.clear();
            cluster.steps.letOutcastsReturn();
            awaitFactor(cluster, "dc1:3");
            clients.stopAndCheck(List.of(0, 2));
            assertThat(clients.errors).isEmpty();
            cluster.members.takeDown(1);
            assertThat(cluster.ask(0, "GET each")).isEqualTo("v");
        }
    }

    private static void awaitFactor(DistantCluster cluster, String factor) {
        cluster.members.await(
                "the name goes",
                () -> cluster.members
                        .topology()
                        .keyspaces()
                        .getFirst()
                        .replication()
                        .toString()
                        .equals(factor));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removingADeadThirdStopsNobody(boolean isNodeByNode) {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2,dc3:2", "dc1")) {
            cluster.steps.setDistance(20);
            cluster.steps.kill("dc3");
            cluster.members.pass(5_000);
            CountingClients clients = new CountingClients(cluster, List.of(0, 3));
            if (isNodeByNode) {
                for (long id : cluster.members.topology().idsIn("dc3")) {
                    cluster.members.pass(4_000);
                    cluster.members.node(0).sendAway(id);
                }
            } else {
                cluster.steps.remove("dc3");
            }
            cluster.members.await("dc3 is gone", () -> {
                assertThat(clients.awaitService(List.of(0, 3))).isLessThan(1_000);
                return cluster.members.topology().idsIn("dc3").isEmpty();
            });
            clients.stopAndCheck(List.of(0, 3));

            assertThat(clients.errors).isEmpty();
        }
    }

    @Test
    void aSurvivorThatHasForgottenWritesCatchesUpWhileItReceives() {
        try (DistantCluster cluster = new DistantCluster("dc1:3,dc2:3", "dc1")) {
            cluster.ask(0, "SET k v");
            cluster.steps.kill("dc2");
            cluster.steps.lose("dc2");
            cluster.members.takeDown(2);
            SimulatedFileSystem copy = cluster.members.machine(2).disk().copy();
            copy.moveTo(cluster.world.nowNanos());
            cluster.members.machine(2).replaceDisk(copy);
            cluster.members.await(
                    "the survivors hand over",
                    () -> cluster.members.topology().transition().isMoving());
            cluster.members.start(2);
            awaitFactor(cluster, "dc1:3");

            assertThat(cluster.ask(2, "GET k")).isEqualTo("v");
        }
    }

    @Test
    void keysWithoutASurvivingReplicaCanBeWrittenAgain() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", List.of("\"\" replication-factor 1"))) {
            cluster.steps.setDistance(1);
            IntStream.range(0, 40).forEach(i -> cluster.ask(0, "INCR k" + i));
            cluster.steps.kill("dc2");
            cluster.steps.lose("dc2");
            cluster.members.awaitCalm();

            assertThat(IntStream.range(0, 40).mapToObj(i -> cluster.ask(0, "INCR k" + i)))
                    .containsOnly("1", "2");
        }
    }

    @Test
    void sidesThatGiveEachOtherUpStayApart() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1")) {
            cluster.ask(0, "SET n 10");
            SimulatedNode other = cluster.steps.cutOff("dc2").getFirst();
            other.lose(Set.copyOf(cluster.members.topology().idsIn("dc1")));
            cluster.steps.lose("dc2");
            cluster.members.pass(500);
            cluster.steps.cutOutcasts(false);
            awaitFactor(cluster, "dc1:2");

            assertThat(cluster.ask(0, "INCR n")).isEqualTo("11");
            assertThat(cluster.ask(other, "QUORUM", "DECR n")).isEqualTo("9");
        }
    }

    @Test
    void keyspacesOfAllLayoutsGoOn() {
        List<String> keyspaces = List.of(
                "\"\" replication-factor dc1:2,dc2:2",
                "plain: replication-factor 4",
                "near: replication-factor dc1:1",
                "far: replication-factor dc2:2");
        try (DistantCluster cluster = new DistantCluster("dc1:3,dc2:3", keyspaces)) {
            cluster.steps.setDistance(1);
            List<String> keys = Stream.of("", "plain:", "near:", "far:")
                    .flatMap(prefix -> IntStream.range(0, 30).mapToObj(i -> prefix + i))
                    .toList();
            keys.forEach(key -> cluster.ask(0, "INCR " + key));
            cluster.members.awaitCalm();
            cluster.steps.kill("dc2");
            cluster.members.pass(4_000);
            cluster.steps.lose("dc2");

            for (int count = 1; count <= 2; count++) {
                for (String key : keys) {
                    assertThat(cluster.ask(0, "INCR " + key))
                            .as(key)
                            .isEqualTo(Integer.toString(key.startsWith("far:") ? count : count + 1));
                }
                awaitFactor(cluster, "dc1:2");
            }
        }
    }
}
