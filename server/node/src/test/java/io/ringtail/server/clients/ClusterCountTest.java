package io.ringtail.server.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** {@code DBSIZE} of a cluster, which adds up the counts that its replicas keep. */
final class ClusterCountTest {
    private static final int NODES = 3;
    private static final int KEYS = 3000;

    @Test
    void aCountScansWhatHasChangedAndIsExactWhereReplicasDiffer(@TempDir Path directory) throws IOException {
        String[] settings = "read-timeout 60000 write-timeout 60000 peer-timeout 60000".split(" ", -1);
        try (LocalCluster cluster = LocalCluster.start(directory, NODES, settings);
                Jedis client = new Jedis("127.0.0.1", cluster.port(0), Patience.MILLIS)) {
            client.sendCommand(() -> "RT.CONSISTENCY".getBytes(US_ASCII), "READ", "ALL", "WRITE", "ALL");
            try (Pipeline filling = client.pipelined()) {
                IntStream.range(0, KEYS).forEach(i -> filling.set("key" + i, "v"));
            }
            assertThat(client.dbSize()).isEqualTo(KEYS);
            long scanned = keysScanned(cluster);
            assertThat(scanned).isGreaterThanOrEqualTo(NODES * KEYS);

            client.set("{key0}new", "v");
            assertThat(client.dbSize()).isEqualTo(KEYS + 1);
            assertThat(keysScanned(cluster) - scanned).isBetween(1L, 30L);

            // Each replica has as many keys in the slot as the others, but not the same.
            long hlc = cluster.node(0).clock().nowHlc() + (1 << 20);
            for (int node = 0; node < NODES; node++) {
                write(cluster.store(node), "{key0}only" + node, new Record().setValue(hlc, 1, 0, new byte[1], 0, 1));
            }
            write(cluster.store(2), "key1", new Record().setTombstone(hlc, 1));
            assertThat(client.dbSize()).isEqualTo(KEYS + 1 + NODES - 1);
        }
    }

    private static long keysScanned(LocalCluster cluster) {
        return IntStream.range(0, NODES)
                .mapToLong(node -> cluster.node(node).local().census().keysScanned())
                .sum();
    }

    private static void write(Store store, String key, Record record) {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            session.merge(new Key().set(0, key.getBytes(US_ASCII)), record);
        } finally {
            store.writeLock().unlock();
        }
    }
}
