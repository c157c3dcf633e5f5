package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.net.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search over real sockets between nodes. The simulation has the rare orders of events. */
class SearchInClusterTest {
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());
    private static final int KEYS = 60;

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private final Map<String, Integer> numbers = new TreeMap<>();

    private static String ask(LocalCluster cluster, int node, String line) throws IOException {
        try (RawClient client = new RawClient(cluster.port(node))) {
            return client.ask(line.split(" "));
        }
    }

    /** Some hashes are so large that their fields are records of their own. */
    private void change(LocalCluster cluster, int node) throws IOException {
        String key = "d:" + random.nextInt(KEYS);
        if (random.nextInt(4) == 0) {
            assertThat(ask(cluster, node, "DEL " + key)).startsWith(":");
            numbers.remove(key);
        } else {
            int number = random.nextInt(1_000_000);
            String filler = "x".repeat(random.nextBoolean() ? 1 : 3000);
            assertThat(ask(cluster, node, "HSET " + key + " n " + number + " filler " + filler))
                    .startsWith(":");
            numbers.put(key, number);
        }
    }

    private void assertFindsAll(LocalCluster cluster, int node) throws IOException {
        String rows = numbers.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(row -> ", $" + row.getKey() + ", [$n, $" + row.getValue() + "]")
                .collect(Collectors.joining());
        assertThat(ask(cluster, node, "FT.SEARCH i * SORTBY n RETURN 1 n LIMIT 0 " + KEYS))
                .as("at node %d, seed %d", node, SEED)
                .isEqualTo("[:" + numbers.size() + rows + "]");
    }

    @Test
    void aReplicaThatMissedWritesCatchesUpAndAMinorityRefuses() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "hint-bytes-max", "0", "repair-interval", "0")) {
            long epoch = cluster.node(0).ring().epoch();
            change(cluster, 0);
            assertThat(ask(cluster, 1, "FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC"))
                    .isEqualTo("+OK");
            assertThat(cluster.node(0).ring().epoch()).isEqualTo(epoch);
            for (int i = 0; i < 30; i++) {
                change(cluster, random.nextInt(3));
                assertFindsAll(cluster, random.nextInt(3));
            }

            cluster.cutOff(2);
            for (int i = 0; i < 30; i++) {
                change(cluster, random.nextInt(2));
            }
            assertFindsAll(cluster, 0);
            assertThat(ask(cluster, 2, "FT.SEARCH i *")).startsWith("-NOREPLICAS");

            cluster.mend();
            assertFindsAll(cluster, 2);
        }
    }

    @Test
    void eachKeyCountsOnceWhileANodeJoinsAndCursorsAreReadAnywhere() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 2, "replication-factor", "1")) {
            assertThat(ask(cluster, 0, "FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC"))
                    .isEqualTo("+OK");
            for (int i = 0; i < 2 * KEYS; i++) {
                change(cluster, 0);
            }
            assertFindsAll(cluster, 1);
            cluster.add("replication-factor", "1");
            assertFindsAll(cluster, 0);
            cluster.awaitShared();
            assertFindsAll(cluster, 2);
            assertThat(ask(cluster, 1, "FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT 0 AS c"))
                    .endsWith("[$c, $" + numbers.size() + "]]");

            String page = ask(cluster, 0, "FT.AGGREGATE i * LOAD 1 n SORTBY 1 @n MAX 100 WITHCURSOR COUNT 1");
            String cursor = page.substring(page.lastIndexOf(':') + 1, page.length() - 1);
            int second = numbers.values().stream().sorted().toList().get(1);
            assertThat(ask(cluster, 1, "FT.CURSOR READ i " + cursor))
                    .endsWith("[$n, $" + second + "]], :" + cursor + "]");
            assertThat(ask(cluster, 2, "FT.CURSOR DEL i " + cursor)).isEqualTo("+OK");
            assertThat(ask(cluster, 0, "FT.CURSOR READ i " + cursor)).startsWith("-Cursor not found");

            cluster.cutOff(2);
            assertThat(ask(cluster, 0, "FT.SEARCH i *")).startsWith("-NOREPLICAS");
        }
    }

    @Test
    void scoresAreThoseOfTheWholeIndexAndACursorOutlastsAJoin() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 1, "replication-factor", "1")) {
            assertThat(ask(cluster, 0, "FT.CREATE i SCHEMA t TEXT")).isEqualTo("+OK");
            for (int i = 0; i < KEYS; i++) {
                ask(cluster, 0, "HSET d:" + i + " t " + "dogs,".repeat(i % 7) + "cat body " + "x".repeat(100_000));
            }
            assertThat(ask(cluster, 0, "FT.SYNUPDATE i g hound dogs")).isEqualTo("+OK");
            String search = "FT.SEARCH i hound|cat NOCONTENT WITHSCORES LIMIT 0 " + KEYS;
            String alone = ask(cluster, 0, search);
            String page = ask(cluster, 0, "FT.AGGREGATE i cat ADDSCORES LOAD 2 __key body WITHCURSOR COUNT 7");
            String cursor = page.substring(page.lastIndexOf(':') + 1, page.length() - 1);
            cluster.add("replication-factor", "1");
            cluster.awaitShared();
            assertThat(ask(cluster, 1, search)).startsWith("[:" + KEYS).isEqualTo(alone);
            StringBuilder rows = new StringBuilder(page);
            while (page.endsWith(cursor + "]")) {
                page = ask(cluster, 1, "FT.CURSOR READ i " + cursor);
                rows.append(page);
            }
            assertThat(Pattern.compile("d:\\d+").matcher(rows).results().map(each -> each.group()))
                    .hasSize(KEYS)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aSlowSearchEndsWhileAHashWithoutACountKeepsLosingFields() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 2);
                RawClient slow = new RawClient(cluster.port(0))) {
            String fields =
                    IntStream.range(0, 1000).mapToObj(i -> " f" + i + " TAG").collect(Collectors.joining());
            assertThat(ask(cluster, 0, "FT.CREATE i SCHEMA t TAG" + fields)).isEqualTo("+OK");
            ask(cluster, 0, "HSET busy gone 1 filler " + "x".repeat(30_000) + fields);
            ask(cluster, 0, "HPEXPIRE busy 1 FIELDS 1 gone");
            ask(cluster, 0, "HSET calm t a text " + "x".repeat(400_000) + " part " + "x".repeat(100_000) + "y");
            assertThat(ask(cluster, 0, "FT.SEARCH i * LIMIT 0 0")).isEqualTo("[:2]");

            String request = "FT.AGGREGATE i @t:{a} TIMEOUT 0 LOAD 2 text part FILTER contains(@text,@part)";
            FutureTask<String> search = new FutureTask<>(() -> slow.ask(request.split(" ")));
            Thread.ofVirtual().start(search);
            AtomicInteger removed = new AtomicInteger();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        assertThat(ask(cluster, 0, "HDEL busy f" + removed.getAndIncrement()))
                                .isEqualTo(":1");
                        return search.isDone();
                    });

            assertThat(search.resultNow()).isEqualTo("[:1]");
        }
    }
}
