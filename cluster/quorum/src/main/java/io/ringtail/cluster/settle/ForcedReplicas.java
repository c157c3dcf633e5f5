package io.ringtail.cluster.settle;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import java.util.stream.Stream;

/** Finds changes of keyspaces that make a member a replica of keys without handing it those keys. Pure. */
final class ForcedReplicas {
    private ForcedReplicas() {}

    static boolean existBetween(Ring before, Ring now) {
        Topology old = before.topology();
        Topology topology = now.topology();
        if (old.clusterId() != topology.clusterId()
                || old.partitions() != topology.partitions()
                || old.keyspaces().equals(topology.keyspaces())) {
            return false;
        }
        return Stream.concat(old.keyspaces().stream(), topology.keyspaces().stream())
                .map(Keyspace::prefix)
                .distinct()
                .anyMatch(prefix ->
                        exist(before, Placement.keyspace(old, prefix), now, Placement.keyspace(topology, prefix)));
    }

    private static boolean exist(Ring before, Keyspace was, Ring now, Keyspace is) {
        for (int partition = 0;
                !was.replication().equals(is.replication())
                        && partition < now.topology().partitions();
                partition++) {
            ReplicaSet replicas = now.replicasOf(is, partition);
            for (int i = 0; i < replicas.countBefore(); i++) {
                long memberId =
                        now.topology().members().get(replicas.preference()[i]).id();
                if (!before.replicasOf(was, partition)
                        .contains(before.topology().indexOf(memberId))) {
                    return true;
                }
            }
        }
        return false;
    }
}
