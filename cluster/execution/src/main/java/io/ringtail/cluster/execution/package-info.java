/**
 * Runs commands on one node or many. The {@code Execution} of a thread gives its view a source and a commit: the node's
 * store, or replicas and leaders.
 *
 * <p>Wires {@code cluster.strict}, {@code cluster.sloppy} and {@code cluster.fetch} to {@code cluster.view},
 * {@code cluster.collection} and {@code cluster.store}. Start reading at
 * {@link io.ringtail.cluster.execution.Execution}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.execution;

import org.jspecify.annotations.NullMarked;
