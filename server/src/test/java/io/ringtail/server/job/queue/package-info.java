/** Groups, and the messages that carry jobs between nodes. */
@NullMarked
package io.ringtail.server.job.queue;

import org.jspecify.annotations.NullMarked;
