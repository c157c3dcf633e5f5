package io.ringtail.cluster.topology;

import static io.ringtail.cluster.topology.TeamSeats.VACANT;

import io.ringtail.cluster.topology.TeamSeats.Team;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Works out the team of each partition after the members have changed. Equal arguments give equal answers on every
 * node. Members are indexes into the list of those that stay. Confined to one call of {@link #plan}.
 *
 * <p>Equal members without racks form a chain of teams: each member is followed by the next two. A newcomer steps into
 * the chain, and takes a few partitions from every owner. So it copies its own share, and two thirds of a share go to
 * its followers. In return a member shares data with only four others.
 *
 * <p>Unequal weights or racks split teams, and each change splits some more. To merge them takes further copies. So
 * they are merged only when that saves a quarter of them, and copies at most one more share. Where weights differ or
 * members share racks, a join takes the plan with the fewest replica sets that copies no more than a chain would.
 * A {@link SeatTakeover} offers one that copies only to the newcomers.
 */
final class TeamPlanner {
    /** What a join may copy, in shares of its newcomers. The chain needs five thirds. */
    private static final double JOIN_SHARES_MAX = 1.7;

    private static final double UNEVENNESS_MAX = 0.1;

    private final List<List<Integer>> before;
    private final List<Member> members;
    private final int[] weights;
    private final int[] racks;
    private final int[] owners;

    /** The members that own anything, with racks in turn. */
    private final int[] order;

    private final int size;
    private final RackTurns turns;

    /** By owner, the team that most of its partitions have had. */
    private final Map<Integer, List<Integer>> usual = new HashMap<>();

    private TeamPlanner(List<List<Integer>> before, List<Member> members, int sizeMax) {
        this.before = before;
        this.members = members;
        weights = members.stream().mapToInt(Member::weight).toArray();
        racks = OwnerShares.racks(members);
        int[] all = racksInTurn();
        owners = OwnerRuns.reassign(
                before.stream().mapToInt(team -> seat(team, 0)).toArray(), weights, all);
        BitSet owning = new BitSet();
        Arrays.stream(owners).forEach(owning::set);
        order = Arrays.stream(all).filter(owning::get).toArray();
        size = Math.min(sizeMax, order.length);
        turns = new RackTurns(racks, order);
        Map<List<Integer>, Integer> counts = new LinkedHashMap<>();
        before.stream().filter(team -> seat(team, 0) != VACANT).forEach(team -> counts.merge(team, 1, Integer::sum));
        counts.forEach((team, count) ->
                usual.merge(team.getFirst(), team, (known, _) -> count > counts.getOrDefault(known, 0) ? team : known));
    }

    /**
     * @param before by partition, the team so far, with {@link TeamSeats#VACANT} for members that go; may be empty
     * @param members those that stay
     * @param sizeMax of a team; it is smaller where fewer members own anything
     * @return by partition, the owner and its followers
     */
    static List<List<Integer>> plan(List<List<Integer>> before, List<Member> members, int sizeMax) {
        return new TeamPlanner(before, members, sizeMax).best();
    }

    private List<List<Integer>> best() {
        List<List<Integer>> merged = evened(plan(Start.ONE_TEAM_EACH));
        List<List<Integer>> kept = evened(plan(Start.TEAMS_AS_THEY_ARE));
        int[] newcomers = newcomers();
        if (newcomers.length == 0 || suitsChain()) {
            return isWorthMerging(merged, kept) ? merged : kept;
        }
        List<List<Integer>> frugal = evened(withSeatsFor(newcomers, before));
        if (turns.rackCount() == size && !isUneven(frugal) && excess(frugal, newcomers) == 0) {
            // Another plan may have fewer teams now, but with this one the next newcomers complete a team.
            return frugal;
        }
        return Collections.min(
                List.of(merged, frugal, kept),
                Comparator.comparing(this::isUneven)
                        .thenComparingDouble(plan -> excess(plan, newcomers))
                        .thenComparingLong(TeamPlanner::replicaSetsOfOwners));
    }

    /** Seats are filled one by one, so the last may not suffice for the racks that a team still lacks. */
    private List<List<Integer>> evened(List<List<Integer>> plan) {
        if (!isUneven(plan)) {
            return plan;
        }
        double[] fair = fair(size);
        int[] loads = loads(plan);
        List<List<Integer>> mended = withSeatsFor(
                Arrays.stream(order)
                        .filter(member -> loads[member] < fair[member])
                        .toArray(),
                plan);
        return isUneven(mended) ? plan : mended;
    }

    private boolean isUneven(List<List<Integer>> plan) {
        double[] fair = fair(size);
        int[] loads = loads(plan);
        return Arrays.stream(order)
                .anyMatch(member ->
                        Math.abs(loads[member] - fair[member]) > Math.max(size, UNEVENNESS_MAX * fair[member]));
    }

    private int[] loads(List<List<Integer>> teams) {
        int[] loads = new int[weights.length];
        teams.forEach(team -> team.forEach(member -> loads[member]++));
        return loads;
    }

    private boolean suitsChain() {
        return turns.rackCount() == order.length
                && Arrays.stream(weights).distinct().count() == 1;
    }

    private boolean isWorthMerging(List<List<Integer>> merged, List<List<Integer>> kept) {
        long share = (long) before.size() * size / order.length;
        long further = copies(merged) - copies(kept);
        boolean isTidier = count(merged) == order.length || 4 * count(merged) <= 3 * count(kept);
        return isTidier ? further <= share : further < 0;
    }

    /** The owners that hold nothing yet. None if seats fall vacant, so that the change is more than a join. */
    private int[] newcomers() {
        Set<Integer> owning = Arrays.stream(order).boxed().collect(Collectors.toSet());
        if (!before.stream().allMatch(team -> team.size() == size && owning.containsAll(team))) {
            return new int[0];
        }
        int[] loads = loads(before);
        return Arrays.stream(order).filter(member -> loads[member] == 0).toArray();
    }

    /** Gives the takers seats, reorders the teams, and plans whatever is still uneven. */
    private List<List<Integer>> withSeatsFor(int[] takers, List<List<Integer>> start) {
        List<List<Integer>> teams = new ArrayList<>(start);
        Arrays.stream(takers).forEach(new SeatTakeover(teams, turns, fair(size))::admit);
        int[] owned = new int[weights.length];
        Arrays.stream(owners).forEach(owner -> owned[owner]++);
        for (int seat = 0; seat < size - 1; seat++) {
            int[] shares = seat == 0
                    ? owned
                    : Arrays.stream(fair(seat + 1))
                            .mapToInt(share -> (int) Math.round(share))
                            .toArray();
            new SeatExchange(teams, seat, turns, shares).evenOut();
        }
        return new TeamPlanner(teams, members, size).plan(Start.TEAMS_AS_THEY_ARE);
    }

    /** How many more partitions a plan copies than a join may. */
    private double excess(List<List<Integer>> plan, int[] newcomers) {
        double[] fair = fair(size);
        int[] loads = loads(plan);
        double shares = Arrays.stream(newcomers)
                .mapToDouble(member -> Math.min(fair[member], loads[member]))
                .sum();
        return Math.max(0, copies(plan) - JOIN_SHARES_MAX * shares);
    }

    private static long replicaSetsOfOwners(List<List<Integer>> teams) {
        return teams.stream()
                .distinct()
                .map(team -> Map.entry(team.getFirst(), Set.copyOf(team)))
                .distinct()
                .count();
    }

    private double[] fair(int replicas) {
        return ReplicaLoads.fair(owners, racks, weights, replicas);
    }

    private enum Start {
        ONE_TEAM_EACH,
        TEAMS_AS_THEY_ARE
    }

    private static long count(List<List<Integer>> teams) {
        return teams.stream().distinct().count();
    }

    private long copies(List<List<Integer>> teams) {
        return IntStream.range(0, owners.length)
                .mapToLong(partition -> size - inCommon(teams.get(partition), partition))
                .sum();
    }

    private long inCommon(List<Integer> team, int partition) {
        return team.stream().filter(before.get(partition)::contains).count();
    }

    private static int seat(List<Integer> team, int seat) {
        return seat < team.size() ? team.get(seat) : VACANT;
    }

    /** Spreads the members of each rack evenly over the order. */
    private int[] racksInTurn() {
        Map<Integer, List<Integer>> byRack = new HashMap<>();
        IntStream.range(0, racks.length)
                .forEach(member -> byRack.computeIfAbsent(racks[member], _ -> new ArrayList<>())
                        .add(member));
        double[] position = new double[racks.length];
        int[] firstOfRack = new int[racks.length];
        for (List<Integer> rack : byRack.values()) {
            for (int i = 0; i < rack.size(); i++) {
                position[rack.get(i)] = (i + 0.5) / rack.size();
                firstOfRack[rack.get(i)] = rack.getFirst();
            }
        }
        return IntStream.range(0, racks.length)
                .boxed()
                .sorted(Comparator.<Integer>comparingDouble(member -> position[member])
                        .thenComparingInt(member -> firstOfRack[member]))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private List<List<Integer>> plan(Start start) {
        List<Team> teams = beginTeams(start);
        for (int seat = 1; seat < size; seat++) {
            for (Team team : teams) {
                team.members[seat] = seat(team.before, seat);
            }
            if (start == Start.ONE_TEAM_EACH && seat > 1) {
                followChain(teams, seat);
            }
            new TeamSeats(teams, seat, order, turns, fair(seat + 1)).fill();
        }
        return dealPartitions(teams);
    }

    /** A partition that changes its owner gets the usual team of the new one. */
    private List<Team> beginTeams(Start start) {
        Map<List<Integer>, Team> teams = new LinkedHashMap<>();
        for (int partition = 0; partition < owners.length; partition++) {
            int owner = owners[partition];
            boolean stays = start == Start.TEAMS_AS_THEY_ARE && seat(before.get(partition), 0) == owner;
            List<Integer> old = stays ? before.get(partition) : usual.getOrDefault(owner, List.of(owner));
            teams.computeIfAbsent(old, _ -> {
                        int[] seats = new int[size];
                        seats[0] = owner;
                        return new Team(seats, old, 0);
                    })
                    .partitions++;
        }
        return new ArrayList<>(teams.values());
    }

    /** A seat that was vacant, or has followed the chain, goes to the first follower of the member before it. */
    private void followChain(List<Team> teams, int seat) {
        Map<Integer, Team> largest = teams.stream()
                .collect(Collectors.toMap(
                        team -> team.members[0],
                        team -> team,
                        (one, other) -> other.partitions > one.partitions ? other : one));
        for (Team team : teams) {
            int kept = seat(team.before, seat);
            List<Integer> ofPrevious = usual.getOrDefault(seat(team.before, seat - 1), List.of());
            boolean followsChain = kept == VACANT || ofPrevious.isEmpty() || kept == seat(ofPrevious, 1);
            if (followsChain && largest.get(team.members[seat - 1]) instanceof Team next) {
                team.members[seat] = next.members[1];
            }
        }
    }

    /** Gives each partition a team of its owner. Those with the most members in common are matched first. */
    private List<List<Integer>> dealPartitions(List<Team> teams) {
        Map<Integer, Map<List<Integer>, Integer>> wanted = new HashMap<>();
        for (Team team : teams) {
            wanted.computeIfAbsent(team.members[0], _ -> new LinkedHashMap<>())
                    .merge(Arrays.stream(team.members).boxed().toList(), team.partitions, Integer::sum);
        }
        List<List<Integer>> dealt = new ArrayList<>(Collections.nCopies(owners.length, List.of()));
        for (int fit = size + 1; fit >= 0; fit--) {
            for (int partition = 0; partition < owners.length; partition++) {
                for (Map.Entry<List<Integer>, Integer> team :
                        wanted.getOrDefault(owners[partition], Map.of()).entrySet()) {
                    if (dealt.get(partition).isEmpty() && team.getValue() > 0 && fit(team.getKey(), partition) >= fit) {
                        team.setValue(team.getValue() - 1);
                        dealt.set(partition, team.getKey());
                    }
                }
            }
        }
        return dealt;
    }

    private long fit(List<Integer> team, int partition) {
        return team.equals(before.get(partition)) ? size + 1 : inCommon(team, partition);
    }
}
