package io.ringtail.cluster.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shares out one seat of all teams as far as that needs no copy: members only change seats within their teams. A member
 * with too many passes the seat on along a shortest path, until one that lacks some has it. Confined to one plan.
 */
final class SeatExchange {
    private record Exchange(List<Integer> before, List<Integer> after) {}

    private final List<List<Integer>> teams;
    private final int seat;
    private final RackTurns turns;
    private final int[] lack;
    private final Map<List<Integer>, NavigableSet<Integer>> partitionsByTeam = new LinkedHashMap<>();

    /**
     * @param teams by partition, without vacancies; is changed
     * @param shares of each member, in how many teams it should have this seat or an earlier one
     */
    SeatExchange(List<List<Integer>> teams, int seat, RackTurns turns, int[] shares) {
        this.teams = teams;
        this.seat = seat;
        this.turns = turns;
        lack = shares.clone();
        for (int partition = 0; partition < teams.size(); partition++) {
            teams.get(partition).subList(0, seat + 1).forEach(member -> lack[member]--);
            partitions(teams.get(partition)).add(partition);
        }
    }

    void evenOut() {
        for (List<Exchange> path = shortestPath(); !path.isEmpty(); path = shortestPath()) {
            int donor = path.getFirst().before.get(seat);
            int taker = path.getLast().after.get(seat);
            int count = path.stream()
                    .mapToInt(step -> partitions(step.before).size())
                    .reduce(Math.min(-lack[donor], lack[taker]), Math::min);
            path.forEach(step -> apply(step, count));
            lack[donor] += count;
            lack[taker] -= count;
            partitionsByTeam.values().removeIf(NavigableSet::isEmpty);
        }
    }

    private NavigableSet<Integer> partitions(List<Integer> team) {
        return partitionsByTeam.computeIfAbsent(team, _ -> new TreeSet<>());
    }

    private void apply(Exchange step, int count) {
        for (int i = 0; i < count; i++) {
            int partition = partitions(step.before).removeLast();
            partitions(step.after).add(partition);
            teams.set(partition, step.after);
        }
    }

    /** A search by breadth. Small teams come first, because they may vanish. Empty if there is no path. */
    private List<Exchange> shortestPath() {
        Map<Integer, List<List<Integer>>> byHolder = partitionsByTeam.entrySet().stream()
                .sorted(Comparator.comparingInt(team -> team.getValue().size()))
                .map(Map.Entry::getKey)
                .collect(Collectors.groupingBy(team -> team.get(seat)));
        Map<Integer, Exchange> reachedBy = new HashMap<>();
        Deque<Integer> holders = new ArrayDeque<>();
        IntStream.range(0, lack.length).filter(member -> lack[member] < 0).forEach(holders::add);
        while (!holders.isEmpty()) {
            for (List<Integer> team : byHolder.getOrDefault(holders.remove(), List.of())) {
                for (int taker : team.subList(seat + 1, team.size())) {
                    if (lack[taker] >= 0
                            && !reachedBy.containsKey(taker)
                            && exchange(team, taker) instanceof Exchange step) {
                        reachedBy.put(taker, step);
                        if (lack[taker] > 0) {
                            return pathTo(taker, reachedBy);
                        }
                        holders.add(taker);
                    }
                }
            }
        }
        return List.of();
    }

    /** Null if the racks forbid it. */
    private @Nullable Exchange exchange(List<Integer> team, int taker) {
        List<Integer> swapped = new ArrayList<>(team);
        Collections.swap(swapped, seat, team.indexOf(taker));
        List<Integer> after = turns.seated(swapped);
        boolean isAllowed = !after.isEmpty() && after.subList(0, seat + 1).equals(swapped.subList(0, seat + 1));
        return isAllowed ? new Exchange(team, after) : null;
    }

    private List<Exchange> pathTo(int last, Map<Integer, Exchange> reachedBy) {
        List<Exchange> path = new ArrayList<>();
        for (int taker = last; reachedBy.get(taker) instanceof Exchange step; taker = step.before.get(seat)) {
            path.addFirst(step);
        }
        return path;
    }
}
