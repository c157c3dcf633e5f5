package io.ringtail.server.health;

import io.ringtail.cluster.leader.Availability;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import java.util.List;
import java.util.function.Predicate;

/** Which keyspaces a member serves at one moment. {@link Health} makes it for a probe. Immutable. */
final class ServedKeyspaces {
    private final Ring ring;
    private final List<Availability.Gap> gaps;
    private final int datacenter;
    /** Of the members of this node's data center: those that it reaches, less those that it misses. */
    private final int localMargin;

    ServedKeyspaces(ClusterNode node, Availability availability) {
        ring = node.ring();
        gaps = availability.gaps();
        datacenter = ring.datacenterOf(node.selfId());
        localMargin = ring.topology().members().stream()
                .map(Member::id)
                .filter(id -> ring.datacenterOf(id) == datacenter)
                .mapToInt(id -> Health.reaches(node, id) ? 1 : -1)
                .sum();
    }

    Keyspace keyspaceOf(byte[] prefix) {
        return ring.keyspace(prefix, 0, prefix.length);
    }

    boolean reachesMostOfDatacenter() {
        return localMargin > 0;
    }

    boolean readsSomeOf(Keyspace keyspace) {
        // A local level finds nothing missing in a data center that has no replicas.
        return ring.replicasOf(keyspace, 0)
                                .requirement(keyspace.readLevel(), datacenter)
                                .replicas()
                        > 0
                && partitionsThat(keyspace, Availability.Lack::stopsReads)
                        < ring.topology().partitions();
    }

    /** Gaps of an active-active keyspace do not count if most nodes of the data center share them. */
    boolean servesInCut(Keyspace keyspace) {
        int lacking = partitionsThat(keyspace, lack -> lack.cause() != Availability.Cause.REFUSALS);
        boolean areGapsShared = isActiveActive(keyspace) && reachesMostOfDatacenter();
        return readsSomeOf(keyspace)
                && (lacking == 0 || (areGapsShared && lacking < ring.topology().partitions()));
    }

    /** False in a minority of the data center, because the clients of a balancer are better off at the other nodes. */
    boolean servesActiveActive() {
        return localMargin >= 0
                && ring.topology().keyspaces().stream().anyMatch(each -> isActiveActive(each) && servesInCut(each));
    }

    private boolean isActiveActive(Keyspace keyspace) {
        return keyspace.sloppy()
                || (ring.datacenters().areSeveral() && keyspace.writeLevel().scope() == ConsistencyLevel.Scope.LOCAL);
    }

    private int partitionsThat(Keyspace keyspace, Predicate<Availability.Lack> lacks) {
        return gaps.stream()
                .filter(gap -> gap.prefix().equals(keyspace.prefix()) && lacks.test(gap.lack()))
                .mapToInt(Availability.Gap::partitions)
                .sum();
    }
}
