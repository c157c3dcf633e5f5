/**
 * One node of a cluster, put together: what its event loops share, what its control loop does, and what each event loop
 * has for itself. It connects the other packages and decides little. A server gives it sockets and files, a simulation
 * a queue of events.
 *
 * <p>May use every package of the module. Start reading at {@link io.ringtail.cluster.node.ClusterNode}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.node;

import org.jspecify.annotations.NullMarked;
