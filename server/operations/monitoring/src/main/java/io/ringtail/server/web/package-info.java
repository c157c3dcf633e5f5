/**
 * The console and the metrics for Prometheus, over HTTP.
 *
 * <p>Uses users and TLS, and runs commands. Start reading at {@link io.ringtail.server.web.WebServer}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.web;

import org.jspecify.annotations.NullMarked;
