package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.Council;

/**
 * What this node is to a shard, if it is more than a follower. Immutable.
 *
 * <pre>
 *   Standing ─ elected ─▶ Serving ─ outranked ─▶ Outranked
 *                            │    ◀─ preferred ─     │
 *                            └──── drain ─▶ Draining ◀─ drain
 * </pre>
 */
sealed interface Tenure {
    /** Its election is under way, or has just been lost. */
    record Standing() implements Tenure {
        Serving elected(Council council, Claim claim) {
            return new Serving(council, claim);
        }
    }

    /** It has a term, and tells the other members so. */
    sealed interface InOffice extends Tenure {
        Claim claim();
    }

    /** It grants locks. */
    sealed interface Leading extends InOffice {
        /** Those who have elected it. */
        Council council();

        default Draining drain(long dueNanos) {
            return new Draining(claim().ending(), dueNanos);
        }
    }

    record Serving(Council council, Claim claim) implements Leading {
        Outranked outranked(long nowNanos) {
            return new Outranked(council, claim, nowNanos);
        }
    }

    /** Another replica has been the better leader since some time. */
    record Outranked(Council council, Claim claim, long sinceNanos) implements Leading {
        Serving preferred() {
            return new Serving(council, claim);
        }
    }

    /** It grants no locks, and waits for those that it has granted, until they are due. */
    record Draining(Claim claim, long dueNanos) implements InOffice {}
}
