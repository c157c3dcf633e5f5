/**
 * Shards, their replicas, terms and leaders, as this node knows them. Replication, elections and sync build on this.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.shard;

import org.jspecify.annotations.NullMarked;
