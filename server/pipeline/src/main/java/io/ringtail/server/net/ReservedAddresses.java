package io.ringtail.server.net;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.loop.Addresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses that a server is to listen on, taken so that no other program listens there, while nobody does yet:
 * sockets that are bound and no more. Confined to the thread that starts the server.
 *
 * @param port the one of all clients; {@link Configuration#NO_PORT} when they have only a Unix socket
 * @param tlsPort 0 for none; the same as {@code port} when all clients need TLS
 * @param clusterClientPort the one of clients that know clusters; the same as {@code port} when they have none of their
 * own
 * @param addresses in the order of the configuration, those of {@code port} first, without those that may be missing
 * and are
 */
record ReservedAddresses(int port, int tlsPort, int clusterClientPort, List<Reserved> addresses)
        implements AutoCloseable {
    static final ReservedAddresses NONE = new ReservedAddresses(0, 0, 0, List.of());

    private static final Logger LOG = LoggerFactory.getLogger(ReservedAddresses.class);
    private static final int PORT_DISTANCE = 5_000;

    /**
     * One of them.
     *
     * @param optional whether the server does without it if need be
     */
    record Reserved(InetSocketAddress address, boolean optional, SocketChannel socket) {}

    /** @throws IOException naming the address that cannot be had */
    static ReservedAddresses of(Configuration configuration) throws IOException {
        List<String> hosts = configuration.words(Settings.BIND);
        List<Reserved> taken = new ArrayList<>();
        int port = configuration.isSocketOnly()
                ? Configuration.NO_PORT
                : take(hosts, configuration.clientPort(), taken);
        int tlsPort = configuration.isTlsOnly() ? port
                : configuration.differs(Settings.TLS_PORT) ? take(hosts, configuration.tlsPort(), taken) : 0;
        String wanted = configuration.text(Settings.CLUSTER_CLIENT_PORT);
        if (wanted.equals("off") || (wanted.equals("auto") && configuration.isSocketOnly())) {
            return new ReservedAddresses(port, tlsPort, port, taken);
        }
        boolean isAuto = wanted.equals("auto");
        int clusterClientPort = isAuto ? besides(port, configuration) : Integer.parseInt(wanted);
        try {
            List<Reserved> more = new ArrayList<>();
            clusterClientPort = take(hosts, clusterClientPort, more);
            taken.addAll(more);
            return new ReservedAddresses(port, tlsPort, clusterClientPort, taken);
        } catch (IOException e) {
            if (!isAuto) {
                close(taken);
                throw new IOException("cluster-client-port: " + e.getMessage(), e);
            }
            LOG.warn("{}: clients that know clusters are sent to port {} like all others, and count every key once for each node;"
                    + " cluster-client-port gives them another", e.getMessage(), port);
            return new ReservedAddresses(port, tlsPort, port, taken);
        }
    }

    /**
     * The port that belongs to one of all clients: at a fixed distance, as that of nodes, and any free one when that
     * was any.
     */
    private static int besides(int port, Configuration configuration) {
        if (configuration.clientPort() == 0) {
            return 0;
        }
        return port + PORT_DISTANCE <= 65535 ? port + PORT_DISTANCE : port - PORT_DISTANCE;
    }

    /**
     * Takes a port at each address; none is left taken when one cannot be had.
     *
     * @param wanted 0 for any free one, the same at each address
     * @return the port
     */
    private static int take(List<String> hosts, int wanted, List<Reserved> taken) throws IOException {
        int port = wanted;
        for (String word : hosts) {
            boolean optional = word.startsWith("-");
            String host = optional ? word.substring(1) : word;
            InetSocketAddress address = host.equals("*") ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
            SocketChannel socket = SocketChannel.open();
            try {
                // What the last server there has left of its connections does not matter. Once the option is taken back
                // nobody else can listen.
                socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address).setOption(StandardSocketOptions.SO_REUSEADDR, false);
                port = ((InetSocketAddress) socket.getLocalAddress()).getPort();
                taken.add(new Reserved(new InetSocketAddress(address.getAddress(), port), optional, socket));
            } catch (IOException | RuntimeException e) {
                socket.close();
                if (!optional) {
                    close(taken);
                    throw refused(address, e);
                }
            }
        }
        return port;
    }

    static IOException refused(InetSocketAddress address, @Nullable Throwable cause) {
        String reason = address.isUnresolved() ? "unknown host" : cause == null ? "unknown reason" : String.valueOf(cause.getMessage());
        return new IOException("cannot listen on " + address.getHostString() + ":" + address.getPort() + ": " + reason, cause);
    }

    /** A TCP address of the server, as {@code host:port}, for clients that have come by the Unix socket. */
    String tcpAddress() {
        if (addresses.isEmpty() || port == Configuration.NO_PORT) {
            return "127.0.0.1:0";
        }
        InetSocketAddress first = addresses.getFirst().address();
        return first.getAddress().isAnyLocalAddress() ? "127.0.0.1:" + port : Addresses.text(first);
    }

    /** Whether it is the port that only clients that know clusters are told of. */
    boolean isForClusterClients(SocketAddress local) {
        return port != clusterClientPort && local instanceof InetSocketAddress inet && inet.getPort() == clusterClientPort;
    }

    /** Gives them back. */
    @Override
    public void close() {
        close(addresses);
    }

    private static void close(List<Reserved> taken) {
        for (Reserved reserved : taken) {
            try {
                reserved.socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
