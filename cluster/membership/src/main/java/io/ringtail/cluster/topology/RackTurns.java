package io.ringtail.cluster.topology;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Racks take turns in a team: a rack gets a further seat only when no rack with free members has fewer. Immutable. */
final class RackTurns {
    private final int[] racks;
    private final Map<Integer, Integer> rackSizes = new HashMap<>();

    /** @param members those that own anything */
    RackTurns(int[] racks, int[] members) {
        this.racks = racks;
        Arrays.stream(members).forEach(member -> rackSizes.merge(racks[member], 1, Integer::sum));
    }

    int rackCount() {
        return rackSizes.size();
    }

    /** Who may take a seat, by the seats before it. */
    IntPredicate mayTake(int[] team, int seat) {
        Map<Integer, Integer> used = new HashMap<>();
        Arrays.stream(team, 0, seat).forEach(member -> used.merge(racks[member], 1, Integer::sum));
        int fewest = used.size() < rackSizes.size()
                ? 0
                : used.entrySet().stream()
                        .filter(rack -> rack.getValue() < rackSizes.getOrDefault(rack.getKey(), 0))
                        .mapToInt(Map.Entry::getValue)
                        .min()
                        .orElseThrow();
        return member -> {
            int inRack = 0;
            for (int i = 0; i < seat; i++) {
                if (team[i] == member) {
                    return false;
                }
                inRack += racks[team[i]] == racks[member] ? 1 : 0;
            }
            return inRack <= fewest;
        };
    }

    /** Each seat goes to the first of the members that may take it. Empty if they cannot form a team. */
    List<Integer> seated(List<Integer> members) {
        int[] team = new int[members.size()];
        for (int seat = 0; seat < team.length; seat++) {
            Optional<Integer> next =
                    members.stream().filter(mayTake(team, seat)::test).findFirst();
            if (next.isEmpty()) {
                return List.of();
            }
            team[seat] = next.get();
        }
        return Arrays.stream(team).boxed().toList();
    }
}
