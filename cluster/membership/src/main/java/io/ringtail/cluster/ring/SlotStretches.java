package io.ringtail.cluster.ring;

import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Gives members one contiguous range of slots each, in proportion to their weights, such that a member is a replica of
 * much of its range. On a ring without teams, clients in cluster mode are sent there, and the member leads what it holds
 * of the range. Pure.
 */
public final class SlotStretches {

    static final int SLOTS = 16_384;

    /** Nodes that are looked at for a stretch. */
    private static final int TRIED_MAX = 64;

    /** Slots from first through last, and the index of their master. */
    public record Range(int firstSlot, int lastSlot, int master) {
        public int size() {
            return lastSlot - firstSlot + 1;
        }
    }

    private SlotStretches() {}

    /** Of each member, the partitions that it is a replica of, ascending; for keys of no special prefix. */
    public static int[][] held(Ring ring) {
        Keyspace others = ring.topology().keyspaces().getFirst();
        int partitions = ring.topology().partitions();
        int[][] held = new int[ring.topology().members().size()][0];
        int[] counts = new int[held.length];
        for (int partition = 0; partition < partitions; partition++) {
            ReplicaSet replicas = ring.replicasOf(others, partition);
            for (int i = 0; i < replicas.countBefore(); i++) {
                int member = replicas.preference()[i];
                if (counts[member] == held[member].length) {
                    held[member] = Arrays.copyOf(held[member], 2 * counts[member] + 8);
                }
                held[member][counts[member]++] = partition;
            }
        }
        for (int i = 0; i < held.length; i++) {
            held[i] = Arrays.copyOf(held[i], counts[i]);
        }
        return held;
    }

    /** One stretch for each, all around the ring. */
    public static List<Range> stretches(Ring ring, List<Integer> masters, int[][] held) {
        List<Member> members = ring.topology().members();
        int slotsEach = SLOTS / ring.topology().partitions();
        List<Integer> left = new ArrayList<>(masters);
        long weightLeft = masters.stream().mapToLong(i -> members.get(i).weight()).sum();
        List<Range> stretches = new ArrayList<>();
        int first = 0;
        while (!left.isEmpty()) {
            int best = 0;
            double bestPart = -1;
            for (int i = 0; i < Math.min(left.size(), TRIED_MAX); i++) {
                int size = size(first, members.get(left.get(i)).weight(), weightLeft);
                double part = size == 0 ? 0 : (double) heldBetween(
                        held[left.get(i)], first / slotsEach, (first + size - 1) / slotsEach) * slotsEach / size;
                if (part > bestPart) {
                    best = i;
                    bestPart = part;
                }
            }
            int master = left.remove(best);
            int size = size(first, members.get(master).weight(), weightLeft);
            weightLeft -= members.get(master).weight();
            if (size > 0) {
                stretches.add(new Range(first, first + size - 1, master));
                first += size;
            }
        }
        return stretches;
    }

    /** What is due to a member of what is left from a slot on, to the nearest slot. */
    private static int size(int first, long weight, long weightLeft) {
        return (int) (((SLOTS - first) * weight + weightLeft / 2) / weightLeft);
    }

    private static int heldBetween(int[] partitions, int first, int last) {
        return place(partitions, last + 1) - place(partitions, first);
    }

    private static int place(int[] partitions, int partition) {
        int found = Arrays.binarySearch(partitions, partition);
        return found < 0 ? -1 - found : found;
    }
}
