/**
 * The order of one client's jobs and replies, and the queues in which jobs of many clients commit together. The package
 * knows no sockets. Start at {@link io.ringtail.server.pipeline.Pipeline}, then read {@link
 * io.ringtail.server.pipeline.SlotQueue}.
 */
@NullMarked
package io.ringtail.server.pipeline;

import org.jspecify.annotations.NullMarked;
