/**
 * The topology: the members, the owner of each partition and the keyspaces, on which all nodes agree epoch by epoch.
 * Immutable values and pure functions. Uses {@code cluster.message} only, which encodes it.
 *
 * <p>Start reading at {@link io.ringtail.cluster.topology.Topology}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.topology;

import org.jspecify.annotations.NullMarked;
