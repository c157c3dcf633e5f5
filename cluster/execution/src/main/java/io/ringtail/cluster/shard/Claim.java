package io.ringtail.cluster.shard;

import io.ringtail.cluster.quorum.RequestTrace;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A member says that it leads a shard. Immutable.
 *
 * @param epoch whose replicas have elected it
 * @param sinceMillis by its own clock
 * @param isServing false while it finishes its last entries
 */
public record Claim(long memberId, long shardId, long term, long epoch, long sinceMillis, boolean isServing) {

    public Claim ending() {
        return new Claim(memberId, shardId, term, epoch, sinceMillis, false);
    }

    /** Notes who leads a command's key. */
    public static void trace(RequestTrace trace, @Nullable Claim claim) {
        if (claim != null && claim.isServing) {
            trace.note(claim.memberId, "leader",
                    "term " + claim.term + " since " + Instant.ofEpochMilli(claim.sinceMillis));
        } else if (trace.steps().isEmpty() || !trace.steps().getLast().what().equals("wait for leader")) {
            trace.note(0, "wait for leader", "an election is under way");
        }
    }
}
