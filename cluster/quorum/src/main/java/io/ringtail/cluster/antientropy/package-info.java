/**
 * Anti-entropy: replicas compare their data all the time and repair what differs. Each node keeps a hash for every
 * small range of the ring. If the hashes of two nodes differ, they narrow the difference down to single keys and
 * exchange those.
 *
 * <p>The package does not decide who is a replica: callers name the member, the range and the keys. Uses the engine and
 * {@code cluster.flaw}, {@code message}, {@code topology}, {@code ring}, {@code settle}, {@code transport},
 * {@code changes} and {@code replica}.
 *
 * <p>Start reading at {@link io.ringtail.cluster.antientropy.AntiEntropy}, which schedules the comparisons;
 * {@link io.ringtail.cluster.antientropy.RangeRepair} is one of them. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.antientropy;

import org.jspecify.annotations.NullMarked;
