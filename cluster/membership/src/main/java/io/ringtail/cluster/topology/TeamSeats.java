package io.ringtail.cluster.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Fills one seat of all teams: that of the first follower, or of the second, and so on. Afterwards every member holds
 * its fair share of that many replicas. So keyspaces with any smaller factor are even too.
 *
 * <p>It is a transportation problem, solved by shortest augmenting paths: a member takes a seat, and passes one of its
 * own on, until a member that lacks partitions takes the last. Each step of a path copies data, so short paths copy
 * little. A team is split in two only where whole seats leave a member too far from its share, as with unequal weights
 * or racks. Confined to one plan.
 */
final class TeamSeats {
    static final int VACANT = -1;

    /** A member may be off its share by this part of it before teams are split. */
    private static final double TOLERANCE = 0.08;

    /** Passes over all members. Each pass that changes anything makes the loads more even. */
    private static final int PASSES_MAX = 32;

    /** The partitions of one owner that are to have the same followers. */
    static final class Team {
        /** The owner first; {@link #VACANT} where a seat has not been filled. */
        final int[] members;

        /** The team that these partitions have had, or most of them. Its members need no copy. */
        final List<Integer> before;

        int partitions;

        Team(int[] members, List<Integer> before, int partitions) {
            this.members = members;
            this.before = before;
            this.partitions = partitions;
        }
    }

    /** A member takes the seat of a team. */
    private record Handover(Team team, int taker) {}

    private final List<Team> teams;
    private final int seat;
    private final int[] order;
    private final int[] placeInOrder;
    private final RackTurns turns;

    /** Of each member, how many partitions it lacks; negative when it has too many. */
    private final double[] lack;

    private final double[] tolerance;

    /**
     * @param teams whose earlier seats are filled, and whose {@code seat} has a suggestion; grows by splits
     * @param order the members that own anything
     * @param fair of each member, its share of {@code seat + 1} replicas
     */
    TeamSeats(List<Team> teams, int seat, int[] order, RackTurns turns, double[] fair) {
        this.teams = teams;
        this.seat = seat;
        this.order = order;
        this.turns = turns;
        placeInOrder = new int[fair.length];
        for (int place = 0; place < order.length; place++) {
            placeInOrder[order[place]] = place;
        }
        lack = fair.clone();
        // Each seat may be off by one partition, because owners have whole numbers of them.
        tolerance = Arrays.stream(fair)
                .map(share -> Math.max(seat + 1, TOLERANCE * share))
                .toArray();
    }

    void fill() {
        for (Team team : teams) {
            if (!ownsAny(team.members[seat]) || !mayTake(team).test(team.members[seat])) {
                team.members[seat] = VACANT;
            }
            Arrays.stream(team.members, 0, seat + 1)
                    .filter(member -> member != VACANT)
                    .forEach(member -> lack[member] -= team.partitions);
        }
        for (int i = 0; i < teams.size(); i++) {
            while (teams.get(i).members[seat] == VACANT) {
                fillVacancy(teams.get(i));
            }
        }
        int passes = 0;
        while (passes < PASSES_MAX && evenOut()) {
            passes++;
        }
    }

    private IntPredicate mayTake(Team team) {
        return turns.mayTake(team.members, seat);
    }

    private void fillVacancy(Team team) {
        List<Handover> path = shortestPath(List.of(team), VACANT, member -> lack[member] >= team.partitions / 2.0);
        if (path.isEmpty()) {
            path = shortestPath(List.of(team), VACANT, member -> lack[member] > tolerance[member]);
        }
        if (path.isEmpty()) {
            int taker = Arrays.stream(order)
                    .filter(mayTake(team))
                    .boxed()
                    .max(Comparator.comparingDouble(member -> lack[member]))
                    .orElseThrow();
            hand(new Handover(team, taker), team.partitions);
            return;
        }
        int last = path.getLast().taker;
        boolean takesAll = lack[last] + tolerance[last] >= team.partitions;
        int amount = carried(path, takesAll ? team.partitions : (int) Math.ceil(lack[last]));
        path.forEach(step -> hand(step, moved(step.team, amount)));
    }

    /** Returns whether anything has changed. */
    private boolean evenOut() {
        boolean hasChanged = false;
        int[] donors = Arrays.stream(order)
                .filter(member -> lack[member] < 0)
                .boxed()
                .sorted(Comparator.comparingDouble(member -> lack[member]))
                .mapToInt(Integer::intValue)
                .toArray();
        for (int donor : donors) {
            boolean isOverloaded = -lack[donor] > tolerance[donor];
            IntPredicate wants = member -> lack[member] > (isOverloaded ? 0 : tolerance[member]);
            if (Arrays.stream(order).anyMatch(wants)) {
                hasChanged |= relieve(donor, wants);
            }
        }
        return hasChanged;
    }

    private boolean relieve(int donor, IntPredicate wants) {
        List<Team> seats =
                teams.stream().filter(team -> team.members[seat] == donor).toList();
        List<Handover> path = shortestPath(seats, donor, wants);
        if (path.isEmpty()) {
            return false;
        }
        int last = path.getLast().taker;
        // Each of the two may end up a little on the other side of its share, so that fewer teams are split.
        double most = Math.min(tolerance[donor] / 2 - lack[donor], tolerance[last] / 2 + lack[last]);
        int amount = carried(path, (int) Math.round(Math.min(Math.max(-lack[donor], lack[last]), most)));
        if (amount <= 0 || !makesMoreEven(path, amount)) {
            return false;
        }
        path.forEach(step -> hand(step, moved(step.team, amount)));
        return true;
    }

    private boolean makesMoreEven(List<Handover> path, int amount) {
        Map<Integer, Integer> gains = new HashMap<>();
        for (Handover step : path) {
            gains.merge(step.taker, moved(step.team, amount), Integer::sum);
            gains.merge(step.team.members[seat], -moved(step.team, amount), Integer::sum);
        }
        // The growth of the sum of the squares of all lacks.
        return gains.entrySet().stream()
                        .mapToDouble(gain -> gain.getValue() * (gain.getValue() - 2 * lack[gain.getKey()]))
                        .sum()
                < 0;
    }

    /** How many of so many partitions all teams of a path can pass on. */
    private static int carried(List<Handover> path, int wanted) {
        return Math.min(
                wanted,
                path.stream().mapToInt(step -> step.team.partitions).min().orElseThrow());
    }

    /** A team goes whole if a split would leave only a sliver. */
    private int moved(Team team, int amount) {
        return team.partitions - amount <= Math.min(seat + 1, amount) ? team.partitions : amount;
    }

    /** The part that is handed over becomes a team of its own, unless it is all. */
    private void hand(Handover step, int partitions) {
        Team team = step.team;
        if (partitions < team.partitions) {
            team.partitions -= partitions;
            team = new Team(team.members.clone(), team.before, partitions);
            teams.add(team);
        }
        if (team.members[seat] != VACANT) {
            lack[team.members[seat]] += partitions;
        }
        team.members[seat] = step.taker;
        lack[step.taker] -= partitions;
    }

    /**
     * A search by breadth. Large teams come first, because a small one would split all others on its path.
     *
     * @return empty if no member that wants more can be reached
     */
    private List<Handover> shortestPath(List<Team> from, int donor, IntPredicate wants) {
        Map<Integer, Team> reachedBy = new HashMap<>();
        List<Team> layer = from;
        while (!layer.isEmpty()) {
            BitSet reached = new BitSet();
            for (Team team : layer.stream()
                    .sorted(Comparator.comparingInt(each -> -each.partitions))
                    .toList()) {
                for (int taker : takers(team)) {
                    if (taker != donor && reachedBy.putIfAbsent(taker, team) == null) {
                        if (wants.test(taker)) {
                            return pathTo(taker, reachedBy);
                        }
                        reached.set(taker);
                    }
                }
            }
            layer = teams.stream()
                    .filter(team -> team.members[seat] != VACANT && reached.get(team.members[seat]))
                    .toList();
        }
        return List.of();
    }

    /**
     * First those that need no copy. Then the next members in the order, so the teams of a new cluster form a chain.
     * Where each rack has a seat in every team, the chain closes after each round of the racks: later joins can keep
     * such teams, and would split a long chain.
     */
    private int[] takers(Team team) {
        int previous = placeInOrder[team.members[seat - 1]];
        int size = team.members.length;
        boolean endsRound = turns.rackCount() == size && (previous + 1) % size == 0;
        int first = endsRound ? previous - size : previous;
        return IntStream.concat(
                        team.before.stream().mapToInt(Integer::intValue).filter(this::ownsAny),
                        IntStream.rangeClosed(1, order.length).map(step -> order[(first + step) % order.length]))
                .filter(mayTake(team))
                .toArray();
    }

    private boolean ownsAny(int member) {
        return member != VACANT && order[placeInOrder[member]] == member;
    }

    private List<Handover> pathTo(int last, Map<Integer, Team> reachedBy) {
        List<Handover> path = new ArrayList<>();
        int taker = last;
        while (reachedBy.get(taker) instanceof Team team) {
            path.addFirst(new Handover(team, taker));
            taker = team.members[seat];
        }
        return path;
    }
}
