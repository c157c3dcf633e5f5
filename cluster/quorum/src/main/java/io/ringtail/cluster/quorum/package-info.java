/**
 * Reads and writes at a quorum of replicas: what a coordinator does for one key. {@code WriteOperation} and
 * {@code ReadOperation} hold the state of one operation and count answers. {@code Writes} and {@code Reads} send
 * messages, batched by member, and act on the counts; their headers name the parts of each path.
 * {@code Walks} reads pages of keys, and {@code Clearing} is
 * {@code FLUSHDB} for all nodes. Messages and timers drive everything; each event loop has its own instances.
 *
 * <p>Uses {@code cluster.replica} for the data of this node, {@code cluster.ring}, {@code cluster.topology},
 * {@code cluster.message}, {@code cluster.transport}, {@code cluster.flaw} and the engine. {@code docs/consistency.md}
 * says what it promises.
 *
 * <p>Start reading at {@link io.ringtail.cluster.quorum.Quorums}, then {@code WriteOperation} and {@code Writes}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.quorum;

import org.jspecify.annotations.NullMarked;
