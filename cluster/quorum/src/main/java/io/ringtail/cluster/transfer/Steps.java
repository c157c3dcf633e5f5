package io.ringtail.cluster.transfer;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.LastReplicas;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Which moves the {@link Rebalancer} begins together, and when it takes them back because of a death. Pure. */
final class Steps {
    private Steps() {}

    /**
     * A member that is replaced, or removed while it is down, gives up all its partitions in one step. Between two
     * steps it and its heir could be two of the three replicas of a key, and one more lost disk would lose that key.
     * Teams that change their size do so in one step, too.
     */
    static List<Transition.Move> next(TransitionGoal to, LongPredicate isDown, Predicate<Topology> isUnderstood) {
        Topology topology = to.topology();
        Set<String> needed = LastReplicas.neededDatacenters(topology);
        // A member that is down receives nothing, and everybody would wait for it.
        List<Transition.Move> all = to.allMoves(memberId -> !isDown.test(memberId)).stream()
                .filter(move -> move.newOwner() != 0 || !needed.contains(move.ring()))
                .toList();
        boolean isAtOnce = all.size() <= Transition.MAX_MOVES_OF_REPLACEMENT
                && (to.resizesTeams()
                        || topology.transition().departures().stream()
                                .anyMatch(each -> each.successor() != 0 || isDown.test(each.memberId())))
                && isUnderstood.test(to.begun(all));
        return isAtOnce ? all : all.subList(0, Math.min(all.size(), Transition.MAX_MOVES));
    }

    /** Keys whose replicas are all lost are out of service until their move has ended, so no other move delays it. */
    static List<Transition.Move> urgentFirst(Ring ring, List<Transition.Move> moves) {
        List<Transition.Move> urgent = moves.stream()
                .filter(move -> move.newOwner() != 0
                        && ring.topology().keyspaces().stream()
                                .anyMatch(each ->
                                        ring.replicasOf(each, move.partition()).count() == 0))
                .toList();
        return urgent.isEmpty() || ring.topology().transition().lostIds().isEmpty() ? moves : urgent;
    }

    /** Whether a new owner or follower is down, and keys lack a quorum that their old replicas alone would have. */
    static boolean aDeadOwnerCostsAQuorum(Ring ring, LongPredicate isDown) {
        Topology topology = ring.topology();
        if (topology.transition().moves().stream().noneMatch(move -> move.anyMember(isDown))) {
            return false;
        }
        for (Keyspace keyspace : topology.keyspaces()) {
            for (int partition = 0; partition < topology.partitions(); partition++) {
                ReplicaSet replicas = ring.replicasOf(keyspace, partition);
                if (2 * countUp(topology, replicas, replicas.countBefore(), isDown) > replicas.countBefore()
                        && countUp(topology, replicas, replicas.count(), isDown)
                                < replicas.required(ConsistencyLevel.QUORUM)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static long countUp(Topology topology, ReplicaSet replicas, int first, LongPredicate isDown) {
        return Arrays.stream(replicas.preference(), 0, first)
                .filter(member -> !isDown.test(topology.members().get(member).id()))
                .count();
    }
}
