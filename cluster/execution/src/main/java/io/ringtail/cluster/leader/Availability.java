package io.ringtail.cluster.leader;

import io.ringtail.cluster.election.Campaign;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Routes;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Which keys the clients of one node cannot use now, at the levels of their keyspaces. It is for those who watch: no
 * command depends on it. Immutable.
 *
 * @param unreadable how many partitions have a keyspace that cannot be read there
 * @param unwritable the same for writes
 */
public record Availability(int unreadable, int unwritable, List<Gap> gaps) {

    /** Why keys cannot be used. */
    public enum Cause {
        /** The cluster has not let this node in, or has removed it. */
        MEMBERSHIP,
        /** Too few replicas are reached. */
        REPLICAS,
        /** This node does not trust its clock. */
        CLOCK,
        /** Too few of the replicas that are reached take writes. */
        REFUSALS,
        /** No leader has been elected for longer than an election takes. */
        LEADER
    }

    /** What the keys of a partition lack. */
    public record Lack(Cause cause, boolean stopsReads, boolean stopsWrites) {}

    /** So many partitions of the keyspace with that prefix lack the same. */
    public record Gap(String prefix, Lack lack, int partitions) {}

    public boolean isWhole() {
        return gaps.isEmpty();
    }

    /**
     * Looks at every partition, from any thread.
     *
     * @param isMember whether the node serves as a member of its cluster
     * @param isUp what gossip says; it stands in for the links while members are too old for leaders
     * @param refusesWrites what other members have said of their disks
     */
    public static Availability of(Leadership node, boolean isMember, LongPredicate isUp, LongPredicate refusesWrites) {
        Look look = new Look(node, isMember, isUp, refusesWrites);
        BitSet unreadable = new BitSet();
        BitSet unwritable = new BitSet();
        List<Gap> gaps = new ArrayList<>();
        for (Keyspace keyspace : look.ring.topology().keyspaces()) {
            Map<Lack, Integer> counts = new LinkedHashMap<>();
            for (int partition = 0; partition < look.ring.topology().partitions(); partition++) {
                Lack lack = look.lack(keyspace, partition);
                if (lack != null) {
                    counts.merge(lack, 1, Integer::sum);
                    unreadable.set(partition, unreadable.get(partition) || lack.stopsReads);
                    unwritable.set(partition, unwritable.get(partition) || lack.stopsWrites);
                }
            }
            counts.forEach((lack, count) -> gaps.add(new Gap(keyspace.prefix(), lack, count)));
        }
        return new Availability(unreadable.cardinality(), unwritable.cardinality(), List.copyOf(gaps));
    }

    /** What the node knows at one moment. */
    private static final class Look {
        final Ring ring;

        private final LocalShards node;
        private final boolean isMember;
        private final boolean doubtsClock;
        private final Routes routes;
        /** Null unless leaders have been missing for long. */
        private final @Nullable Shards leaderless;
        /** These two are by the index of a member. */
        private final BitSet reached = new BitSet();

        private final BitSet writing = new BitSet();

        Look(Leadership leadership, boolean isMember, LongPredicate isUp, LongPredicate refusesWrites) {
            this.node = leadership.local;
            this.isMember = isMember;
            doubtsClock = node.clock.refusal() != null;
            routes = node.routes();
            Campaign campaign =
                    node.isActive() && !node.ringView.ring().hasOnly(node.selfId) ? leadership.campaign : null;
            leaderless = campaign != null && campaign.missesLeadersForLong() ? node.shards() : null;
            Set<Long> linked = campaign == null ? null : campaign.lastReached();
            ring = leaderless == null ? node.ringView.ring() : leaderless.ring;
            List<Member> members = ring.topology().members();
            for (int i = 0; i < members.size(); i++) {
                long id = members.get(i).id();
                boolean isSelf = id == node.selfId;
                reached.set(i, isSelf || (linked == null ? isUp.test(id) : linked.contains(id)));
                boolean refuses =
                        isSelf ? node.store.refusal() != null : refusesWrites.test(id) || node.unfit.isLasting(id);
                writing.set(i, reached.get(i) && !refuses);
            }
        }

        @Nullable
        Lack lack(Keyspace keyspace, int partition) {
            if (!isMember) {
                return new Lack(Cause.MEMBERSHIP, true, true);
            }
            ReplicaSet replicas = ring.replicasOf(keyspace, partition);
            boolean stopsReads = !isMet(keyspace, replicas, keyspace.readLevel(), reached);
            boolean stopsWrites = !isMet(keyspace, replicas, keyspace.writeLevel(), reached);
            Cause ofWrites = stopsWrites ? Cause.REPLICAS : obstacleToWrites(keyspace, replicas, partition);
            if (stopsReads) {
                return new Lack(Cause.REPLICAS, true, ofWrites != null);
            }
            return ofWrites == null ? null : new Lack(ofWrites, false, true);
        }

        private @Nullable Cause obstacleToWrites(Keyspace keyspace, ReplicaSet replicas, int partition) {
            if (doubtsClock) {
                return Cause.CLOCK;
            }
            if (!isMet(keyspace, replicas, keyspace.writeLevel(), writing)) {
                return Cause.REFUSALS;
            }
            boolean lacksLeader = leaderless != null
                    && !keyspace.sloppy()
                    && replicas.isMajority(keyspace.writeLevel())
                    && routes.of(leaderless.of(keyspace, partition)) == null;
            return lacksLeader ? Cause.LEADER : null;
        }

        /** Any node stands in for the replicas of a sloppy keyspace. A level asks for all replicas at most. */
        private boolean isMet(Keyspace keyspace, ReplicaSet replicas, ConsistencyLevel level, BitSet able) {
            if (keyspace.sloppy()) {
                return !able.isEmpty();
            }
            Requirement requirement = replicas.requirement(level, ring.datacenterOf(node.selfId));
            for (int part = 0; part < requirement.parts(); part++) {
                int count = 0;
                for (int i = 0; i < replicas.count(); i++) {
                    int member = replicas.preference()[i];
                    boolean isOfPart =
                            requirement.isAnywhere() || ring.datacenters().of(member) == requirement.datacenter(part);
                    count += isOfPart && able.get(member) ? 1 : 0;
                }
                if (count < Math.min(requirement.needed(part), requirement.replicas(part))) {
                    return false;
                }
            }
            return true;
        }
    }
}
