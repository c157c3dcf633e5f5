package io.ringtail.simulation.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shards;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Where leaders stay, and how they get there. */
class HomesTest {
    @Test
    void aPlannedMoveFailsNoCommand() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2", "dc1")) {
            cluster.steps.setDistance(40);
            CountingClients clients = new CountingClients(cluster, List.of(0, 3));
            // The first move splits the shards, the second keeps them, and the third joins them again.
            for (List<String> move : List.of(List.of("other:", "dc2"), List.of("", "dc2", "dc1"), List.of("", "dc2"))) {
                cluster.steps.setHome(move.getFirst(), move.subList(1, move.size()));
                cluster.members.pass(5_000);
                assertThat(cluster.leaderOf(move.getFirst() + "a")).isIn(2, 3);
            }
            clients.stopAndCheck(List.of(0, 3));

            assertThat(clients.errors).isEmpty();
        }
    }

    @Test
    void leadersGoToTheNextHomeUnasked() {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:2,dc3:2", "dc1,dc3")) {
            CountingClients clients = new CountingClients(cluster, List.of(0, 2, 4));
            cluster.steps.kill("dc1");

            assertThat(clients.awaitService(List.of(2, 4))).isLessThan(5_000);
            cluster.members.pass(5_000);
            assertThat(Stream.of("a", "b", "c", "d").map(cluster::leaderOf)).isSubsetOf(4, 5);
            clients.stopAndCheck(List.of(2, 4));
        }
    }

    @Test
    void aNewShardFinishesTheEntriesOfItsFormerShard() {
        assertThat(countAfterLeaderDiesAtMerge()).isEqualTo("2");
        assertThat(countAfterLeaderDiesAtMerge(Flaw.RESHARDING_UNFENCED)).isEqualTo("1");
    }

    @Test
    void aNodeLearnsNoTermOfShardsThatItDoesNotKnowYet() {
        assertThat(hasTermAheadOfItsEpoch()).isFalse();
        assertThat(hasTermAheadOfItsEpoch(Flaw.RESHARDING_UNFENCED)).isTrue();
    }

    private static boolean hasTermAheadOfItsEpoch(Flaw... flaws) {
        try (DistantCluster cluster = new DistantCluster("dc1:2,dc2:1", "dc1", flaws)) {
            LocalShards lagging = cluster.members.node(2).leadership().local;
            long epoch = lagging.shards().ring.epoch();
            cluster.world
                    .network()
                    .lose((from, to, type) -> (from.index() == 2 || to.index() == 2)
                            && type >= MessageType.GOSSIP.code()
                            && type <= MessageType.DECIDED_REPLY.code());

            cluster.steps.setHome("other:", List.of("dc1", "dc2"));
            cluster.members.pass(1_500);

            assertThat(lagging.shards().ring.epoch()).isEqualTo(epoch);
            return lagging.sawTerm(0) >= Shards.firstTerm(epoch + 1);
        }
    }

    /** A majority has accepted the first increment, and only its leader has stored and shown it. */
    private static String countAfterLeaderDiesAtMerge(Flaw... flaws) {
        List<String> keyspaces = List.of("\"\" replication-factor dc1:4,dc2:1 home dc1", "other: home dc1,dc2");
        try (DistantCluster cluster = new DistantCluster("dc1:4,dc2:1", keyspaces, flaws)) {
            cluster.steps.setDistance(0);
            int leader = cluster.leaderOf("other:n");
            cluster.world
                    .network()
                    .lose((from, to, type) -> (to.index() == leader && type == MessageType.READ.code())
                            || type == MessageType.COMMIT.code()
                            || type == MessageType.DELEGATE.code()
                            || (from.index() == leader && type == MessageType.WRITE.code())
                            || type == MessageType.LIST.code());
            cluster.send(leader, 2, "INCR other:n", _ -> {});
            cluster.members.await(
                    "the leader stores",
                    () -> !cluster.members.node(leader).contents().isEmpty());
            cluster.steps.setHome("other:", List.of("dc1"));
            cluster.members.takeDown(leader);

            cluster.members.pass(3_000);
            cluster.world.network().lose((_, _, _) -> false);
            return cluster.ask(4, "INCR other:n");
        }
    }
}
