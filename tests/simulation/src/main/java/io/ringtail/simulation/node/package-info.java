/**
 * The production node in the simulation: the code of the cluster over stores on simulated disks, driven turn by turn as
 * the event loops of a server do it.
 *
 * <p>Uses {@code simulation}, whose node it is, and of the cluster and the engine what a server opens. Start reading at
 * {@link io.ringtail.simulation.node.RunningNode}.
 */
@NullMarked
package io.ringtail.simulation.node;

import org.jspecify.annotations.NullMarked;
