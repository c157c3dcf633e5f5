package io.ringtail.cluster.replication;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.stamp.TrustedReads;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The followers that do not count in one round of a proposal, because they cannot confirm its {@link TrustedReads}.
 *
 * <p>Mostly such a follower is only out of sync, and the others commit the proposal. If the others do not answer, the
 * leader compares the slots with the follower. The reads were right if that brings the leader nothing.
 *
 * <p>Confined to the proposal's loop.
 */
final class DoubtedReads {
    /** How long the other followers may take before the slots are compared. */
    private static final long PATIENCE_MILLIS = 10;

    private final ShardLoop at;
    private final Ring ring;
    private final TrustedReads reads;
    private final Map<Long, Consumer<Boolean>> doubters = new TreeMap<>();

    DoubtedReads(ShardLoop at, Ring ring, TrustedReads reads) {
        this.at = at;
        this.ring = ring;
        this.reads = reads;
    }

    /** @param decided is told once whether the reads were right */
    void add(long memberId, Consumer<Boolean> decided) {
        doubters.put(memberId, decided);
        at.later(PATIENCE_MILLIS, () -> compare(memberId));
    }

    /** A majority has confirmed the reads. */
    void committed() {
        List.copyOf(doubters.keySet()).forEach(memberId -> decide(memberId, true));
    }

    private void compare(long memberId) {
        if (doubters.containsKey(memberId)) {
            at.later(at.node.options.writeTimeoutMillis(), () -> decide(memberId, false));
            at.node
                    .slotRepair()
                    .repair(
                            memberId,
                            ring,
                            reads.endTrust(),
                            isWhole -> at.later(0, () -> decide(memberId, isWhole && reads.areStillCurrent())));
        }
    }

    private void decide(long memberId, boolean wereRight) {
        if (doubters.remove(memberId) instanceof Consumer<Boolean> decided) {
            decided.accept(wereRight);
        }
    }
}
