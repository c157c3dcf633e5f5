package io.ringtail.cluster.topology;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Lets newcomers take seats of members that hold too much, so that nobody else needs a copy. The replica sets with the
 * fewest partitions go first. Those are what the last newcomer has split off, so nodes that join three racks in turn
 * end up in one team. Confined to one plan.
 */
final class SeatTakeover {
    /** A member may be off its share by this part of it, so that a replica set is not split. */
    private static final double SLACK = 0.04;

    private final List<List<Integer>> teams;
    private final RackTurns turns;
    private final double[] fair;
    private final double[] surplus;

    /**
     * @param teams by partition, without vacancies; is changed
     * @param fair of each member, the partitions that it should hold
     */
    SeatTakeover(List<List<Integer>> teams, RackTurns turns, double[] fair) {
        this.teams = teams;
        this.turns = turns;
        this.fair = fair;
        surplus = Arrays.stream(fair).map(share -> -share).toArray();
        teams.forEach(team -> team.forEach(member -> surplus[member]++));
    }

    void admit(int newcomer) {
        List<Deque<Integer>> sets = partitionsBySet();
        for (Deque<Integer> set : sets) {
            teams.get(set.getFirst()).stream()
                    .filter(donor ->
                            set.size() <= Math.min(surplus[donor] + slack(donor), slack(newcomer) - surplus[newcomer]))
                    .filter(donor -> mayReplace(set, donor, newcomer))
                    .max(Comparator.comparingDouble(donor -> surplus[donor] / fair[donor]))
                    .ifPresent(donor -> hand(set, set.size(), donor, newcomer));
        }
        if (-surplus[newcomer] > slack(newcomer)) {
            split(sets, newcomer);
        }
    }

    private void split(List<Deque<Integer>> sets, int newcomer) {
        List<Integer> donors = IntStream.range(0, fair.length)
                .filter(member -> surplus[member] > 0)
                .boxed()
                .sorted(Comparator.comparingDouble(donor -> -surplus[donor] / fair[donor]))
                .toList();
        // The roundings of many donors must not add up.
        double fraction = 0;
        for (int donor : donors) {
            double due = Math.min(surplus[donor] + fraction, -surplus[newcomer]);
            int left = (int) Math.round(due);
            for (Deque<Integer> set : sets) {
                int count = Math.min(set.size(), left);
                if (count > 0 && mayReplace(set, donor, newcomer)) {
                    hand(set, count, donor, newcomer);
                    left -= count;
                    fraction = due - (double) Math.round(due);
                }
            }
        }
    }

    private List<Deque<Integer>> partitionsBySet() {
        Map<Set<Integer>, Deque<Integer>> sets = new LinkedHashMap<>();
        for (int partition = 0; partition < teams.size(); partition++) {
            sets.computeIfAbsent(Set.copyOf(teams.get(partition)), _ -> new ArrayDeque<>())
                    .add(partition);
        }
        return sets.values().stream()
                .sorted(Comparator.comparingInt(Deque::size))
                .toList();
    }

    private double slack(int member) {
        return SLACK * fair[member];
    }

    private boolean mayReplace(Deque<Integer> set, int donor, int newcomer) {
        return teams.get(set.getFirst()).contains(donor)
                && !replaced(set.getFirst(), donor, newcomer).isEmpty();
    }

    private List<Integer> replaced(int partition, int donor, int newcomer) {
        return turns.seated(teams.get(partition).stream()
                .map(member -> member == donor ? newcomer : member)
                .toList());
    }

    private void hand(Deque<Integer> set, int count, int donor, int newcomer) {
        for (int i = 0; i < count; i++) {
            int partition = set.removeLast();
            teams.set(partition, replaced(partition, donor, newcomer));
        }
        surplus[donor] -= count;
        surplus[newcomer] += count;
    }
}
