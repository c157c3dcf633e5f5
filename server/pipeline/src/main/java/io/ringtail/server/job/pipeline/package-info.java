/**
 * The order of one client's jobs and replies. It uses {@code job}, and knows no socket, no store and no dispatcher.
 *
 * <p>Start at {@link io.ringtail.server.job.pipeline.Pipeline}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.pipeline;

import org.jspecify.annotations.NullMarked;
