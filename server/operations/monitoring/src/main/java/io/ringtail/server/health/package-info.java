/**
 * Whether this node can serve, and may be counted on: for probes, balancers and Sentinels.
 *
 * <p>Uses commands and the cluster, and no sockets. Start reading at {@link io.ringtail.server.health.Health}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.health;

import org.jspecify.annotations.NullMarked;
