/**
 * Leaders of partitions, which make commands in strict keyspaces linearizable. {@code docs/leaders.md} has the protocol
 * and the reason for each of its rules.
 *
 * <p>Uses {@code quorum} and {@code replica} to read and to store, and knows nothing of commands. Start reading at
 * {@link io.ringtail.cluster.leader.Proposal}, then {@link io.ringtail.cluster.leader.Election}.
 */
@NullMarked
package io.ringtail.cluster.leader;

import org.jspecify.annotations.NullMarked;
