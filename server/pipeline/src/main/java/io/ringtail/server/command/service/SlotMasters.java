package io.ringtail.server.command.service;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.ring.SlotStretches.Range;
import io.ringtail.cluster.ring.TokenRanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Decides which node is announced to clients in cluster mode as the master of which slots. Every node serves every key,
 * so the master is only the node to which such a client sends the commands for a slot, and the one that lists the keys
 * of the slot.
 *
 * <p>Each node gets one contiguous range of slots, in proportion to its weight, and not the slots of which it is the
 * first replica. Those are scattered over the ring: some 340 ranges, which clients would fetch again and again. The
 * price: a master may not be a replica. Its command still waits for the network once, and takes a quarter more CPU
 * time, up to 40 % more in long pipelines. Plain clients, which do not choose a node, have the same. The ranges are
 * chosen such that a node is a replica of much of its own.
 *
 * <p>While a node is down, others share its range and keep their own. So a client that is scanning the keys of one of
 * them can continue.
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
        if (near.stream().allMatch(i -> states[i] == ClusterMap.DOWN)) {
            near = anywhere;
        }
        if (near.isEmpty()) {
            // All are to go. Until they have, they serve.
            near = IntStream.range(0, held.length).boxed().toList();
        }
        List<Range> ranges = withoutDown(SlotStretches.stretches(ring, near, held), near, states);
        return new SlotMasters(ranges, masterOf(ring, ranges, near, states, here));
    }

    /** The same, with the stretches of those that are down shared out. */
    private static List<Range> withoutDown(List<Range> stretches, List<Integer> masters, byte[] states) {
        int[] up = masters.stream().mapToInt(i -> i).filter(i -> states[i] != ClusterMap.DOWN).toArray();
        if (up.length == 0) {
            return stretches;
        }
        List<Range> ranges = new ArrayList<>();
        int next = 0;
        for (Range stretch : stretches) {
            if (states[stretch.master()] != ClusterMap.DOWN) {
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
        int[] serving = ranges.stream().mapToInt(Range::master).distinct().toArray();
        int next = 0;
        for (int i = 0; i < masterOf.length; i++) {
            if (states[i] != ClusterMap.DOWN && !isMaster[i] && ring.datacenters().of(i) != here) {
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

    /** The slots of a master as stretches of the ring. */
    TokenRanges tokensOf(int master) {
        return TokenRanges.ofSlots(ranges.stream()
                .filter(range -> range.master() == master)
                .map(range -> new TokenRanges.Slots(range.firstSlot(), range.lastSlot()))
                .toList());
    }
}
