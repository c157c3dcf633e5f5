/**
 * The queues in which the jobs of one slot commit in groups, and the forwarding of jobs to the queues of other nodes.
 * Uses {@code job.dispatch} and {@code job.pipeline}.
 *
 * <p>Start at {@link io.ringtail.server.job.queue.SlotQueue}.
 */
@NullMarked
package io.ringtail.server.job.queue;

import org.jspecify.annotations.NullMarked;
