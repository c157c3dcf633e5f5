package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Ends the requests to a silent leader that has been replaced. Confined to the loop of the {@link Campaign}. */
final class SilentLeaders {

    private final ShardLoop at;
    private final Candidacy candidacy;
    private final LocalShards node;

    /** By member that is silent: from when on it is not waited for. */
    private final Map<Long, Long> silent = new HashMap<>();

    private final Set<Long> givenUp = new HashSet<>();

    SilentLeaders(ShardLoop at, Candidacy candidacy) {
        this.candidacy = candidacy;
        this.at = at;
        this.node = at.node;
    }

    void look() {
        candidacy.statuses.forEach(this::lookAtMember);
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
        if (!givenUp.contains(memberId)
                && at.isPast(dueNanos)
                && last.claims().stream().anyMatch(this::isOver)) {
            givenUp.add(memberId);
            candidacy.loops.forEach(each -> each.later(0, () -> each.calls.leaderReplaced(memberId)));
        }
    }

    private boolean isOver(Claim claim) {
        Shard shard = node.shards().of(claim.shardId());
        return shard != null && shard.established() > claim.term();
    }
}
