package io.ringtail.cluster.membership;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What a node is told about its cluster when it starts. Immutable.
 *
 * @param clusterName has to be the same on all nodes
 * @param self this node as others are to know it; the id is its store's
 * @param partitions of a cluster that this node creates
 * @param keyspaces of a cluster that this node creates, the one of all other keys first
 * @param seeds members to join by; none for a cluster of its own. A node that is a member already needs them only when
 * others have moved meanwhile
 * @param bootstrapExpect how many empty nodes begin a cluster together; 0 if this node takes no part in that
 * @param flaws planted; empty but in tests
 */
public record MembershipSettings(
        String clusterName,
        Member self,
        int partitions,
        List<Keyspace> keyspaces,
        List<Seed> seeds,
        int bootstrapExpect,
        Set<Flaw> flaws) {
    public MembershipSettings {
        keyspaces = List.copyOf(keyspaces);
        // A list of seeds is often the same on all nodes: nobody joins by itself.
        seeds = seeds.stream()
                .filter(seed -> seed.port() != self.nodePort() || !seed.host().equals(self.host()))
                .toList();
        flaws = Set.copyOf(flaws);
    }

    /** Without {@code bootstrap-expect}. */
    public MembershipSettings(
            String clusterName, Member self, int partitions, List<Keyspace> keyspaces, List<Seed> seeds,
            Set<Flaw> flaws) {
        this(clusterName, self, partitions, keyspaces, seeds, 0, flaws);
    }

    /** The topology with which these members begin a cluster. */
    Topology firstTopology(List<Member> members, RandomGenerator random) {
        long clusterId;
        do {
            clusterId = random.nextLong();
        } while (clusterId == 0);
        List<Member> sorted = members.stream().sorted(Comparator.comparingLong(Member::id)).toList();
        return new Topology(clusterId, clusterName, 1, sorted, new int[partitions], keyspaces).placed();
    }

    /** The same, to join by somebody else. */
    MembershipSettings joiningBy(Seed seed) {
        return new MembershipSettings(clusterName, self, partitions, keyspaces, List.of(seed), flaws);
    }
}
