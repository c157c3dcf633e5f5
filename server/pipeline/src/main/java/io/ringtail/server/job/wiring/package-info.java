/**
 * Joins the pipelines of an event loop to what their jobs wait for: the queues of slots, workers, parts and the lines
 * of blocked clients. Uses {@code job.pipeline}, {@code job.queue}, {@code job.dispatch} and {@code waiting}.
 *
 * <p>Start at {@link io.ringtail.server.job.wiring.Pipelines}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.wiring;

import org.jspecify.annotations.NullMarked;
