package io.ringtail.cluster.topology;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Protects the last replicas of keyspaces that are tied to data centers. When the last member of a data center leaves,
 * nobody inherits its partitions. Pure functions.
 */
public final class LastReplicas {
    private LastReplicas() {}

    /** @throws IllegalArgumentException if a change leaves a keyspace only with members that are leaving */
    public static void check(Topology now, Topology next) {
        for (Keyspace keyspace : next.keyspaces()) {
            if (isDeserted(next, keyspace) && !isDeserted(now, Placement.keyspace(now, keyspace.prefix()))) {
                throw new IllegalArgumentException("no node would be left for the keyspace \"" + keyspace.prefix()
                        + "\" with replication-factor " + keyspace.replication()
                        + ": give it replicas in a data center that stays, and wait until they are copied");
            }
        }
    }

    /** Members leave before a new factor is begun, so the old factor needs its members too. */
    private static boolean isDeserted(Topology topology, Keyspace keyspace) {
        return Stream.of(keyspace.replication(), keyspace.replication().wanted())
                .anyMatch(replication -> {
                    List<Member> hosts = hosts(topology, replication).toList();
                    return !hosts.isEmpty()
                            && hosts.stream()
                                    .allMatch(member -> topology.transition().isLeaving(member.id()));
                });
    }

    /** The data centers that must not be emptied yet, because a keyspace has no replica on a member that stays. */
    public static Set<String> neededDatacenters(Topology topology) {
        return topology.keyspaces().stream()
                .map(Keyspace::replication)
                .filter(replication -> hosts(topology, replication).noneMatch(member -> ownsAndStays(topology, member)))
                .flatMap(replication -> replication.shares().stream())
                .map(Replication.Share::datacenter)
                .collect(Collectors.toSet());
    }

    private static boolean ownsAndStays(Topology topology, Member member) {
        DatacenterRing ring = topology.datacenterRing(member.datacenter());
        return ring != null
                && ring.isOwner(member.id())
                && !topology.transition().isLeaving(member.id());
    }

    private static Stream<Member> hosts(Topology topology, Replication replication) {
        return topology.members().stream()
                .filter(member -> replication.shares().stream()
                        .anyMatch(share -> share.datacenter().equals(member.datacenter())));
    }
}
