package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys that are there get other numbers of replicas. */
class RecountTest {
    private static List<List<String>> forKeys(String command) {
        return IntStream.range(0, 60).mapToObj(i -> List.of(command.formatted(i).split(" "))).toList();
    }

    @Test
    @Timeout(300)
    void newReplicasGetAllKeysAndNoneThatTheyKeptFromEarlier(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "partitions", "4", "gossip-interval", "100");
                Clients clients = new Clients()) {
            RespSocket client = clients.open(cluster.port(0), "RT.CONSISTENCY WRITE ALL");
            Clients.await(client, "SET linked 1", "OK");
            client.askAll(forKeys("MSET less:%1$s 1 more:stale%1$s 1"));
            assertThat(client.ask("RT.KEYSPACE SET more: replication-factor 1 FORCE")).isEqualTo("OK");
            assertThat(client.askAll(forKeys("SET more:%s 1"))).containsOnly("OK");
            // Here the other nodes still hold more:stale…, in partitions that they keep for other prefixes.
            clients.open(cluster.port(0), "RT.TRANSFERS PAUSE", "RT.KEYSPACE DEL more:",
                    "RT.KEYSPACE SET less: replication-factor 1");
            assertThat(client.ask("RT.KEYSPACE")).contains("1->3", "3->1");
            cluster.await("old copies to go", () -> copies(cluster, "more:stale") == 60);
            client.ask("RT.TRANSFERS RESUME");
            long count = 0;
            while (client.ask("RT.KEYSPACE").contains("->")) {
                assertThat(client.ask("INCR more:count")).isEqualTo(":" + ++count);
            }
            assertThat(client.ask("RT.KEYSPACE")).doesNotContain("more:");
            assertThat(copies(cluster, "more:")).isEqualTo(180);
            assertThat(client.askAll(forKeys("EXISTS less:%s"))).containsOnly(":1");
        }
    }

    private static int copies(LocalCluster cluster, String prefix) {
        int count = 0;
        for (int i = 0; i < 180; i++) {
            try (StoreSession store = cluster.store(i % 3).session()) {
                Key key = new Key().set(0, (prefix + i / 3).getBytes(UTF_8));
                count += store.get(key, new Record(), true) == Lookup.FOUND ? 1 : 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return count;
    }
}
