package io.ringtail.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.SmallDisk;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What all nodes suffer alike takes none of them out of service. */
class HealthTest {
    @TempDir
    Path directory;

    private LocalCluster cluster;
    private int keys;

    private String ask(int node, String... command) throws IOException {
        try (WireClient wire = new WireClient("127.0.0.1", cluster.port(node))) {
            return wire.text(command);
        }
    }

    private void awaitReadiness(int node, String text) {
        await().atMost(Patience.LIMIT)
                .untilAsserted(() -> assertThat(ask(node, "RT.READY")).matches(text));
    }

    private void endStart(int node) {
        cluster.server(node).services().ready().set(true);
    }

    /** Takes all room, and writes until the node has noticed. */
    private void fill(SmallDisk disk, int node) throws IOException {
        byte[] block = new byte[48 << 10];
        new Random(node).nextBytes(block);
        try (OutputStream out = Files.newOutputStream(disk.path().resolve("filler"))) {
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
        String value = Base64.getEncoder().encodeToString(block);
        await().atMost(Patience.LIMIT).pollInterval(Duration.ofMillis(5)).until(() -> {
            ask(node, "SET", "key" + keys++, value);
            return cluster.store(node).refusal() != null;
        });
    }

    @Test
    void fullNodeIsReadyUnlessOthersServeBetter() throws Exception {
        try (SmallDisk first = new SmallDisk(directory.resolve("node0"), "size=32m");
                SmallDisk second = new SmallDisk(directory.resolve("node1"), "size=32m");
                LocalCluster started = LocalCluster.start(directory, 3, "partitions", "8", "warm-up-max", "0")) {
            cluster = started;
            endStart(0);
            fill(first, 0);
            // The others are still starting, which only their answers tell.
            awaitReadiness(0, "READY");

            endStart(1);
            endStart(2);
            awaitReadiness(0, ".*NOTREADY.*disk is full.*");

            fill(second, 1);
            for (int node = 0; node < 3; node++) {
                awaitReadiness(node, "READY");
            }
        }
    }

    @Test
    void singleNodeWithAFullDiskIsReady() throws Exception {
        try (SmallDisk disk = new SmallDisk(directory.resolve("node0"), "size=32m");
                LocalCluster started = LocalCluster.start(directory, 1, "partitions", "8", "warm-up-max", "0")) {
            cluster = started;
            endStart(0);
            fill(disk, 0);
            awaitReadiness(0, "READY");
        }
    }

    @Test
    void nodesThatStartWithoutADeadMemberGetReadyThoughNoKeyCanBeRead() throws Exception {
        try (LocalCluster started =
                LocalCluster.start(directory, 3, "partitions", "8", "warm-up-max", "0", "read-consistency", "ALL")) {
            cluster = started;
            awaitReadiness(0, ".*NOTREADY.*starting.*");
            cluster.stop(2);
            IntStream.range(0, 2).forEach(node -> awaitReadiness(node, "READY"));
        }
    }
}
