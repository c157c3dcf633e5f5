package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Settings;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes 0 and 1 are in one data center, and nodes 2 and 3 in the same or another. The default keyspace is strict. */
class ReadinessInCutTest {
    private static final int NODES = 4;

    @TempDir
    Path directory;

    private LocalCluster cluster;

    private void start(String secondDatacenter, int replicas, String keyspace) throws IOException {
        cluster = LocalCluster.start(directory, 1, "datacenter", "dc1", "partitions", "8", "metrics-port", "auto");
        for (int node = 1; node < NODES; node++) {
            cluster.add("datacenter", node < 2 ? "dc1" : secondDatacenter, "partitions", "8");
        }
        cluster.awaitShared();
        awaitReply(0, "RT.KEYSPACE SET aa: " + keyspace, "OK");
        cluster.await(
                "the keyspace",
                () -> IntStream.range(0, NODES)
                        .allMatch(node -> isPlaced(cluster.node(node).ring(), replicas)));
        // Node 1 is left starting.
        for (int node : new int[] {0, 2, 3}) {
            cluster.server(node).services().ready().set(true);
            awaitReply(node, "RT.READY", "READY");
        }
    }

    private static boolean isPlaced(Ring ring, int replicas) {
        Keyspace keyspace = ring.topology().keyspaces().getLast();
        return !keyspace.prefix().isEmpty()
                && IntStream.range(0, ring.topology().partitions())
                        .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                        .allMatch(set -> set.count() == replicas && !set.isJoint());
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    private void cutInHalves() {
        for (int pair = 0; pair < 4; pair++) {
            cluster.view(pair / 2).faults().cut(cluster.node(2 + pair % 2).selfId());
        }
        cluster.await(
                "the cut",
                () -> IntStream.range(0, NODES * NODES).allMatch(pair -> {
                    int from = pair / NODES;
                    int to = pair % NODES;
                    return from / 2 == to / 2
                            || !cluster.node(from)
                                    .leadership()
                                    .reaches(cluster.node(to).selfId());
                }));
        awaitReply(0, "RT.READY STRICT", ".*NOTREADY.*");
        awaitReply(2, "RT.READY STRICT", ".*NOTREADY.*");
    }

    private String ask(int node, String command) throws IOException {
        try (WireClient wire = new WireClient("127.0.0.1", cluster.port(node))) {
            return wire.text(command.split(" "));
        }
    }

    private void awaitReply(int node, String command, String pattern) {
        await().atMost(Patience.LIMIT)
                .untilAsserted(() -> assertThat(ask(node, command)).matches(pattern));
    }

    private String probe(String uri) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", cluster.server(0).webPort(Settings.METRICS_PORT))) {
            socket.getOutputStream().write(("GET " + uri + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void localLevelsKeepBothSidesReadyForClientsButNotForRestarts() throws IOException {
        start("dc2", 4, "replication-factor dc1:2,dc2:2 read-consistency LOCAL_QUORUM write-consistency LOCAL_QUORUM");
        assertThat(ask(1, "RT.READY KEYSPACE aa:")).contains("starting");
        cutInHalves();

        for (int node = 0; node < NODES; node++) {
            awaitReply(node, "RT.READY", "READY");
            assertThat(ask(node, "RT.READY KEYSPACE aa:")).isEqualTo("READY");
            assertThat(ask(node, "RT.READY KEYSPACE other:")).contains("NOTREADY");
            awaitReply(node, "SET aa:k v", "OK");
        }
        assertThat(ask(0, "RT.READY KEYSPACE")).contains("syntax");
        assertThat(probe("/readyz")).endsWith("503");
        assertThat(probe("/readyz?keyspace=")).endsWith("503");
        assertThat(probe("/readyz?keyspace=aa%3A")).endsWith("200");
        assertThat(probe("/readyz?keyspace=%x")).endsWith("400");
        assertThat(Tools.ringtail("health", "--port", cluster.port(0))).isOne();
        assertThat(Tools.ringtail("health", "--port", cluster.port(0), "--keyspace", "aa:"))
                .isZero();

        cluster.cutOff(0);
        awaitReply(0, "RT.READY KEYSPACE aa:", ".*NOTREADY.*");
    }

    @Test
    void strictKeyspaceCountsOnlyIfItIsNamed() throws IOException {
        start("dc2", 2, "replication-factor dc1:2");
        cutInHalves();

        awaitReply(0, "RT.READY KEYSPACE aa:", "READY");
        assertThat(ask(0, "RT.READY")).contains("NOTREADY");
        assertThat(ask(2, "RT.READY KEYSPACE aa:")).contains("NOTREADY");
    }

    @Test
    void localLevelIsNotServedWithoutLocalReplicas() throws IOException {
        start("dc2", 2, "replication-factor dc1:2 read-consistency LOCAL_ONE write-consistency LOCAL_ONE");

        assertThat(ask(2, "GET aa:k")).contains("NOREPLICAS");
        assertThat(ask(2, "RT.READY KEYSPACE aa:")).contains("NOTREADY");
        assertThat(ask(0, "RT.READY KEYSPACE aa:")).isEqualTo("READY");
    }

    @Test
    void loneNodeIsReadyOnlyForItsSloppyKeyspaceAndOnlyIfItHasStarted() throws IOException {
        start("dc1", 3, "quorum sloppy");
        cutInHalves();
        assertThat(ask(0, "RT.READY")).isEqualTo("READY");
        cluster.cutOff(1);

        awaitReply(0, "RT.READY", ".*NOTREADY.*");
        assertThat(ask(0, "RT.READY KEYSPACE aa:")).isEqualTo("READY");
        assertThat(ask(1, "RT.READY KEYSPACE aa:")).contains("starting");
    }
}
