package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.RepairOptions;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.GossipOptions;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.transfer.StreamRates;
import java.util.Set;

/**
 * How a node takes part in its cluster. Immutable.
 *
 * @param maxDriftMillis how far ahead of this node's clock others may be
 * @param heldElementsMax of a collection that is one record
 * @param forwardedMessageRate messages with forwarded commands that a loop takes in a second before it paces them
 * @param soleLeaderRate writes of its own clients in a second, from which on the node may offer to lead all shards; 0
 *     if it never does
 * @param protocolVersion the newest version of the node protocol that this node speaks
 */
public record NodeOptions(
        QuorumOptions quorums,
        GossipOptions gossip,
        RepairOptions repair,
        long maxDriftMillis,
        StreamRates streamRates,
        int heldElementsMax,
        int forwardedMessageRate,
        int soleLeaderRate,
        int protocolVersion) {

    public static final int DEFAULT_HELD_ELEMENTS_MAX = 128;

    /** With this rate, a loop with fewer than ten senders has no pace. */
    public static final int DEFAULT_FORWARDED_MESSAGE_RATE = 10_000;

    public static final int DEFAULT_SOLE_LEADER_RATE = 100;

    public Set<Flaw> flaws() {
        return quorums.flaws();
    }
}
