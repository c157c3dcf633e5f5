/**
 * Consensus on the next topology: one Paxos decision per epoch, voted on by the members of the epoch before. State
 * machines without clock, thread or network: messages go in, messages come out. A node writes each promise to its disk
 * before it sends it.
 *
 * <p>Uses {@code cluster.topology}, {@code cluster.message}, {@code engine.io} for the topology file, and
 * {@code cluster.flaw}. Start reading at {@link io.ringtail.cluster.register.TopologyProposer}, whose comment proves
 * that it is safe. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.register;

import org.jspecify.annotations.NullMarked;
