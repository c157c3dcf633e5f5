/** Pipelines without a socket or a store. */
@NullMarked
package io.ringtail.server.job.pipeline;

import org.jspecify.annotations.NullMarked;
