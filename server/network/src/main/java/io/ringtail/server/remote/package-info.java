/**
 * Connections to other servers, as their client: for the tools of the command line and for {@code MIGRATE}.
 *
 * <p>Uses {@code protocol}, {@code tls} and codec-redis.
 * Start reading at {@link io.ringtail.server.remote.RemoteServer}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.remote;

import org.jspecify.annotations.NullMarked;
