package io.ringtail.cluster.election;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import java.util.BitSet;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether this node's clients follow the map of slots: nearly all their commands are for slots that the map sends
 * here. Confined to the first loop.
 */
final class RoutedClients {
    private final ShardLoop at;
    private final Demand strayDemand;
    private @Nullable Shards mappedShards;
    private Set<Long> mappedMembers = Set.of();
    private boolean prevail;

    RoutedClients(ShardLoop at, Candidacy candidacy) {
        this.at = at;
        strayDemand = new Demand(at, candidacy, ShardLoop::strayCommands);
    }

    /** @param demand the level of all commands */
    boolean prevail(int demand, Set<Long> reached) {
        // The two levels fall at different moments, which must not move leaders back and forth.
        prevail = demand - strayDemand.level() >= (prevail ? Demand.LEAD - 1 : Demand.LEAD);
        // An older member would not hear of it, and would choose another leader.
        return prevail
                && reached.stream()
                        .allMatch(id -> id == at.node.selfId || at.calls.version(id) >= ProtocolVersion.ROUTED_CLIENTS);
    }

    /** The map names the first candidate that is up. */
    void map(Shards shards, Set<Long> reached) {
        if (shards.equals(mappedShards) && reached.equals(mappedMembers)) {
            return;
        }
        mappedShards = shards;
        mappedMembers = reached;
        BitSet slots = new BitSet();
        for (Shards.Seat seat : shards.seats) {
            int place = seat.candidates().indexOf(at.node.selfId);
            if (place >= 0 && Collections.disjoint(reached, seat.candidates().subList(0, place))) {
                int first = shards.firstSlot(seat.shard());
                slots.set(first, first + shards.slotsEach());
            }
        }
        at.node.setMappedSlots(slots);
    }
}
