/** Pipelines, groups, and the messages that carry jobs between nodes. */
@NullMarked
package io.ringtail.server.pipeline;

import org.jspecify.annotations.NullMarked;
