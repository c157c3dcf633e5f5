package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.simulation.Mending;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A keyspace keeps its own replicas, and needs no others. */
class KeyspaceReplicasTest {
    private static Keyspace keyspace(String prefix, String factor) {
        return new Keyspace(prefix, 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false)
                .withReplication(Replication.parse(factor));
    }

    private static FormedCluster form(int nodes, Keyspace... keyspaces) {
        return new FormedCluster(1, nodes, 24, Mending.HINTS_AND_REPAIR, Set.of(), List.of(keyspaces)).hurrying();
    }

    private static UnaryOperator<Topology> leaving(ClusterNode node) {
        return now -> now.next(now.transition().withDeparture(node.selfId(), 0));
    }

    private static UnaryOperator<Topology> setting(Keyspace... keyspaces) {
        return now -> now.next(now.members(), now.owners(), List.of(keyspaces));
    }

    @Test
    void aLargeSetNeedsNoReplicaOfAnotherKeyspace() {
        try (FormedCluster cluster = form(3, Keyspace.DEFAULT, keyspace("unused:", "1"))) {
            assertThat(cluster.askAll(0, "SADD %s a b c d e f g h")).containsOnly("8");
            cluster.crash(2);
            cluster.runFor(5);

            assertThat(cluster.askAll(0, "SPOP %s")).containsOnly("OK");
            assertThat(cluster.askAll(0, "SMEMBERS %s")).containsOnly("OK");
        }
    }

    @Test
    void theLastReplicasLeaveOnlyAfterTheirKeysAreCopied() {
        Keyspace both = keyspace("", "a:1,b:1");
        try (FormedCluster cluster = form(2, both, keyspace("k", "b:1"))) {
            cluster.writeAll(ConsistencyLevel.QUORUM);
            assertThat(cluster.change(leaving(cluster.node(1)))).isInstanceOf(ChangeOutcome.Refused.class);
            cluster.change(setting(both, keyspace("k", "a:1")));
            assertThat(cluster.change(leaving(cluster.node(1)))).isInstanceOf(ChangeOutcome.Refused.class);
            cluster.runFor(10);
            assertThat(cluster.change(leaving(cluster.node(1)))).isInstanceOf(ChangeOutcome.Decided.class);
            assertThat(cluster.change(setting(both, keyspace("k", "b:1")))).isInstanceOf(ChangeOutcome.Refused.class);
            cluster.runFor(10);

            assertThat(cluster.node(0).isAlone()).isTrue();
            assertThat(cluster.readAll(0, ConsistencyLevel.QUORUM)).containsOnly("a value");
        }
    }

    @Test
    void aDepartureThatAnOlderNodeHasLetThroughWaits() {
        try (FormedCluster cluster = form(2, keyspace("", "a:1,b:1"), keyspace("k", "b:1"))) {
            cluster.writeAll(ConsistencyLevel.QUORUM);
            cluster.change(leaving(cluster.node(1)), true);
            cluster.runFor(15);

            assertThat(cluster.readAll(0, ConsistencyLevel.QUORUM)).containsOnly("a value");
        }
    }

    @Test
    void keysAreCopiedToTheRingOfTheirDatacenterEvenIfTheirFactorStays() {
        Keyspace tied = keyspace("", "a:1");
        try (FormedCluster cluster = form(4, tied, keyspace("k", "1"))) {
            cluster.writeAll(ConsistencyLevel.QUORUM);
            cluster.change(leaving(cluster.node(1)));
            cluster.change(leaving(cluster.node(3)));
            cluster.runFor(15);
            cluster.change(setting(tied));
            cluster.runFor(10);

            assertThat(cluster.readAll(0, ConsistencyLevel.QUORUM)).containsOnly("a value");
        }
    }
}
