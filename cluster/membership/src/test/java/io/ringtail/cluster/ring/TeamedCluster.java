package io.ringtail.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.PartitionAssignment;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** A topology whose members change as in a cluster with data, step by step. It counts the copies that this takes. */
final class TeamedCluster {
    Topology topology;

    /** Partitions that a member was sent during the last change, by the first keyspace. */
    int copies;

    TeamedCluster(Topology topology) {
        this.topology = topology;
    }

    static TeamedCluster of(Member founder, int partitions, List<Keyspace> keyspaces) {
        return new TeamedCluster(
                Topology.alone(1, "c", founder, partitions, keyspaces).regrouped());
    }

    void admit(List<Member> newcomers) {
        List<Member> members = new ArrayList<>(topology.members());
        members.addAll(newcomers);
        setMembers(members);
    }

    void setMembers(List<Member> members) {
        List<Member> sorted =
                members.stream().sorted(Comparator.comparingLong(Member::id)).toList();
        take(topology.next(sorted, PartitionAssignment.carryOver(topology, sorted), topology.keyspaces()));
    }

    /** Every epoch has to survive its encoding, and to hide no data. */
    void take(Topology next) {
        MessageWriter out = new MessageWriter();
        TopologyCodec.write(out.begin(MessageType.DECIDED), next);
        Topology read = TopologyCodec.read(new MessageReader().wrap(out.bytes(), 1, out.size() - 1));
        assertThat(read).isEqualTo(next);
        assertThat(Placement.differs(topology, next)).isFalse();
        topology = read;
    }

    void join(Member newcomer) {
        admit(List.of(newcomer));
        settle();
    }

    /** @param successor 0 for none */
    void remove(long memberId, long successor) {
        take(topology.next(topology.transition().withDeparture(memberId, successor)));
        settle();
    }

    /** Hands over until nothing is left, and lets those go that are to leave. */
    void settle() {
        copies = 0;
        for (int steps = 0; step(_ -> true); steps++) {
            assertThat(steps).as("steps").isLessThan(200);
        }
        List<Member> staying = topology.members().stream()
                .filter(member -> !topology.transition().isLeaving(member.id()))
                .toList();
        assertThat(topology.members().stream().filter(member -> Placement.ownsAny(topology, member.id())))
                .isSubsetOf(staying);
        setMembers(staying);
        assertThat(TransitionGoal.of(topology).moves()).isEmpty();
    }

    /** Returns whether anything has moved. */
    boolean step(LongPredicate isUp) {
        TransitionGoal goal = TransitionGoal.of(topology);
        List<Transition.Move> moves = goal.resizesTeams() ? goal.allMoves(isUp) : goal.moves(isUp);
        if (moves.isEmpty()) {
            return false;
        }
        take(goal.begun(moves));
        // While a member is down, a team may be short. Then the next owners stand in, even those that leave.
        boolean isWhole = moves.equals(goal.resizesTeams() ? goal.allMoves(_ -> true) : goal.moves());
        for (ReplicaSet set : AlikeKeyspaces.of(Ring.of(topology)).getFirst().replicas()) {
            copies += set.count() - set.countBefore();
            for (int i = set.countBefore(); i < set.count() && isWhole; i++) {
                long receiver = topology.members().get(set.preference()[i]).id();
                assertThat(topology.transition().isLeaving(receiver)).isFalse();
            }
        }
        take(topology.nextHandedOver());
        return true;
    }

    /** By partition. */
    List<List<Member>> replicas(Keyspace keyspace) {
        Ring ring = Ring.of(topology);
        return IntStream.range(0, topology.partitions())
                .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                .map(set -> Arrays.stream(set.preference(), 0, set.count())
                        .mapToObj(topology.members()::get)
                        .toList())
                .toList();
    }

    List<List<Member>> replicas() {
        return replicas(topology.keyspaces().getFirst());
    }

    /** By the id of the member, the partitions that it holds. */
    Map<Long, Integer> loads(Keyspace keyspace) {
        Map<Long, Integer> loads = new TreeMap<>();
        replicas(keyspace).forEach(team -> team.forEach(member -> loads.merge(member.id(), 1, Integer::sum)));
        return loads;
    }

    long teamCount() {
        return replicas().stream().distinct().count();
    }

    /** Of neighbouring partitions with one owner. */
    long runCount() {
        return 1
                + IntStream.range(1, topology.partitions())
                        .filter(each -> topology.owner(each) != topology.owner(each - 1))
                        .count();
    }
}
