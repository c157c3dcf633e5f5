package io.ringtail.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.config.Configuration;
import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ReservedAddressesTest {
    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    private static ReservedAddresses reserve(int port, String clusterClientPort) throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("bind", "127.0.0.1");
        configuration.start("port", Integer.toString(port));
        configuration.start("cluster-client-port", clusterClientPort);
        return ReservedAddresses.of(configuration);
    }

    /** As it was before there was such a port: programs that run beside each other go on doing so. */
    @Test
    void aServerDoesWithoutThePortForClusterClientsWhenItIsTaken() throws IOException {
        int port = FreePorts.one();
        int besides = port + 5_000;
        try (ServerSocket other = listen(besides);
                ReservedAddresses reserved = reserve(port, "auto")) {
            assertThat(other.getLocalPort()).isEqualTo(besides);
            assertThat(reserved.port()).isEqualTo(port);
            assertThat(reserved.clusterClientPort()).isEqualTo(port);
            assertThat(reserved.addresses()).hasSize(1);
        }
    }

    @Test
    void oneThatWasGivenHasToBeFreeAndNothingIsLeftTakenWhenItIsNot() throws IOException {
        int port = FreePorts.one();
        try (ServerSocket other = listen(0)) {
            assertThatThrownBy(() -> reserve(port, Integer.toString(other.getLocalPort())))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith("cluster-client-port: cannot listen on 127.0.0.1:" + other.getLocalPort());
        }
        listen(port).close();
    }

    @Test
    void thereMayBeNoneOrAnyFreeOne() throws IOException {
        try (ReservedAddresses reserved = reserve(0, "off")) {
            assertThat(reserved.clusterClientPort()).isEqualTo(reserved.port());
        }
        try (ReservedAddresses reserved = reserve(0, "0")) {
            assertThat(reserved.clusterClientPort()).isPositive().isNotEqualTo(reserved.port());
            assertThat(reserved.addresses()).hasSize(2);
        }
    }
}
