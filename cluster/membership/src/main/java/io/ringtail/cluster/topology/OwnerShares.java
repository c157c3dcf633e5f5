package io.ringtail.cluster.topology;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What both ways of placing partitions need to know of the members: their racks and their shares. Pure functions. */
final class OwnerShares {
    /** The owner has left, or there never was one. */
    static final int NOBODY = -1;

    private OwnerShares() {}

    /** Equal numbers for equal racks; a member of which nothing is known shares its rack with nobody. */
    static int[] racks(List<Member> members) {
        Map<String, Integer> numbers = new HashMap<>();
        int[] racks = new int[members.size()];
        for (int i = 0; i < racks.length; i++) {
            String rack = members.get(i).rack();
            racks[i] = rack.isEmpty() ? -1 - i : numbers.computeIfAbsent(rack, r -> numbers.size());
        }
        return racks;
    }

    /**
     * Of each member, how many partitions it has more than its share; negative when it lacks some. They add up to what
     * nobody has, negated.
     */
    static int[] surplus(int[] before, int[] weights) {
        int size = weights.length;
        long totalWeight = Arrays.stream(weights).asLongStream().sum();
        int[] surplus = new int[size];
        for (int owner : before) {
            if (owner != NOBODY) {
                surplus[owner]++;
            }
        }
        long[] remainders = new long[size];
        int left = before.length;
        for (int i = 0; i < size; i++) {
            long share = (long) before.length * weights[i];
            surplus[i] -= (int) (share / totalWeight);
            left -= (int) (share / totalWeight);
            remainders[i] = share % totalWeight;
        }
        Integer[] order = new Integer[size];
        Arrays.setAll(order, i -> i);
        // Members that have more than the rounded-down share keep one more, because that moves nothing; then the
        // largest fractions get one, then the smallest ids.
        Arrays.sort(order, (a, b) -> {
            int byHaving = Boolean.compare(surplus[b] > 0, surplus[a] > 0);
            return byHaving != 0 ? byHaving : Long.compare(remainders[b], remainders[a]);
        });
        for (int i = 0; left > 0; i++) {
            if (remainders[order[i]] > 0) {
                surplus[order[i]]--;
                left--;
            }
        }
        return surplus;
    }
}
