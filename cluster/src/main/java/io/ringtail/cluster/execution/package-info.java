/**
 * How commands read and change the data, on one node or many.
 *
 * <p>A handler sees a {@code DataView}: its own staged {@code Changes} over a {@code Source}. When it has ended, the
 * changes go to a {@code Commit}. The {@code Execution} of its thread chooses source and commit. A command that lacks
 * something ends with a {@code Restart}, and {@code Fetcher} brings what it lacks.
 *
 * <p>Uses {@code cluster.quorum}, {@code cluster.replica}, {@code cluster.ring}, {@code cluster.topology},
 * {@code cluster.transport}, {@code cluster.message}, {@code cluster.clock} and the engine. Start reading at
 * {@link io.ringtail.cluster.execution.DataView}, then {@link io.ringtail.cluster.execution.Execution}.
 */
@NullMarked
package io.ringtail.cluster.execution;

import org.jspecify.annotations.NullMarked;
