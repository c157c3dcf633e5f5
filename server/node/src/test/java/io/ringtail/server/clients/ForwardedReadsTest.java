package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/** Reads that need a worker or much memory, at each of four nodes. One of the nodes lacks each key. */
final class ForwardedReadsTest {
    private static final int NODES = 4;
    private static final int TIMEOUT_MILLIS = 120_000;

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, NODES, "read-timeout", "30000", "write-timeout", "30000");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static void atEachNode(Consumer<Jedis> check) {
        IntStream.range(0, NODES).forEach(node -> at(node, check));
    }

    private static void at(int node, Consumer<Jedis> use) {
        try (Jedis client = new Jedis("127.0.0.1", cluster.port(node), TIMEOUT_MILLIS)) {
            use.accept(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"spread:", "{tagged}:"})
    void aPipelineGetsRepliesOfAllSizesInOrder(String prefix) {
        int[] sizes = {10, 5_000, 3, 70_000, 300_000, 20, 1_500_000, 20_000};
        List<String> values = IntStream.range(0, 3 * sizes.length)
                .mapToObj(i -> i + "x".repeat(sizes[i % sizes.length]))
                .toList();
        at(0, client -> IntStream.range(0, values.size()).forEach(i -> client.set(prefix + i, values.get(i))));

        atEachNode(client -> {
            Pipeline pipeline = client.pipelined();
            IntStream.range(0, values.size()).forEach(i -> pipeline.get(prefix + i));
            assertThat(pipeline.syncAndReturnAll().equals(values))
                    .as("the replies are the values")
                    .isTrue();
        });
    }

    /** A hash with a huge value is not packed, so it is walked page by page. */
    @Test
    void aLongWalkBehindAWriteLeavesTheGroupForAWorker() {
        at(0, client -> {
            client.hset("long", IntStream.range(0, 2000).boxed().collect(Collectors.toMap(i -> "f" + i, _ -> "v")));
            client.hset("long", "f0", "v".repeat(70_000));
        });
        atEachNode(client -> {
            long before = workerRuns(client);
            Pipeline pipeline = client.pipelined();
            pipeline.hset("long", "f1", "w");
            Response<Map<String, String>> fields = pipeline.hgetAll("long");
            pipeline.sync();
            assertThat(fields.get()).hasSize(2000).containsEntry("f1", "w");
            assertThat(workerRuns(client)).isGreaterThan(before);
        });
    }

    private static long workerRuns(Jedis client) {
        return Long.parseLong(client.info("stats").replaceAll("(?s).*cold_reads:([0-9]+).*", "$1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 2000, 12_000})
    void aWalkSeesTheWritesBeforeItAndNotThoseBehindIt(int size) {
        String key = "hash" + size;
        Map<String, String> fields =
                IntStream.range(0, size).boxed().collect(Collectors.toMap(i -> "field" + i, i -> "v".repeat(100) + i));
        at(0, client -> client.hset(key, fields));

        atEachNode(client -> {
            Pipeline pipeline = client.pipelined();
            pipeline.hset(key, "more", "1");
            Response<Map<String, String>> with = pipeline.hgetAll(key);
            pipeline.hdel(key, "more");
            Response<Map<String, String>> without = pipeline.hgetAll(key);
            pipeline.sync();
            assertThat(with.get().get("more")).isEqualTo("1");
            assertThat(without.get().equals(fields))
                    .as("the reply has the fields")
                    .isTrue();
        });
    }
}
