package io.ringtail.cluster.election;

import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Asks for new elections where this node has {@link Amnesia}. It may have forgotten entries that were committed with
 * its help, and only an election settles those. Belongs to the {@link Campaign}; confined to its loop.
 */
final class Reelection {
    private static final long PAUSE_MILLIS = 500;

    private final ShardLoop at;
    private final LocalShards node;
    private long dueNanos;

    Reelection(ShardLoop at) {
        this.at = at;
        this.node = at.node;
        dueNanos = at.nanosIn(0);
    }

    void look() {
        Amnesia amnesia = node.ringView.amnesia();
        if (amnesia.isNone() || !at.isPast(dueNanos)) {
            return;
        }
        Map<Shard, Long> terms = new LinkedHashMap<>();
        for (Shards.Seat seat : node.shards().seats) {
            Claim claim = node.routes().of(seat.shard());
            // While a replica is missing this node cannot catch up, and the next election may fail.
            if (claim != null
                    && amnesia.covers(seat.shard().partition())
                    && !seat.shard().isReelected()
                    && seat.candidates().contains(node.selfId)
                    && at.awaited(seat).allMatch(at::speaksWith)) {
                terms.put(seat.shard(), claim.term());
            }
        }
        if (!terms.isEmpty()) {
            dueNanos = at.nanosIn(PAUSE_MILLIS);
            at.askToRenew(terms);
        }
    }
}
