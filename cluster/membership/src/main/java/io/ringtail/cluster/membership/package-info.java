/**
 * How a node starts or joins a cluster, how the topology is changed, and how every node learns of the change. Confined
 * to the control loop, except for the ring that it publishes to the rest of the node.
 *
 * <p>Uses {@code cluster.register}, which decides; {@code cluster.topology} and {@code cluster.ring};
 * {@code cluster.transport} and {@code cluster.message}, to talk to other nodes; {@code cluster.flaw}. Start reading at
 * {@link io.ringtail.cluster.membership.Membership}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.membership;

import org.jspecify.annotations.NullMarked;
