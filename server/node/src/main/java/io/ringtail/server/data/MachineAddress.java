package io.ringtail.server.data;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address by which other machines reach this one, as far as it can be known without being told: the one that this
 * machine reaches a member of the cluster from, or else that of an interface to a network. Stateless.
 */
final class MachineAddress {
    static final String LOOPBACK = "127.0.0.1";

    /**
     * Networks within this machine, for containers and virtual machines: others have interfaces of the same addresses,
     * and reach themselves by them.
     */
    private static final Pattern INNER = Pattern.compile(
            "(docker|podman|veth|virbr|vnet|vboxnet|vmnet|cni|flannel|cali|cilium|lxc|lxd|kube|nodelocal|dummy|ifb).*|br-[0-9a-f]{12}");

    /** Networks laid over others: where a machine has one of its own as well, that is nearer. */
    private static final Pattern TUNNEL = Pattern.compile("(tun|tap|wg|ppp|tailscale|zt|ipsec|gre|sit).*");

    private MachineAddress() {}

    /** An address of this machine. */
    record Candidate(String interfaceName, boolean isUp, InetAddress address) {
        private boolean isReachable() {
            return isUp && !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress()
                    && !INNER.matcher(interfaceName).matches();
        }

        private int rank() {
            return (TUNNEL.matcher(interfaceName).matches() ? 2 : 0) + (address instanceof Inet4Address ? 0 : 1);
        }
    }

    /**
     * The address to announce.
     *
     * @param members where other members are, or may be; the first that this machine has a way to counts
     */
    static String towards(List<InetSocketAddress> members) throws SocketException {
        return towards(members, MachineAddress::localAddress);
    }

    /** @param routes where a connection to another machine would begin; null when there is no way to it */
    static String towards(List<InetSocketAddress> members, Function<InetSocketAddress, @Nullable InetAddress> routes)
            throws SocketException {
        for (InetSocketAddress member : members) {
            InetAddress local = routes.apply(member);
            // One on this machine, or one that announces an address that this machine has as well, says nothing.
            if (local != null && !local.isLoopbackAddress() && !local.isAnyLocalAddress() && !local.equals(member.getAddress())) {
                return text(local);
            }
        }
        List<Candidate> candidates = new ArrayList<>();
        for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            for (InetAddress address : Collections.list(each.getInetAddresses())) {
                candidates.add(new Candidate(each.getName(), each.isUp(), address));
            }
        }
        return best(candidates);
    }

    /**
     * The best of this machine's addresses: the first of an interface that is up and leads out of the machine, rather
     * of IPv4; the loopback one when there is none. Pure.
     */
    static String best(List<Candidate> candidates) {
        return candidates.stream()
                .filter(Candidate::isReachable)
                .min(Comparator.comparingInt(Candidate::rank))
                .map(best -> text(best.address()))
                .orElse(LOOPBACK);
    }

    /**
     * Where a connection to {@code member} would begin, as the system's routes have it; null when it knows no way. A
     * datagram socket that is connected asks for just that, and sends nothing.
     */
    private static @Nullable InetAddress localAddress(InetSocketAddress member) {
        if (member.isUnresolved()) {
            return null;
        }
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(member);
            return socket.getLocalAddress();
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    /** Without the name of an interface, which is this machine's own affair. */
    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        int scope = text.indexOf('%');
        return scope < 0 ? text : text.substring(0, scope);
    }
}
