/**
 * Leaders of partitions, which make commands in strict keyspaces linearizable. {@code docs/leaders.md} has the
 * protocol, and {@code Flaw} lists its rules.
 *
 * <p>This package wires {@code shard}, {@code lock}, {@code replication}, {@code election}, {@code submit} and {@code
 * sync}. None of them knows commands. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.leader;

import org.jspecify.annotations.NullMarked;
