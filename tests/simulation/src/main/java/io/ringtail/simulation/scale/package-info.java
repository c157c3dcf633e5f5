/**
 * Counts what an operation costs in clusters of any size, without faults and with turns that batch.
 *
 * <p>Uses the other packages of the simulation. Start reading at {@link io.ringtail.simulation.scale.GrownCluster}.
 */
@NullMarked
package io.ringtail.simulation.scale;

import org.jspecify.annotations.NullMarked;
