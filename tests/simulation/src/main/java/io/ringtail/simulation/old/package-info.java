/**
 * Runs in which a cluster grows old. A small pool of keys lives many lives, deletions settle and are purged, and
 * members come and go. One client works at a time, so a model knows exactly what each key has to hold.
 *
 * <p>Uses the other packages of the simulation. Start reading at {@link io.ringtail.simulation.old.OldRun}.
 */
@NullMarked
package io.ringtail.simulation.old;

import org.jspecify.annotations.NullMarked;
