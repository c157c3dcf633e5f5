package io.ringtail.bench.mixes;

import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.scale.GrownCluster;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * How well {@code CLUSTER SLOTS} of a simulated cluster names the leaders. Immutable.
 *
 * @param ledSlots those whose announced master is their leader
 * @param replicaSetsMax the most that the slots of one master have
 */
record AnnouncedLeaders(int ledSlots, int ranges, int replicaSetsMax) {
    static AnnouncedLeaders of(GrownCluster cluster) throws IOException {
        SlotMap map = SlotMap.of(cluster.ask(0, "CLUSTER", "SLOTS"));
        long ledSlots = 0;
        long replicaSetsMax = 0;
        for (Map.Entry<Integer, BitSet> announced :
                SimulatedScale.slotsOf(cluster).entrySet()) {
            SimulatedNode master = cluster.node(announced.getKey());
            Shards shards = master.leadership().local.shards();
            List<Shards.Seat> seats = announced.getValue().stream()
                    .mapToObj(slot -> shards.seats.get(slot / shards.slotsEach()))
                    .toList();
            ledSlots += seats.stream().filter(seat -> leads(master, seat)).count();
            replicaSetsMax = Math.max(
                    replicaSetsMax,
                    seats.stream().map(Shards.Seat::council).distinct().count());
        }
        return new AnnouncedLeaders((int) ledSlots, map.rangeCount(), (int) replicaSetsMax);
    }

    private static boolean leads(SimulatedNode node, Shards.Seat seat) {
        return node.leadership().routes().of(seat.shard()) instanceof Claim claim
                && claim.memberId() == node.memberId();
    }
}
