package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Shards;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the proposals whose end nobody will tell, and asks for new terms that settle them. Confined to its loop. */
public final class OpenProposals {
    /** A chunk usually takes some tens of milliseconds. */
    private static final long CHUNK_MILLIS = 500;

    private final ShardLoop at;
    private final LocalShards node;
    private final EntryLog log;
    private final long lookMillis;

    /** @param lookMillis the time between two {@linkplain #look looks} */
    public OpenProposals(ShardLoop at, EntryLog log, long lookMillis) {
        this.at = at;
        this.node = at.node;
        this.log = log;
        this.lookMillis = lookMillis;
    }

    public void look() {
        if (node.isActive() && !log.isEmpty()) {
            node.locked(this::lookAtProposals);
        }
    }

    private void lookAtProposals() {
        long looksMax = node.options.writeTimeoutMillis() / 2 / lookMillis + 1;
        List<EntryLog.Held> left = new ArrayList<>();
        for (EntryLog.Held held : log.all()) {
            boolean isOverdue = ++held.looks > looksMax + CHUNK_MILLIS / lookMillis * held.chunkCount;
            if (!held.isRetired && (isOverdue || held.proposerId == 0 || !at.reaches(held.proposerId))) {
                left.add(held);
            }
        }
        if (!left.isEmpty()) {
            settle(left);
        }
    }

    private void settle(List<EntryLog.Held> left) {
        log.dropSettled(left);
        Shards shards = node.shards();
        Map<Shard, Long> terms = new LinkedHashMap<>();
        left.stream()
                .flatMap(held -> LogEntry.allOf(held.body).stream())
                .filter(entry -> !entry.isSettled(shards))
                .forEach(entry -> entry.forEachFence(shards, (shard, term) -> terms.merge(shard, term, Math::max)));
        at.askToRenew(terms);
    }
}
