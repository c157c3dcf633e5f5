package io.ringtail.server.command.service;

import io.ringtail.cluster.ring.AlikeKeyspaces;
import io.ringtail.cluster.ring.LeaderOrder;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.ring.SlotStretches.Range;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides which node is announced to clients in cluster mode as the master of which slots. Every node serves every key,
 * so the master is only the node to which such a client sends the commands for a slot, and the one that lists the keys
 * of the slot.
 *
 * <p>With teams, the master of a slot is its leader: the first replica in the {@link LeaderOrder} that is up. Among
 * several data centers only replicas near the client count. A node that warms up counts as down.
 *
 * <p>Without teams the first replicas are scattered over the ring, in hundreds of ranges. So each node gets one {@linkplain
 * SlotStretches stretch} of slots, although it may not hold all of them. While a node is down, others share its stretch.
 *
 * <p>Either way a node keeps its slots when another one fails. So a client that is scanning its keys can continue.
 *
 * <p>A function of the ring, of which nodes are down, and of the data center that clients are in. Immutable.
 */
final class SlotMasters {
    /** Nodes that share the stretch of one that is down. */
    private static final int HEIRS_MAX = 8;

    /** No master, but a master's replica for those who ask. */
    static final int NOBODY = -1;

    private final List<Range> ranges;
    private final int[] masterOf;

    private SlotMasters(List<Range> ranges, int[] masterOf) {
        this.ranges = ranges;
        this.masterOf = masterOf;
    }

    /**
     * @param states of each member, as {@link ClusterMap} has them
     * @param selfId the node that is asked: its clients are in its data center
     */
    static SlotMasters of(Ring ring, byte[] states, long selfId) {
        int[][] held = SlotStretches.held(ring);
        int here = ring.datacenterOf(selfId);
        List<Integer> near = new ArrayList<>();
        List<Integer> anywhere = new ArrayList<>();
        for (int i = 0; i < held.length; i++) {
            if (held[i].length > 0 && !ring.topology().transition().isLeaving(ring.topology().members().get(i).id())) {
                anywhere.add(i);
                if (ring.datacenters().of(i) == here) {
                    near.add(i);
                }
            }
        }
        if (near.stream().noneMatch(i -> takesClients(states[i]))) {
            near = anywhere;
        }
        if (near.isEmpty()) {
            // All are to go. Until they have, they serve.
            near = IntStream.range(0, held.length).boxed().toList();
        }
        List<Range> stretches = withoutDown(SlotStretches.stretches(ring, near, held), near, states);
        List<Range> ranges = ring.topology().hasTeams() ? ofLeaders(ring, stretches, states) : stretches;
        return new SlotMasters(ranges, masterOf(ring, ranges, near, states, here));
    }

    private static boolean takesClients(byte state) {
        return state != ClusterMap.DOWN && state != ClusterMap.WARMING_UP;
    }

    /** @param stretches say which data centers serve, and who stands in where these have no replica that is up */
    private static List<Range> ofLeaders(Ring ring, List<Range> stretches, byte[] states) {
        Set<Integer> serving = stretches.stream().map(range -> ring.datacenters().of(range.master())).collect(Collectors.toSet());
        List<List<Integer>> orders =
                LeaderOrder.of(ring, AlikeKeyspaces.of(ring).getFirst());
        int slotsEach = HashSlot.COUNT / orders.size();
        List<Range> ranges = new ArrayList<>();
        int stretch = 0;
        for (int partition = 0; partition < orders.size(); partition++) {
            int firstSlot = partition * slotsEach;
            while (stretches.get(stretch).lastSlot() < firstSlot) {
                stretch++;
            }
            int master = orders.get(partition).stream()
                    .filter(member -> takesClients(states[member]) && serving.contains(ring.datacenters().of(member)))
                    .findFirst()
                    .orElse(stretches.get(stretch).master());
            add(ranges, new Range(firstSlot, firstSlot + slotsEach - 1, master));
        }
        return ranges;
    }

    /** The same, with the stretches of those that are down shared out. */
    private static List<Range> withoutDown(List<Range> stretches, List<Integer> masters, byte[] states) {
        int[] up = masters.stream().mapToInt(i -> i).filter(i -> takesClients(states[i])).toArray();
        if (up.length == 0) {
            return stretches;
        }
        List<Range> ranges = new ArrayList<>();
        int next = 0;
        for (Range stretch : stretches) {
            if (takesClients(states[stretch.master()])) {
                add(ranges, stretch);
                continue;
            }
            int parts = Math.min(Math.min(up.length, HEIRS_MAX), stretch.size());
            int first = stretch.firstSlot();
            for (int part = 1; part <= parts; part++) {
                int end = stretch.firstSlot() + stretch.size() * part / parts;
                add(ranges, new Range(first, end - 1, up[next++ % up.length]));
                first = end;
            }
        }
        return List.copyOf(ranges);
    }

    private static void add(List<Range> ranges, Range range) {
        Range last = ranges.isEmpty() ? null : ranges.getLast();
        if (last != null && last.master() == range.master()) {
            ranges.set(ranges.size() - 1, new Range(last.firstSlot(), range.lastSlot(), last.master()));
        } else {
            ranges.add(range);
        }
    }

    /**
     * Members of other data centers are told as replicas, so that clients know whom to ask once all near ones are gone.
     */
    private static int[] masterOf(Ring ring, List<Range> ranges, List<Integer> masters, byte[] states, int here) {
        int[] masterOf = new int[states.length];
        Arrays.fill(masterOf, NOBODY);
        boolean[] isMaster = new boolean[states.length];
        masters.forEach(i -> isMaster[i] = true);
        ranges.forEach(range -> isMaster[range.master()] = true);
        int[] serving = ranges.stream().mapToInt(Range::master).distinct().toArray();
        int next = 0;
        for (int i = 0; i < masterOf.length; i++) {
            if (takesClients(states[i]) && !isMaster[i] && ring.datacenters().of(i) != here) {
                masterOf[i] = serving[next++ % serving.length];
            }
        }
        return masterOf;
    }

    /** All slots, ascending; neighbours have different masters. */
    List<Range> ranges() {
        return ranges;
    }

    /**
     * The index of the master whose replica this member is announced as; {@link #NOBODY} if it is announced as a
     * master, even of no slot.
     */
    int masterOf(int member) {
        return masterOf[member];
    }

    int masterOfSlot(int slot) {
        int index = 0;
        while (ranges.get(index).lastSlot() < slot) {
            index++;
        }
        return ranges.get(index).master();
    }

    /** The slots of a master as stretches of the ring. */
    TokenRanges tokensOf(int master) {
        return TokenRanges.ofSlots(ranges.stream()
                .filter(range -> range.master() == master)
                .map(range -> new TokenRanges.Slots(range.firstSlot(), range.lastSlot()))
                .toList());
    }
}
