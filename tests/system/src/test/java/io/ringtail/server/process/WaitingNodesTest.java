package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.local.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a node that is told to join says to the person who has started it: that it is ready when it is, and else what is
 * wrong.
 */
final class WaitingNodesTest {
    private static final int NODE_PORT_DISTANCE = 10_000;
    private static final Duration TIMEOUT = Patience.LIMIT;

    private static ServerProcess launch(Path data, int port, String... options) throws IOException {
        String[] all = new String[options.length + 4];
        System.arraycopy(options, 0, all, 0, options.length);
        all[options.length] = "--node-port";
        all[options.length + 1] = Integer.toString(port + NODE_PORT_DISTANCE);
        all[options.length + 2] = "--memory-limit";
        all[options.length + 3] = "64mb";
        return ServerProcess.launchAt(port, Map.of(), List.of(), data.resolve("node-" + port), all);
    }

    private static void awaitSaid(ServerProcess server, String text) {
        await(text).atMost(TIMEOUT).untilAsserted(() -> assertThat(server.output()).anyMatch(line -> line.contains(text)));
    }

    @Test
    void aNodeIsReadyWhenItCanServeAndSaysWhatItWaitsForUntilThen(@TempDir Path data) throws Exception {
        int[] ports = FreePorts.several(4);
        String nodes = "127.0.0.1:" + (ports[0] + NODE_PORT_DISTANCE);
        try (ServerProcess first = launch(data, ports[0]);
                ServerProcess second = launch(data, ports[1], "--join", nodes);
                ServerProcess misled = launch(data, ports[2], "--join", "127.0.0.1:" + ports[0]);
                ServerProcess stranger = launch(data, ports[3], "--join", nodes, "--cluster-secret", "other")) {
            awaitSaid(first, "Ready.");
            awaitSaid(second, "Ready.");
            try (WireClient wire = new WireClient("127.0.0.1", ports[1])) {
                assertThat(wire.text("SET", "key", "value")).isEqualTo("OK");
                assertThat(wire.text("GET", "key")).isEqualTo("value");
            }
            awaitSaid(misled, "127.0.0.1:" + ports[0] + " (that port is for clients");
            awaitSaid(stranger, "Waiting for a member of the cluster to let this node in: " + nodes + " (it refuses this node: only one of the two has a cluster secret)");
            assertThat(misled.output()).noneMatch(line -> line.startsWith("Ready."));
            assertThat(stranger.output()).noneMatch(line -> line.startsWith("Ready."));
        }
    }
}
