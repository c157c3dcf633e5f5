/**
 * Runs commands on one node or many. The {@code Execution} of a thread gives its view a source and a commit: the node's
 * store, or replicas and leaders. {@code Fetcher} brings what a restarted command lacks.
 *
 * <p>Uses {@code cluster.view}, {@code cluster.collection}, {@code cluster.store}, {@code cluster.scan}, the packages
 * that reach other nodes, and the engine. Start reading at {@link io.ringtail.cluster.execution.Execution}.
 */
@NullMarked
package io.ringtail.cluster.execution;

import org.jspecify.annotations.NullMarked;
