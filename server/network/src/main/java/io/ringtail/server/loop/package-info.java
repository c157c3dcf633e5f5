/**
 * Event loops and thread pools: the kind of socket that this machine supports, the control loop of the cluster, an
 * event loop as the cluster uses it, threads for blocking work, and the buffer into which all connections of a loop
 * read.
 *
 * <p>Uses {@code cluster.transport} only. Start reading at {@link io.ringtail.server.loop.EventLoopLoop}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.loop;

import org.jspecify.annotations.NullMarked;
