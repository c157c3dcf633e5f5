/**
 * The lines of clients that wait for elements, on one node and across nodes. Knows no commands. Uses {@code loop}.
 * Start at {@link io.ringtail.server.waiting.WaitQueues}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.waiting;

import org.jspecify.annotations.NullMarked;
