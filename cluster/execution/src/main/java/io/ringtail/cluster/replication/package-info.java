/**
 * Entries on their way from a leader to the stores of its replicas. It holds no election. Start reading at {@link
 * io.ringtail.cluster.replication.Proposal}, then {@link io.ringtail.cluster.replication.Follower}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.replication;

import org.jspecify.annotations.NullMarked;
