package io.ringtail.server.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Finds the addresses of a name that stands for several nodes. Blocks; safe for concurrent use. */
public final class NameLookUp {
    private NameLookUp() {}

    /**
     * The addresses of the family that the JVM prefers, so that a node with both IPv4 and IPv6 counts once. Empty if
     * there is no such name.
     */
    public static List<InetAddress> addresses(String host) {
        try {
            InetAddress[] all = InetAddress.getAllByName(host);
            return Stream.of(all)
                    .filter(each -> each.getClass() == all[0].getClass())
                    .distinct()
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /**
     * The other nodes behind a name, as hosts to connect to. A name with one address or none stands for itself, so
     * that messages show it as it was configured.
     *
     * @param own where this node listens
     */
    static List<String> others(String host, int port, List<InetSocketAddress> own) {
        List<InetAddress> all = addresses(host);
        List<String> others = all.stream()
                .filter(address -> own.stream().noneMatch(bound -> isServedBy(bound, address, port)))
                .map(InetAddress::getHostAddress)
                .toList();
        return all.size() <= 1 && others.size() == all.size() ? List.of(host) : others;
    }

    private static boolean isServedBy(InetSocketAddress bound, InetAddress address, int port) {
        return bound.getPort() == port
                && (bound.getAddress().equals(address) || (bound.getAddress().isAnyLocalAddress() && isLocal(address)));
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            // The handshake tells a node that it has reached itself.
            return false;
        }
    }
}
