package io.ringtail.cluster.fetch;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.engine.record.Key;
import java.util.BitSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Finds the replicas that run reads for a node without the key. One for each event loop; confined to it. */
public final class SlotReaders {
    private final Peers peers;
    private final LocalShards local;
    private final BitSet foreignSlots = new BitSet();
    private @Nullable Ring ring;

    SlotReaders(Peers peers) {
        this.peers = peers;
        local = peers.local();
    }

    /** The slots of which this node lacks some keys. The caller does not change them. */
    public BitSet foreignSlots() {
        if (ring != peers.ringView().ring()) {
            Shards shards = local.shards();
            ring = shards.ring;
            foreignSlots.clear();
            for (Shards.Seat seat : shards.seats) {
                if (!seat.candidates().contains(peers.selfId())) {
                    int first = shards.firstSlot(seat.shard());
                    foreignSlots.set(first, first + shards.slotsEach());
                }
            }
        }
        return foreignSlots;
    }

    /**
     * The leader, whose reads no write overtakes; or else another replica. {@link Places#NOBODY} if this data center
     * has none, because a quorum read crosses the distance only once.
     */
    public long of(Key key, LongPredicate isAvoided) {
        Shards shards = local.shards();
        Shards.Seat seat = shards.seat(key);
        if (local.routes().of(seat.shard()) instanceof Claim leader
                && suits(shards.ring, leader.memberId(), isAvoided)) {
            return leader.memberId();
        }
        for (long replica : seat.candidates()) {
            if (suits(shards.ring, replica, isAvoided)) {
                return replica;
            }
        }
        return Places.NOBODY;
    }

    /** An older member would gather a collection of any size under the lock of its slot. */
    public boolean givesUpLongWalks(long memberId) {
        return memberId == Places.SELF || peers.leaders().at.calls.version(memberId) >= ProtocolVersion.FORWARDED_READS;
    }

    private boolean suits(Ring now, long memberId, LongPredicate isAvoided) {
        return peers.leaders().at.calls.version(memberId) >= ProtocolVersion.FORWARDED_READS
                && peers.reachability().isReachable(memberId)
                && (!now.datacenters().areSeveral() || now.datacenterOf(memberId) == now.datacenterOf(peers.selfId()))
                && !isAvoided.test(memberId);
    }
}
