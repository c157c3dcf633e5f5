/**
 * The state of the whole cluster, for {@code ringtail status} and the console.
 *
 * <p>Uses commands and the cluster, and no sockets. Start reading at {@link io.ringtail.server.status.ClusterStatus}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.status;

import org.jspecify.annotations.NullMarked;
