/**
 * {@code ringtail simulate}: whole clusters in one thread, from a seed. Simulated clients read and write while nodes
 * crash, pause, lose links and get wrong clocks. Afterwards checkers compare what the clients saw with what was
 * promised.
 *
 * <p>{@code world} simulates machines, network and time; {@code check} has the checkers; {@code node} is the production
 * node, which clients ask in the Redis protocol. This package drives them. Start reading at {@link io.ringtail.simulation.Simulation}, then
 * {@link io.ringtail.simulation.SimulatedNode}, the interface of a simulated node.
 */
@NullMarked
package io.ringtail.simulation;

import org.jspecify.annotations.NullMarked;
