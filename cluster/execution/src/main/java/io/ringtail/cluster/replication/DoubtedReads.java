package io.ringtail.cluster.replication;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.stamp.TrustedReads;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The followers that do not count in one round of a proposal, because they cannot confirm all its {@link TrustedReads}.
 *
 * <p>Each read needs a majority of its own. So followers that are out of sync in different slots confirm the proposal
 * together, which is the usual case after a disturbance. A follower counts again when a majority has confirmed each
 * read that it doubts.
 *
 * <p>The last resort is to compare the unconfirmed slots with the follower. The reads were right if that brings the
 * leader nothing. A comparison under load takes replicas out of sync, and so causes further doubts. Therefore the leader
 * waits for the other followers first.
 *
 * <p>Of three replicas, one follower's confirmation still counts when a new epoch has the leader propose the entry
 * again. A node that is being handed the slots always counts, because a majority of their old replicas is needed too.
 *
 * <p>Confined to the proposal's loop.
 */
final class DoubtedReads {
    /** How long a silent follower is waited for before the slots are compared. */
    private static final long PATIENCE_MILLIS = 100;

    private static final class Doubter {
        /** The indexes of the reads. */
        final BitSet doubted;

        final Consumer<Boolean> decided;
        boolean isCompared;

        Doubter(BitSet doubted, Consumer<Boolean> decided) {
            this.doubted = doubted;
            this.decided = decided;
        }
    }

    private final ShardLoop at;
    private final Ring ring;
    private final TrustedReads reads;
    private final List<Council> councils;
    private final List<Long> accepted;
    private final Map<Long, Doubter> doubters = new TreeMap<>();

    /** @param accepted the round's list of the members that have accepted, and so have confirmed all reads */
    DoubtedReads(ShardLoop at, Ring ring, TrustedReads reads, List<Council> councils, List<Long> accepted) {
        this.at = at;
        this.ring = ring;
        this.reads = reads;
        this.councils = councils;
        this.accepted = accepted;
    }

    /** @param decided is told once whether the reads were right, and not from within this call */
    void add(long memberId, BitSet doubted, Consumer<Boolean> decided) {
        doubters.put(memberId, new Doubter(doubted, decided));
        at.later(PATIENCE_MILLIS, () -> compare(memberId));
    }

    boolean has(long memberId) {
        return doubters.containsKey(memberId);
    }

    /**
     * Follows each answer of the round.
     *
     * @param unanswered the followers that the round still waits for, the doubters among them
     */
    void review(int unanswered) {
        List<Long> members = List.copyOf(doubters.keySet());
        // A doubter's confirmations have to be counted for the others before it leaves.
        List<Long> cleared = doubters.entrySet().stream()
                .filter(doubter -> unconfirmed(doubter.getValue()).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        cleared.forEach(memberId -> decide(memberId, true));
        if (cleared.isEmpty() && unanswered == members.size()) {
            members.forEach(this::compare);
        }
    }

    /** A majority has confirmed the reads. */
    void committed() {
        List.copyOf(doubters.keySet()).forEach(memberId -> decide(memberId, true));
    }

    /** The reads that a follower doubts, and that no majority has confirmed. */
    private BitSet unconfirmed(Doubter doubter) {
        BitSet open = new BitSet();
        doubter.doubted.stream().filter(index -> !hasMajority(index)).forEach(open::set);
        return open;
    }

    private boolean hasMajority(int index) {
        return councils.stream().allMatch(council -> council.hasMajority(memberId -> confirms(memberId, index)));
    }

    private boolean confirms(long memberId, int index) {
        return doubters.get(memberId) instanceof Doubter doubter
                ? !doubter.doubted.get(index)
                : accepted.contains(memberId);
    }

    private void compare(long memberId) {
        Doubter doubter = doubters.get(memberId);
        if (doubter == null || doubter.isCompared) {
            return;
        }
        doubter.isCompared = true;
        TrustedReads open = reads.only(unconfirmed(doubter));
        if (!open.areStillCurrent()) {
            // No comparison can prove the reads right any more.
            at.later(0, () -> decide(memberId, false));
            return;
        }
        at.later(at.node.options.writeTimeoutMillis(), () -> decide(memberId, false));
        at.node
                .slotRepair()
                .repair(
                        memberId,
                        ring,
                        open.endTrust(),
                        isWhole -> at.later(0, () -> decide(memberId, isWhole && open.areStillCurrent())));
    }

    private void decide(long memberId, boolean wereRight) {
        if (doubters.remove(memberId) instanceof Doubter doubter) {
            doubter.decided.accept(wereRight);
        }
    }
}
