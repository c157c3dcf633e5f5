package io.ringtail.cluster.ring;

import io.ringtail.cluster.topology.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;

/** The order in which the replicas of each partition should lead it. All nodes come to the same one. Pure. */
public final class LeaderOrder {
    private LeaderOrder() {}

    /** By partition, indexes into the topology's members. The replicas in the keyspaces' home come first. */
    public static List<List<Integer>> of(Ring ring, AlikeKeyspaces alike) {
        List<ReplicaSet> replicas = alike.replicas();
        List<String> home = alike.keyspaces().getFirst().home();
        IdentityHashMap<ReplicaSet, List<Integer>> members = new IdentityHashMap<>();
        List<List<Integer>> orders = new ArrayList<>(replicas.size());
        for (ReplicaSet set : replicas) {
            orders.add(new ArrayList<>(members.computeIfAbsent(set, _ -> membersOf(ring, set, home))));
        }
        if (ring.topology().hasTeams()) {
            splitAmongFollowers(ring, replicas, orders);
        } else if (!ring.datacenters().areSeveral()) {
            putMastersFirst(ring, replicas, orders);
        }
        return orders;
    }

    private static List<Integer> membersOf(Ring ring, ReplicaSet set, List<String> home) {
        List<Integer> members = new ArrayList<>(
                Arrays.stream(set.preference(), 0, set.count()).boxed().toList());
        members.subList(0, set.countBefore()).sort(Comparator.comparingInt(member -> {
            int place = home.indexOf(ring.topology().members().get(member).datacenter());
            return place < 0 ? home.size() : place;
        }));
        return members;
    }

    /** The owner leads. When it is down, each of its near followers leads an equal run of its partitions. */
    private static void splitAmongFollowers(Ring ring, List<ReplicaSet> replicas, List<List<Integer>> orders) {
        int[] counts = new int[ring.topology().members().size()];
        orders.stream().filter(order -> !order.isEmpty()).forEach(order -> counts[order.getFirst()]++);
        int[] passed = new int[counts.length];
        for (int partition = 0; partition < orders.size(); partition++) {
            List<Integer> order = orders.get(partition);
            int before = replicas.get(partition).countBefore();
            if (before > 0) {
                int owner = order.getFirst();
                int near = 1;
                while (near < before
                        && ring.datacenters().of(order.get(near))
                                == ring.datacenters().of(owner)) {
                    near++;
                }
                Collections.rotate(order.subList(1, near), -(passed[owner]++ * (near - 1) / counts[owner]));
            }
        }
    }

    /** Without teams the owners are scattered. So the master of a {@link SlotStretches stretch} leads what it holds. */
    private static void putMastersFirst(Ring ring, List<ReplicaSet> replicas, List<List<Integer>> orders) {
        Topology topology = ring.topology();
        int[][] held = SlotStretches.held(ring);
        List<Integer> staying = IntStream.range(0, held.length)
                .filter(i -> held[i].length > 0
                        && !topology.transition()
                                .isLeaving(topology.members().get(i).id()))
                .boxed()
                .toList();
        List<SlotStretches.Range> stretches = SlotStretches.stretches(ring, staying, held);
        int slotsEach = SlotStretches.SLOTS / topology.partitions();
        for (int partition = 0; partition < orders.size(); partition++) {
            int middle = partition * slotsEach + slotsEach / 2;
            int master = stretches.stream()
                    .filter(range -> range.lastSlot() >= middle)
                    .mapToInt(SlotStretches.Range::master)
                    .findFirst()
                    .orElse(-1);
            int place = replicas.get(partition).placeBefore(master);
            if (place > 0) {
                Collections.rotate(orders.get(partition).subList(0, place + 1), 1);
            }
        }
    }
}
