package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.ShardLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The proposals that this follower has turned away, and that their proposers will send again. A request that has to
 * come behind its sender's writes waits for them, because it may overtake the repetition. A proposal that is taken back
 * never comes, so the wait is bounded. One for each loop; confined to it.
 */
public final class AwaitedRepeats {
    private final ShardLoop at;

    /** By proposal, until when it is awaited; the earliest first. */
    private final SequencedMap<Long, Long> deadlinesNanos = new LinkedHashMap<>();

    AwaitedRepeats(ShardLoop at) {
        this.at = at;
    }

    void expect(long proposalId) {
        dropOverdue();
        deadlinesNanos.putLast(proposalId, at.nanosIn(at.node.options.writeTimeoutMillis() / 2));
    }

    void arrived(long proposalId) {
        if (!deadlinesNanos.isEmpty()) {
            deadlinesNanos.remove(proposalId);
        }
    }

    /** Runs a step when the proposals that are awaited now have come, which is mostly at once. */
    public void whenArrived(Runnable then) {
        await(List.copyOf(deadlinesNanos.keySet()), then);
    }

    private void await(List<Long> proposalIds, Runnable then) {
        dropOverdue();
        if (proposalIds.stream().anyMatch(deadlinesNanos::containsKey)) {
            at.later(1, () -> await(proposalIds, then));
        } else {
            then.run();
        }
    }

    private void dropOverdue() {
        while (!deadlinesNanos.isEmpty()
                && at.isPast(deadlinesNanos.firstEntry().getValue())) {
            deadlinesNanos.pollFirstEntry();
        }
    }
}
