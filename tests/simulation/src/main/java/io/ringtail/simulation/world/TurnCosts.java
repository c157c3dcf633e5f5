package io.ringtail.simulation.world;

/**
 * For how long its work keeps a {@link SimulatedLoop} busy. Whatever arrives meanwhile is the loop's next turn, so a
 * loaded node batches as a server does. Immutable.
 *
 * @param commandNanos for each command of a client
 * @param messageNanos for each message from another node
 * @param socketNanos for each read and each write of a socket
 */
public record TurnCosts(long commandNanos, long messageNanos, long socketNanos) {
    /** Ten times what a server takes, as the simulated network is about ten times slower than the loopback interface. */
    public static final TurnCosts OF_SERVER = new TurnCosts(80_000, 30_000, 60_000);
}
