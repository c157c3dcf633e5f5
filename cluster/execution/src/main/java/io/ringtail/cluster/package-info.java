/**
 * What stands between commands and the storage of all nodes: versions, replicas, quorums, membership, repair. The
 * packages, each using only those above it:
 *
 * <ul>
 *   <li>{@code clock}, {@code memory}, {@code flaw}, {@code message}: versions, the memory budget, bugs that tests
 *       switch on, the bytes between nodes
 *   <li>{@code topology}, {@code ring}, {@code transport}: members and owners, preference lists, links and timers
 *   <li>{@code register}, {@code membership}, {@code gossip}, {@code hint}: changes of the topology, which nodes are
 *       up, missed writes
 *   <li>{@code settle}, {@code replica}, {@code quorum}, {@code execution}: from the data of one node to what a
 *       command sees
 *   <li>{@code antientropy}, {@code transfer}: repairs replicas, moves partitions
 *   <li>{@code node}: connects all of these
 * </ul>
 *
 * <p>Uses the engine. Has no sockets and no threads: messages and timers drive it, so a simulation runs many nodes in
 * one thread. Start reading at {@link io.ringtail.cluster.view.DataView}; {@code docs/architecture.md} has
 * the picture. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster;

import org.jspecify.annotations.NullMarked;
