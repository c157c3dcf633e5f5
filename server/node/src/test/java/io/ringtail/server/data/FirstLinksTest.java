package io.ringtail.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstLinksTest {
    private static Member at(long id, ServerSocket clients) {
        return new Member(id, clients.getInetAddress().getHostAddress(), 1, clients.getLocalPort(), 1, "", "");
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    /** A node that is started together with all others, or while one is down, is to be fast as soon as it can. */
    @Test
    void aNodeIsNotNeededWhenThereAreOthersAndEachServes() throws IOException {
        try (ServerSocket first = listen();
                ServerSocket second = listen()) {
            List<Member> others = List.of(at(1, first), at(2, second));
            assertThat(FirstLinks.isNotNeeded(others)).isTrue();
            second.close();
            assertThat(FirstLinks.isNotNeeded(others)).isFalse();
        }
        assertThat(FirstLinks.isNotNeeded(List.of())).as("alone").isFalse();
    }
}
