/**
 * The consistent-hash ring of one epoch: for each partition the members that store it, in order of preference. Computed
 * once from the topology. Immutable and pure; uses {@code cluster.topology} and {@code cluster.flaw} only.
 *
 * <p>Start reading at {@link io.ringtail.cluster.ring.Ring}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.ring;

import org.jspecify.annotations.NullMarked;
