package io.ringtail.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.Server;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostProcessTest {
    @TempDir
    Path directory;

    /** The host of an embedded node keeps the priority of its compilers, so the node must not lower that itself. */
    @Test
    void aNodeThatJoinsWithoutPartitionsAsksItsHostToHaveTheCompilersGiveWay() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        HostProcess host = new HostProcess() {
            @Override
            public void storeDied() {}

            @Override
            public void compilersGiveWay() {
                asked.incrementAndGet();
            }
        };
        try (LocalCluster cluster = LocalCluster.start(directory, 1);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("SET", "key", "value")).isEqualTo("OK");
            int seedPort =
                    cluster.node(0).ring().topology().members().getFirst().nodePort();
            Configuration configuration = new Configuration();
            configuration.start("port", "0");
            configuration.start("node-port", "0");
            configuration.start("bind", "127.0.0.1");
            configuration.start("memory-limit", "64mb");
            configuration.start("warm-up-max", "0");
            configuration.start("partitions", "64");
            configuration.start("data-dir", directory.resolve("joining").toString());
            configuration.start("join", "127.0.0.1:" + seedPort);
            ClusterDataSource data = ClusterDataSource.open(configuration, host);
            try (Server server = new Server(configuration, data, DataCommands::register)) {
                assertThat(server.open()).isPositive();
                cluster.await("the node to ask its host", () -> asked.get() > 0);
            }
        }
    }
}
