package io.ringtail.bench.mixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.bench.mixes.BytesPerOperationTest.Bounds;
import io.ringtail.embed.Ringtail;
import io.ringtail.embed.RingtailCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;

/** What three nodes log for one operation of each mix, and what they keep in memory. These are counts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClusterBytesTest {
    private static final int NODES = 3;
    private static final int PATIENCE_MILLIS = 60_000;

    /** The nodes together may log so much for any operation, or so many times what as many Redis servers log. */
    private static final int LOGGED_BYTES_MAX = 700;

    private static final int TIMES_REDIS_MAX = 3;

    /** With fewer keys than a single node gets, checkpoints fall into the few operations that are measured. */
    private static final int FURTHER_DIVISOR = 20;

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

    static List<Bounds> mixes() {
        return BytesPerOperationTest.BOUNDS;
    }

    @ParameterizedTest
    @MethodSource("mixes")
    void anOperationLogsAboutItsOwnBytes(Bounds bounds) throws IOException {
        SmallMix mix = new SmallMix(
                bounds.mix(),
                FURTHER_DIVISOR * bounds.divisor(),
                cluster.node(0).port());
        mix.fill();
        int count = bounds.count();
        long before = ofEachNode("log_written_bytes").sum();
        mix.run(count);
        long logged = (ofEachNode("log_written_bytes").sum() - before) / count;

        System.out.printf("%-15s logs %6d B on three nodes for an operation%n", bounds.mix(), logged);
        assertThat(logged).isLessThanOrEqualTo(Math.max(LOGGED_BYTES_MAX, (long)
                (TIMES_REDIS_MAX * NODES * bounds.redisBytes())));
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
