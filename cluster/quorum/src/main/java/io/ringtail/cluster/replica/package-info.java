/**
 * What a node does as a replica for other coordinators: it merges the records they send and answers their reads. Also
 * the clock that gives versions to the writes of this node.
 *
 * <p>Uses the engine, {@code cluster.message}, {@code cluster.transport}, {@code cluster.ring}, {@code cluster.clock}
 * and {@code cluster.flaw}. Start reading at {@link io.ringtail.cluster.replica.Replica}; through
 * {@link io.ringtail.cluster.replica.ReplicaData} a coordinator uses the data of its own node. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.replica;

import org.jspecify.annotations.NullMarked;
