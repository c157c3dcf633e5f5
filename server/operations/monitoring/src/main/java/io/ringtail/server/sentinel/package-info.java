/**
 * Every node as a Redis Sentinel: it names a node that can serve, and tells subscribers when that changes.
 *
 * <p>Uses health, gossip and users, on a thread and a port of its own. Start reading at {@link
 * io.ringtail.server.sentinel.Sentinel}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.sentinel;

import org.jspecify.annotations.NullMarked;
