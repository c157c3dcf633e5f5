package io.ringtail.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.data.MachineAddress.Candidate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MachineAddressTest {
    /** Words such as {@code eth0=10.0.0.7}, with a {@code !} behind the name of an interface that is down. */
    private static String best(String... addresses) throws UnknownHostException {
        List<Candidate> candidates = new ArrayList<>();
        for (String each : addresses) {
            String name = each.substring(0, each.indexOf('='));
            candidates.add(new Candidate(name.replace("!", ""), !name.endsWith("!"), InetAddress.getByName(each.substring(each.indexOf('=') + 1))));
        }
        return MachineAddress.best(candidates);
    }

    @Test
    void networksOfContainersAndVirtualMachinesLeadNowhere() throws UnknownHostException {
        for (String inner : List.of("docker0", "br-0123456789ab", "veth12", "virbr0", "vboxnet0", "cni0", "lxcbr0", "podman1")) {
            assertThat(best("lo=127.0.0.1", inner + "=172.17.0.1", "enp3s0=192.168.7.5")).as(inner).isEqualTo("192.168.7.5");
            assertThat(best(inner + "=172.17.0.1", "lo=127.0.0.1")).as("%s alone", inner).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void aBridgeThatAMachineIsOnTheNetworkByIsAnInterfaceLikeOthers() throws UnknownHostException {
        assertThat(best("docker0=172.17.0.1", "br0=10.1.2.3")).isEqualTo("10.1.2.3");
        assertThat(best("lo=127.0.0.1", "eth0=172.17.0.2")).as("within a container").isEqualTo("172.17.0.2");
    }

    @Test
    void interfacesThatAreDownAndAddressesOfOneLinkDoNotCount() throws UnknownHostException {
        assertThat(best("eth0!=10.0.0.1", "eth1=fe80::1", "eth1=169.254.1.1", "eth2=10.0.0.3")).isEqualTo("10.0.0.3");
        assertThat(best("eth0!=10.0.0.1")).isEqualTo("127.0.0.1");
        assertThat(best()).isEqualTo("127.0.0.1");
    }

    @Test
    void aNetworkOfItsOwnGoesBeforeATunnelAndTheOldFormOfAddressBeforeTheNew() throws UnknownHostException {
        assertThat(best("wg0=10.9.0.1", "eth0=fd00::2", "eth0=10.0.0.1", "eth1=10.0.0.2")).isEqualTo("10.0.0.1");
        assertThat(best("wg0=10.9.0.1", "eth0=fd00::2")).isEqualTo("fd00:0:0:0:0:0:0:2");
        assertThat(best("wg0=10.9.0.1")).isEqualTo("10.9.0.1");
    }

    /** Whatever other networks the machine has, such as one for containers. */
    @Test
    void theAddressIsTheOneThatAMemberIsReachedFrom() throws IOException {
        InetSocketAddress unreachable = new InetSocketAddress("10.0.0.8", 1);
        InetSocketAddress itself = new InetSocketAddress("10.0.0.7", 1);
        InetSocketAddress member = new InetSocketAddress("10.9.0.1", 1);
        Map<InetSocketAddress, InetAddress> routes =
                Map.of(itself, InetAddress.getByName("10.0.0.7"), member, InetAddress.getByName("10.9.0.2"));
        assertThat(MachineAddress.towards(List.of(unreachable, itself, member), routes::get)).isEqualTo("10.9.0.2");
    }

    @Test
    void aMemberOnThisMachineSaysNothingOfHowOthersReachIt() throws SocketException {
        String without = MachineAddress.towards(List.of());
        assertThat(MachineAddress.towards(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)))).isEqualTo(without);
        assertThat(MachineAddress.towards(List.of(InetSocketAddress.createUnresolved("nowhere.invalid", 1)))).isEqualTo(without);
    }
}
