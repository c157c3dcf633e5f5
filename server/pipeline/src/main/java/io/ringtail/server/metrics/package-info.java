/**
 * Counters, the slow log and latency events of the server.
 *
 * <p>Uses nothing of the server. Start reading at {@link io.ringtail.server.metrics.Metrics}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.metrics;

import org.jspecify.annotations.NullMarked;
