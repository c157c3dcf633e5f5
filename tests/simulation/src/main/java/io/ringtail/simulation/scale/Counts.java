package io.ringtail.simulation.scale;

import io.ringtail.cluster.message.MessageType;
import java.util.Map;

/**
 * What one operation has cost, in all nodes together. Immutable.
 *
 * @param messages between nodes, answers included
 * @param socketWrites between nodes
 * @param bytes between nodes
 * @param requests by their type; types that were not sent are left out
 * @param busiestNode the messages that it has sent and received, divided by the mean of all nodes
 */
public record Counts(
        double messages,
        double socketWrites,
        double bytes,
        double loggedBytes,
        Map<MessageType, Double> requests,
        double busiestNode) {

    /** Requests for the records of another node. */
    public double fetches() {
        return requests.getOrDefault(MessageType.READ, 0.0) + requests.getOrDefault(MessageType.SCAN, 0.0);
    }
}
