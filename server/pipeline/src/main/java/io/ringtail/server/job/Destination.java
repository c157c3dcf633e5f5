package io.ringtail.server.job;

import io.ringtail.cluster.route.Places;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queue that a job is to run in. Immutable.
 *
 * @param memberId the slot's owner; {@link Places#SELF} for this node, {@link Places#NOBODY} during an election
 * @param copies how many nodes have the job's writes when another member answers
 * @param otherSlots that the job names too, unless they are many
 * @param isWide whether the job may touch further slots
 */
public record Destination(
        long memberId, int slot, boolean isLed, int copies, List<Integer> otherSlots, boolean isWide, Way way) {
    /** How the member runs the job. */
    public enum Way {
        IN_GROUP,
        /** This node lacks the key, and the member reads it as for its own clients. */
        AS_READ,
        /** The same for a brief read, which may also follow its client's writes into their group. */
        EITHER
    }

    public boolean touchesOtherSlots() {
        return isWide || !otherSlots.isEmpty();
    }

    /** The way of a batch when this job has joined it; null if the job needs another batch. */
    public @Nullable Way wayInBatch(Destination ofBatch, Way soFar) {
        boolean followsWrites = way == Way.EITHER && soFar == Way.IN_GROUP;
        if (slot != ofBatch.slot) {
            // A leader takes the lock of a further slot as its group comes to the job.
            boolean isAlike = isLed && ofBatch.isLed && memberId == ofBatch.memberId && copies == ofBatch.copies;
            return isAlike && way == Way.IN_GROUP && soFar == Way.IN_GROUP ? way : null;
        }
        if (memberId != ofBatch.memberId && !followsWrites) {
            return null;
        }
        if (soFar == Way.EITHER || soFar == way) {
            return way;
        }
        return way == Way.EITHER ? soFar : null;
    }
}
