/**
 * The queue in which the jobs of an event loop commit in groups, and the forwarding of jobs to other nodes' queues.
 * Uses {@code job.dispatch} and {@code job.pipeline}.
 *
 * <p>Start at {@link io.ringtail.server.job.queue.LoopQueue}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.queue;

import org.jspecify.annotations.NullMarked;
