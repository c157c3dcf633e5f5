package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Where everything of one epoch is to be in the end, on the ring of all members and on those of data centers, and the
 * moves that lead there. Immutable.
 *
 * <p>A topology keeps its own: only the first who asks works it out.
 */
public final class TransitionGoal {
    private final Topology topology;
    private final int[] owners;
    private final List<DatacenterRing> rings;
    /** By the name of the ring; empty in a topology without teams. */
    private final Map<String, TeamGoal> teamGoals = new TreeMap<>();

    TransitionGoal(Topology topology) {
        this.topology = topology;
        Map<Long, Long> successors = topology.transition().departures().stream()
                .collect(Collectors.toMap(Transition.Departure::memberId, Transition.Departure::successor));
        topology.teams().byRing().forEach((ring, teams) -> teamGoals.put(ring, TeamGoal.of(
                ring, teams, topology.ownersOn(ring), topology.members(), successors, RingTeams.factors(topology.keyspaces(), ring))));
        if (topology.hasTeams()) {
            this.owners = plannedOwners(Teams.RING_OF_ALL);
            this.rings = topology.datacenterRings().stream()
                    .map(ring -> ring.owned(topology, plannedOwners(ring.datacenter())))
                    .toList();
        } else {
            this.owners = Transition.goal(topology);
            this.rings = Transition.datacenterGoals(topology);
        }
    }

    private TeamGoal teamGoal(String ring) {
        return Objects.requireNonNull(teamGoals.get(ring));
    }

    private int[] plannedOwners(String ring) {
        return IntStream.range(0, topology.partitions()).mapToLong(teamGoal(ring)::owner).mapToInt(topology::indexOf).toArray();
    }

    /** Takes seconds the first time in the largest clusters: not for a loop, unless another thread has asked before. */
    public static TransitionGoal of(Topology topology) {
        return topology.goal();
    }

    /** The owners on the ring of all members, as indexes into the topology's members. */
    int[] owners() {
        return owners;
    }

    List<DatacenterRing> datacenterRings() {
        return rings;
    }

    RingTeams teams() {
        return topology.teams().map((ring, _) -> teamGoal(ring).reached());
    }

    public Topology topology() {
        return topology;
    }

    /** The next epoch, in which some of the moves are under way. It keeps the plan that they are part of. */
    public Topology begun(List<Transition.Move> moves) {
        RingTeams planned = topology.teams().map((ring, teams) -> teams.withPlan(teamGoal(ring).plan()));
        return topology.withTeams(planned).next(topology.transition().withMoves(moves));
    }

    /** Whether some team has the wrong size. Then all partitions should move in one step. */
    public boolean resizesTeams() {
        return teamGoals.values().stream().anyMatch(TeamGoal::resizes);
    }

    /** Whether some move that can begin now needs a member: as the new owner, or as a new follower. */
    public boolean needs(long memberId, LongPredicate isDown) {
        return allMoves(id -> id != memberId && !isDown.test(id)).size() < allMoves(isDown.negate()).size();
    }

    /** The first moves towards it, at most {@value Transition#MAX_MOVES}. */
    public List<Transition.Move> moves() {
        return moves(memberId -> true);
    }

    /** The first moves towards it that {@code receives} lets through, at most {@value Transition#MAX_MOVES}. */
    public List<Transition.Move> moves(LongPredicate receives) {
        List<Transition.Move> all = allMoves(receives);
        return all.subList(0, Math.min(all.size(), Transition.MAX_MOVES));
    }

    /** The same without a limit. */
    public List<Transition.Move> allMoves(LongPredicate receives) {
        if (topology.hasTeams()) {
            return teamGoals.values().stream()
                    .flatMap(goal -> goal.misplaced(receives).stream()
                            .map(each -> new Transition.Move(each, goal.owner(each), goal.ring(), goal.nextFollowers(each))))
                    .toList();
        }
        List<Transition.Move> moves = new ArrayList<>();
        for (int partition = 0; partition < owners.length; partition++) {
            long newOwner = topology.members().get(owners[partition]).id();
            if (owners[partition] != topology.owner(partition) && receives.test(newOwner)) {
                moves.add(new Transition.Move(partition, newOwner));
            }
        }
        for (DatacenterRing ring : rings) {
            addMovesTowards(ring, receives, moves);
        }
        return moves;
    }

    /**
     * In even steps around the ring, again and again: so a data center that begins with nothing has its replicas spread
     * from the first on.
     */
    private void addMovesTowards(DatacenterRing ring, LongPredicate receives, List<Transition.Move> moves) {
        DatacenterRing now = Objects.requireNonNull(topology.datacenterRing(ring.datacenter()));
        int bits = Integer.numberOfTrailingZeros(topology.partitions());
        for (int i = 0; i < topology.partitions(); i++) {
            int partition = bits == 0 ? 0 : Integer.reverse(i) >>> (Integer.SIZE - bits);
            long newOwner = ring.owner(partition);
            if (newOwner != now.owner(partition) && (newOwner == 0 || receives.test(newOwner))) {
                moves.add(new Transition.Move(partition, newOwner, ring.datacenter()));
            }
        }
    }
}
