/**
 * Which nodes are up. Once a period each node increases its heartbeat and sends a few random members what it knows of
 * all heartbeats. A node whose heartbeat does not move is suspected, and it is down when a second node suspects it too.
 * {@code docs/gossip.md} has the protocol and its costs.
 *
 * <p>{@code HeartbeatDigest}, {@code GossipView}, {@code GossipMessage}, {@code PhiAccrualDetector} and
 * {@code ClockSamples} are pure; {@code Gossiper} has the timers and sends messages. Uses {@code cluster.message},
 * {@code cluster.transport}, {@code cluster.topology} and {@code cluster.clock}.
 *
 * <p>Start reading at {@link io.ringtail.cluster.gossip.Gossiper}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.gossip;

import org.jspecify.annotations.NullMarked;
