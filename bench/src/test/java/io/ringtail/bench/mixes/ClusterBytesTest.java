package io.ringtail.bench.mixes;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.bench.mixes.BytesPerOperationTest.Bounds;
import io.ringtail.embed.Ringtail;
import io.ringtail.embed.RingtailCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;

/**
 * What three nodes log for one operation of each mix, how often they write to each other, and what they keep. These are
 * counts.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClusterBytesTest {
    private static final int NODES = 3;
    private static final int PATIENCE_MILLIS = 60_000;

    /** The nodes together may log so much for any operation, or so many times what as many Redis servers log. */
    private static final int LOGGED_BYTES_MAX = 700;

    private static final int TIMES_REDIS_MAX = 3;

    /** With fewer keys than a single node gets, checkpoints fall into the few operations that are measured. */
    private static final int FURTHER_DIVISOR = 20;

    /** What three servers of Redis 8.8 take above their idle memory. The other mixes have next to no data. */
    private static final Map<String, Integer> REDIS_MEGABYTES = Map.ofEntries(
            entry("cache", 3651),
            entry("sessions", 313),
            entry("leaderboard", 108),
            entry("timelines", 821),
            entry("job-queue", 211),
            entry("counters", 55),
            entry("wide-hashes", 87),
            entry("followers", 95),
            entry("events", 76),
            entry("blobs", 1691));

    /** A node may take 100 MB beyond three times Redis' memory. Its heap and compiled code need the rest of that. */
    private static final int FURTHER_MEGABYTES_MAX = 40;

    /**
     * The median of these counts. A replica that is behind still logs the fill, or an earlier mix, during the first
     * window. The speed of the machine decides how much of that is left.
     */
    private static final int WINDOWS = 3;

    /** More windows than these with an election are a fault of their own. */
    private static final int WINDOWS_WITH_ELECTIONS_MAX = 12;

    private static final int CLIENTS = 50;
    private static final int OPERATIONS = 16_000;
    private static final double SOCKET_WRITES_MAX = 0.35;

    private RingtailCluster cluster;

    @BeforeAll
    void start() {
        cluster = Ringtail.builder()
                .setting("memory-limit", "2gb")
                .setting("read-timeout", Integer.toString(PATIENCE_MILLIS))
                .setting("write-timeout", Integer.toString(PATIENCE_MILLIS))
                .setting("peer-timeout", Integer.toString(PATIENCE_MILLIS))
                .startCluster(NODES);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static Jedis connect(Ringtail node) {
        return new Jedis(node.uri(), PATIENCE_MILLIS);
    }

    private LongStream ofEachNode(String field) {
        return cluster.nodes().stream().mapToLong(node -> {
            try (Jedis client = connect(node)) {
                return client.info("everything")
                        .lines()
                        .filter(line -> line.startsWith(field + ":"))
                        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
                        .findFirst()
                        .orElseThrow();
            }
        });
    }

    /** The checkpoints of other mixes must not count. Nor must their writes, which one replica may still lack. */
    private long memoryBytesOfFill(SmallMix mix) throws IOException {
        try (Jedis client = connect(cluster.node(0))) {
            client.flushAll();
        }
        await().atMost(Duration.ofMillis(PATIENCE_MILLIS))
                .until(() -> ofEachNode("resident_collections").sum() == 0);
        long[] before = ofEachNode("memtable_bytes").toArray();
        mix.fill();
        long[] after = ofEachNode("memtable_bytes").toArray();
        long leastGrowth = IntStream.range(0, NODES)
                .mapToLong(node -> after[node] - before[node])
                .min()
                .orElseThrow();
        return NODES * leastGrowth + ofEachNode("resident_collections_bytes").sum();
    }

    private interface Load {
        void run() throws IOException;
    }

    /**
     * The median growth of a field in windows without an election. Leaders move to the node of a busy client and back,
     * at times that the machine's speed decides. One election logs as much as a thousand operations.
     */
    private long growthOf(String field, Load window) throws IOException {
        long[] growths = new long[WINDOWS];
        for (int counted = 0, disturbed = 0; counted < WINDOWS; ) {
            long termChanges = ofEachNode("cluster_term_changes").sum();
            long before = ofEachNode(field).sum();
            window.run();
            growths[counted] = ofEachNode(field).sum() - before;
            if (ofEachNode("cluster_term_changes").sum() == termChanges) {
                counted++;
            } else {
                assertThat(++disturbed).as("windows with elections").isLessThanOrEqualTo(WINDOWS_WITH_ELECTIONS_MAX);
            }
        }
        Arrays.sort(growths);
        return growths[WINDOWS / 2];
    }

    static List<Bounds> mixes() {
        return BytesPerOperationTest.BOUNDS;
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void operationsLogAboutTheirOwnBytesAndMemoryFollowsTheData(Bounds bounds) throws IOException {
        int divisor = FURTHER_DIVISOR * bounds.divisor();
        SmallMix mix = new SmallMix(bounds.mix(), divisor, cluster.node(0).port());
        long megabytes = memoryBytesOfFill(mix) * divisor >> 20;
        long logged = growthOf("log_written_bytes", () -> mix.run(bounds.count())) / bounds.count();

        System.out.printf("%-15s logs %6d B on three nodes for an operation%n", bounds.mix(), logged);
        long loggedMax = Math.max(LOGGED_BYTES_MAX, (long) (TIMES_REDIS_MAX * NODES * bounds.redisBytes()));
        assertThat(logged).as("logged bytes of " + bounds.mix()).isLessThanOrEqualTo(loggedMax);
        System.out.printf("%-15s takes %5d MB on three nodes for all its keys%n", bounds.mix(), megabytes);
        if (REDIS_MEGABYTES.get(bounds.mix()) instanceof Integer ofRedis) {
            assertThat(megabytes).isLessThanOrEqualTo(TIMES_REDIS_MAX * ofRedis + NODES * FURTHER_MEGABYTES_MAX);
        }
    }

    /** A turn writes once to each peer. The clock ends the turns of cold code early, which the median hides. */
    @ParameterizedTest
    @CsvSource({"cache,1", "hot-counter,1", "sessions,16", "counters,16"})
    void fiftyClientsShareTheSocketWritesBetweenNodes(String name, int pipeline) throws IOException {
        SmallMix mix = new SmallMix(name, 100, cluster.node(0).port());
        int[] ports = cluster.nodes().stream().mapToInt(Ringtail::port).toArray();

        long count = growthOf("peer_socket_writes", () -> mix.runAt(ports, CLIENTS, pipeline, OPERATIONS));

        double writes = (double) count / OPERATIONS;
        System.out.printf("%-15s by %2d takes %.3f socket writes for an operation%n", name, pipeline, writes);
        assertThat(writes).isLessThanOrEqualTo(SOCKET_WRITES_MAX);
    }

    /** A memtable has room for 256 MiB here, and 48 MB pass through a queue of 300 KB. */
    @Test
    void voidDeltasAndFreedPagesLeaveTheMemory() {
        String[] batch = Collections.nCopies(100, "x".repeat(600)).toArray(String[]::new);
        try (Jedis client = connect(cluster.node(0))) {
            for (int i = 0; i < 800; i++) {
                client.rpush("turnover", batch);
                client.ltrim("turnover", -500, -1);
            }
        }

        await().atMost(Duration.ofMillis(PATIENCE_MILLIS))
                .untilAsserted(() -> assertThat(ofEachNode("memtable_bytes")).allMatch(bytes -> bytes < 48 << 20));
    }
}
