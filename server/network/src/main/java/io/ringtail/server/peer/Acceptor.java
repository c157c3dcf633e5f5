package io.ringtail.server.peer;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.ringtail.cluster.transport.Pairing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node port: takes connections, holds their handshakes, and gives those that pass to the loop they are for.
 *
 * <p>One per {@link PeerNetwork}. Confined to the control loop, but {@link #open} and {@link #close}, which the
 * server's own thread calls.
 *
 * <p>Strangers get little: {@value #UNKNOWN_MAX} connections that have not said who they are, of which the oldest goes
 * when another comes; each of them {@code handshakeMillis} and a few hundred bytes. Nodes that pass get
 * {@value #PER_PEER_MAX} each, {@value #KNOWN_MAX} in all.
 */
final class Acceptor {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

    private static final int UNKNOWN_MAX = 64;
    /** Twice what a node with the most event loops has: those before a restart may still be there. */
    private static final int PER_PEER_MAX = 258;

    private static final int KNOWN_MAX = 8192;
    private static final int BACKLOG = 128;

    private final PeerNetwork network;
    private final LoopLinks control;
    private final List<LoopLinks> data;
    private final List<Channel> listening = new ArrayList<>();
    private final Set<Admission> unknown = new LinkedHashSet<>();
    private final Map<Long, Integer> perPeer = new HashMap<>();
    private final Map<LoopLinks, Integer> perLoop = new IdentityHashMap<>();
    private int known;

    Acceptor(PeerNetwork network, LoopLinks control, List<LoopLinks> data) {
        this.network = network;
        this.control = control;
        this.data = data;
    }

    /** Listens; returns the port. @throws IOException naming the address that cannot be listened on */
    int open() throws IOException {
        PeerOptions options = network.options();
        int port = options.port();
        for (String word : options.bind()) {
            boolean optional = word.startsWith("-");
            String host = optional ? word.substring(1) : word;
            InetSocketAddress address =
                    host.equals("*") ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
            var bound = new ServerBootstrap()
                    .group(control.eventLoop(), control.eventLoop())
                    .channel(network.sockets().listening())
                    .option(ChannelOption.SO_BACKLOG, BACKLOG)
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, network.waterMark())
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            accepted(channel);
                        }
                    })
                    .bind(address)
                    .awaitUninterruptibly();
            if (bound.isSuccess()) {
                listening.add(bound.channel());
                port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
                InetAddress at = ((InetSocketAddress) bound.channel().localAddress()).getAddress();
                if (!network.secrets().isRequired() && !network.guard().isOn() && !at.isLoopbackAddress()) {
                    LOG.warn("any node that reaches {} and knows the cluster's name is let in: set cluster-secret", host);
                }
            } else if (!optional) {
                Throwable cause = bound.cause();
                throw new IOException("cannot listen for nodes on " + host + ":" + port + ": "
                        + (cause == null ? "unknown" : cause.getMessage()));
            }
        }
        return port;
    }

    /** Where this node listens, once it is open. */
    List<InetSocketAddress> addresses() {
        return listening.stream().map(channel -> (InetSocketAddress) channel.localAddress()).toList();
    }

    private void accepted(Channel channel) {
        network.metrics().accepted.increment();
        if (unknown.size() >= UNKNOWN_MAX) {
            Admission oldest = unknown.iterator().next();
            unknown.remove(oldest);
            network.metrics().crowdedOut.increment();
            oldest.crowdedOut();
        }
        unknown.add(new Admission(network, this, channel));
    }

    void forget(Admission admission) {
        unknown.remove(admission);
    }

    /** Takes a place for one more connection of the peer's; false when it has enough. */
    boolean enter(long peerId) {
        int connections = perPeer.getOrDefault(peerId, 0);
        if (connections >= PER_PEER_MAX || known >= KNOWN_MAX) {
            return false;
        }
        perPeer.put(peerId, connections + 1);
        known++;
        return true;
    }

    /** The loop that serves a connection. A node that names no loop gets the one that has the fewest connections. */
    LoopLinks serving(Handshake.Purpose purpose, @Nullable LoopName asking) {
        if (purpose == Handshake.Purpose.CONTROL || data.isEmpty()) {
            return control;
        }
        return asking == null
                ? Collections.min(data, Comparator.comparingInt(links -> perLoop.getOrDefault(links, 0)))
                : data.get(Pairing.servingLoop(asking.number(), data.size()));
    }

    /** The loop for a connection that has entered. */
    LoopLinks assign(Handshake.Purpose purpose, @Nullable LoopName asking) {
        LoopLinks chosen = serving(purpose, asking);
        perLoop.merge(chosen, 1, Integer::sum);
        return chosen;
    }

    /** Gives back the place of a connection. */
    void leave(LoopLinks links, long peerId) {
        known--;
        perLoop.merge(links, -1, Integer::sum);
        perPeer.computeIfPresent(peerId, (_, connections) -> connections > 1 ? connections - 1 : null);
    }

    void tick() {
        for (Admission admission : List.copyOf(unknown)) {
            admission.tick();
        }
    }

    /** Takes no more connections; on the server's thread. */
    void close(long timeoutMillis) {
        for (Channel channel : listening) {
            channel.close().awaitUninterruptibly(timeoutMillis);
        }
    }

    /** Ends the handshakes under way; on the control loop. */
    void closeUnknown() {
        for (Admission admission : List.copyOf(unknown)) {
            admission.abandon();
        }
    }
}
