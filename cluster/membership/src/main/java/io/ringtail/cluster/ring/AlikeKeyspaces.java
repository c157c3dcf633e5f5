package io.ringtail.cluster.ring;

import io.ringtail.cluster.topology.Keyspace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Keyspaces that have the same replicas in every partition, and the same home. They share their leaders and their
 * stamps. Immutable.
 *
 * @param keyspaces in the order of the topology
 * @param replicas by partition
 */
public record AlikeKeyspaces(List<Keyspace> keyspaces, List<ReplicaSet> replicas) {

    /** All keyspaces of a ring, in the same order on every node. */
    public static List<AlikeKeyspaces> of(Ring ring) {
        Map<List<Object>, AlikeKeyspaces> groups = new LinkedHashMap<>();
        for (Keyspace keyspace : ring.topology().keyspaces()) {
            List<ReplicaSet> sets = IntStream.range(0, ring.topology().partitions())
                    .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                    .toList();
            List<Object> name = List.of(keyspace.replication(), keyspace.home(), sets);
            groups.computeIfAbsent(name, _ -> new AlikeKeyspaces(new ArrayList<>(), sets))
                    .keyspaces
                    .add(keyspace);
        }
        return List.copyOf(groups.values());
    }

    /** Those whose own write level is strict. */
    public List<Keyspace> strict() {
        return keyspaces.stream()
                .filter(each -> !each.sloppy() && replicas.stream().allMatch(set -> set.isMajority(each.writeLevel())))
                .toList();
    }
}
