package io.ringtail.server.search.replica;

import io.ringtail.cluster.antientropy.ChangePull;
import io.ringtail.engine.changes.ChangePosition;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * What this node knows of one other replica's change list. Confined to the loop of {@link FollowedLists}.
 *
 * <p>Invariant: in a <i>proven</i> partition of an index, this node has all that the replica had stored up to the
 * position. A partition is proven by one repair that begins when the position is known and the replica lists the
 * index's prefixes. It stays so while this node is a replica of it, and the position does not break.
 */
final class FollowedList {
    final long memberId;
    ChangePosition position = ChangePosition.NONE;

    /** By the id of the index. */
    final Map<Long, BitSet> proven = new TreeMap<>();

    /** Of the catalog whose prefixes the replica has said to list; -1 before its first answer. */
    long watchVersion = -1;

    boolean hasAmnesia;

    /** The searches up to this ticket began before the last whole pull did. */
    long answeredTicket;

    /** How often the position has broken. A repair proves nothing if that happens meanwhile. */
    int breaks;

    boolean isPulling;
    boolean isProving;

    /** Whether it is known that nothing is left to prove. */
    boolean isWhollyProven;

    FollowedList(long memberId) {
        this.memberId = memberId;
    }

    BitSet provenOf(long indexId) {
        return proven.computeIfAbsent(indexId, _ -> new BitSet());
    }

    void reached(ChangePull.Reached outcome, long ticket) {
        if (outcome.isBroken()) {
            proven.clear();
            breaks++;
            isWhollyProven = false;
        }
        watchVersion = outcome.watchVersion();
        hasAmnesia = outcome.hasAmnesia();
        answeredTicket = ticket;
    }
}
