package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the replica that is to take a shard over is in sync with this leader. One that is not would found
 * new bases, and all replicas would have to compare those slots. Confined to the campaign's loop.
 */
final class Successors {
    private static final long REST_MILLIS = 200;

    private final ShardLoop at;
    private final Runnable changed;
    private final Map<Long, Set<Shard>> wanted = new TreeMap<>();
    private final Map<Shard, Long> inSync = new HashMap<>();
    /** Members that have been asked a moment ago. */
    private final Set<Long> resting = new HashSet<>();

    Successors(ShardLoop at, Runnable changed) {
        this.at = at;
        this.changed = changed;
    }

    /** If that is not known, the member is asked at the next {@link #ask}. */
    boolean isInSync(Shard shard, long memberId) {
        if (inSync.remove(shard, memberId)) {
            return true;
        }
        wanted.computeIfAbsent(memberId, _ -> new LinkedHashSet<>()).add(shard);
        return false;
    }

    /** Ends a look at all shards. */
    void ask(Shards shards) {
        inSync.clear();
        wanted.forEach((memberId, ofMember) -> {
            if (resting.add(memberId)) {
                ask(shards, memberId, ofMember);
            }
        });
        wanted.clear();
    }

    private void ask(Shards shards, long memberId, Set<Shard> ofMember) {
        List<SlotStamp> stamps = new ArrayList<>();
        for (Shard shard : ofMember) {
            for (int i = 0; i < shards.slotsEach(); i++) {
                if (shards.stamp(shard.id, shards.firstSlot(shard) + i) instanceof SlotStamp stamp) {
                    stamps.add(stamp);
                }
            }
        }
        if (!StampQuery.ask(
                at.calls,
                memberId,
                shards.stamps,
                stamps,
                answer -> heard(shards, memberId, ofMember, stamps, answer))) {
            heard(shards, memberId, ofMember, stamps, null);
        }
    }

    /** A member that cannot tell, as one of an older version, is not waited for. */
    private void heard(
            Shards shards,
            long memberId,
            Set<Shard> asked,
            List<SlotStamp> stamps,
            StampQuery.@Nullable Answer answer) {
        for (int i = 0; answer != null && i < stamps.size(); i++) {
            SlotStamp own = stamps.get(i);
            if (own.knows(own.base()) && own.base() != answer.reports().get(i).base()) {
                asked.remove(shards.of(own));
            }
        }
        asked.forEach(shard -> inSync.put(shard, memberId));
        at.loop.schedule(() -> resting.remove(memberId), REST_MILLIS);
        changed.run();
    }
}
