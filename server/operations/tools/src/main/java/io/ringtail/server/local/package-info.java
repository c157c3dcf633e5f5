/**
 * {@code ringtail cluster}: a cluster on this machine, one process per node, to try Ringtail and to break it. Its state
 * is in files under one directory, so that later commands find the cluster again.
 *
 * <p>May use the client side of the protocol. Start reading at {@link io.ringtail.server.local.LocalCluster}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.local;

import org.jspecify.annotations.NullMarked;
