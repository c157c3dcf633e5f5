/**
 * Evicts keys from keyspaces that have a {@code maxmemory}, and measures those that have a quota.
 *
 * <p>Uses commands and the cluster, and no sockets. Start reading at {@link io.ringtail.server.cache.Evictor}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.cache;

import org.jspecify.annotations.NullMarked;
