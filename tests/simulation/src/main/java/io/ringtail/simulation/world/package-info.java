/**
 * The simulated surroundings of nodes: time, machines, event loops, clocks, disks and the network, driven by one queue
 * of events and one seed.
 *
 * <p>Implements interfaces of the cluster's {@code transport}, {@code topology} and {@code clock}, and uses the
 * simulated disk of the engine. Does not know what messages mean. Start reading at
 * {@link io.ringtail.simulation.world.SimulatedWorld}.
 */
@NullMarked
package io.ringtail.simulation.world;

import org.jspecify.annotations.NullMarked;
