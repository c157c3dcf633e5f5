package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** A long command whose changes fit into one entry needs no chunks, which each replica would log as well. */
final class StoredOnceTest {
    private static final int NODES = 3;

    @Test
    void aLongUnionThatFitsAnEntryLogsAsMuchForEachMemberAsAShortOne(@TempDir Path directory) throws IOException {
        String[] settings = "read-timeout 60000 write-timeout 60000 peer-timeout 60000".split(" ", -1);
        try (LocalCluster cluster = LocalCluster.start(directory, NODES, settings);
                Jedis client = new Jedis("127.0.0.1", cluster.port(0), Patience.MILLIS)) {
            cluster.awaitLeaders();

            double ofShort = loggedForEachMember(cluster, client, 4000);
            double ofLong = loggedForEachMember(cluster, client, 7000);

            assertThat(ofLong).isLessThan(1.3 * ofShort);
        }
    }

    private static double loggedForEachMember(LocalCluster cluster, Jedis client, int count) {
        String source = "source" + count;
        client.sadd(
                source, IntStream.range(0, count).mapToObj(i -> "member:" + i).toArray(String[]::new));
        long before = loggedBytes(cluster, client);
        assertThat(client.sunionstore("union" + count, source)).isEqualTo(count);
        assertThat(client.smembers("union" + count)).isEqualTo(client.smembers(source));
        return (double) (loggedBytes(cluster, client) - before) / count;
    }

    private static long loggedBytes(LocalCluster cluster, Jedis client) {
        assertThat(client.waitReplicas(NODES - 1, 0)).isEqualTo(NODES - 1);
        return IntStream.range(0, NODES)
                .mapToLong(node -> cluster.store(node).statistics().logBytesWritten())
                .sum();
    }
}
