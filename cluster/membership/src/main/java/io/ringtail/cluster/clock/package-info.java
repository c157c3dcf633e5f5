/**
 * The hybrid logical clock that gives every write its version. It never goes back. Pure: the caller passes the time in.
 * Uses nothing of Ringtail.
 *
 * <p>Start reading at {@link io.ringtail.cluster.clock.HybridLogicalClock}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.clock;

import org.jspecify.annotations.NullMarked;
