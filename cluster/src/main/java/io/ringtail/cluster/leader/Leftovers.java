package io.ringtail.cluster.leader;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds what a failure has left open: proposals whose end nobody will tell, and requests to a silent leader that has
 * been replaced. Belongs to the {@link Campaign}; confined to its loop.
 */
final class Leftovers {

    /** Half a second, where a chunk usually takes some tens of milliseconds. */
    private static final long LOOKS_PER_CHUNK = 500 / Campaign.TICK_MILLIS;

    private final Leaders at;
    private final Leadership node;

    /** By member that is silent: from when on it is not waited for. */
    private final Map<Long, Long> silent = new HashMap<>();

    private final Set<Long> givenUp = new HashSet<>();

    Leftovers(Leaders at) {
        this.at = at;
        this.node = at.node;
    }

    void look() {
        if (node.isActive && !node.log.isEmpty) {
            node.locked(this::lookAtProposals);
        }
        node.statuses.forEach(this::lookAtMember);
    }

    private void lookAtProposals() {
        long looksMax = node.options.writeTimeoutMillis() / 2 / Campaign.TICK_MILLIS + 1;
        node.log.all().forEach(held -> held.looks++);
        List<EntryLog.Held> left = node.log.all().stream()
                .filter(held -> held.proposerId == 0 || !at.reaches(held.proposerId)
                        || held.looks > looksMax + LOOKS_PER_CHUNK * held.chunkCount)
                .toList();
        node.log.dropSettled(left);
        Shards shards = node.shards();
        Map<Shard, Long> terms = new LinkedHashMap<>();
        left.stream()
                .flatMap(held -> LogEntry.allOf(held.body).stream())
                .filter(entry -> !entry.isSettled(shards))
                .forEach(entry -> entry.forEachFence(shards, (shard, term) -> terms.merge(shard, term, Math::max)));
        at.askToRenew(terms);
    }

    private void lookAtMember(long memberId, Status last) {
        // A leader whose loop is only busy will hand back what it can no longer carry out, so no outcome is unknown.
        if (at.reaches(memberId) || at.calls.isRunning(memberId)) {
            silent.remove(memberId);
            givenUp.remove(memberId);
            return;
        }
        // A leader that has only stalled answers what it was sent, and nothing of it fails.
        long dueNanos = silent.computeIfAbsent(memberId, _ -> at.nanosIn(node.options.writeTimeoutMillis() / 6));
        if (!givenUp.contains(memberId) && at.isPast(dueNanos) && last.claims().stream().anyMatch(this::isOver)) {
            givenUp.add(memberId);
            node.loops.forEach(each -> each.later(0, () -> each.calls.leaderReplaced(memberId)));
        }
    }

    private boolean isOver(Claim claim) {
        Shard shard = node.shards().of(claim.shardId());
        return shard != null && shard.established > claim.term();
    }
}
