/**
 * What the cluster needs from its surroundings: links to other members, timers, threads for blocking work. A server
 * implements these interfaces with sockets and event loops, a simulation with a queue of events and a seed.
 * {@link io.ringtail.cluster.transport.Calls} matches answers to requests and times requests out. {@code Pings} and
 * {@code Pairing} are the rules of links that both implementations follow.
 *
 * <p>Uses {@code cluster.message} and {@code cluster.topology}. Start reading at
 * {@link io.ringtail.cluster.transport.Transport}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.transport;

import org.jspecify.annotations.NullMarked;
