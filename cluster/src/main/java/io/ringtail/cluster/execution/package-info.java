/**
 * The interface between commands and data, wherever the data is.
 *
 * <ul>
 *   <li>{@code DataSession} is the interface. {@code LocalSession} implements it for a single node,
 *       {@code ClusterSession} for an event loop of a cluster, {@code WaitingSession} for a worker, which may block.
 *   <li>{@code CommandContext} keeps what a command needs when it runs again after its records have been fetched.
 *   <li>{@code SlotLocks} makes commands that read and then write run one after the other. {@code ClusterWalk} reads
 *       the keys of all nodes.
 * </ul>
 *
 * <p>Uses {@code cluster.quorum}, {@code cluster.replica}, {@code cluster.ring}, {@code cluster.topology},
 * {@code cluster.transport}, {@code cluster.message}, {@code cluster.clock} and the engine. Start reading at
 * {@link io.ringtail.cluster.execution.DataSession}, then {@link io.ringtail.cluster.execution.LocalSession}, then
 * {@link io.ringtail.cluster.execution.ClusterSession}.
 */
@NullMarked
package io.ringtail.cluster.execution;

import org.jspecify.annotations.NullMarked;
