package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SortingParams;
import redis.clients.jedis.resps.ScanResult;

/** Picks and scans of sets and hashes, which take their elements from the header or from buckets in memory. */
class PickedElementsTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster single;

    @AutoClose
    private static LocalCluster three;

    @BeforeAll
    static void start() throws IOException {
        single = LocalCluster.start(directory.resolve("single"), 1);
        three = LocalCluster.start(directory.resolve("three"), 3, "partitions", "16", "warm-up-max", "0");
        three.awaitLeaders();
    }

    private static LocalCluster cluster(int nodes) {
        return nodes == 1 ? single : three;
    }

    private static Jedis client(int nodes) {
        return new Jedis("127.0.0.1", cluster(nodes).port(0), 60_000);
    }

    private static String[] names(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "name" + i).toArray(String[]::new);
    }

    private static void awaitPacked(int nodes, Jedis client, Runnable walk) {
        cluster(nodes).await("a walk needs no worker", () -> {
            String before = workerRuns(client);
            walk.run();
            return workerRuns(client).equals(before);
        });
    }

    private static String workerRuns(Jedis client) {
        return client.info("stats").replaceAll("(?s).*cold_reads:([0-9]+).*", "$1");
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "1, 900", "3, 20", "3, 900"})
    void eachMemberIsPickedOnceAndPoppedOnce(int nodes, int size) {
        String key = "set" + size;
        try (Jedis client = client(nodes)) {
            client.sadd(key, names(0, size));
            awaitPacked(nodes, client, () -> client.smembers(key));
            assertThat(client.srandmember(key, size + 5)).containsExactlyInAnyOrder(names(0, size));
            Set<String> picked = new HashSet<>();
            for (int i = 0; i < 80; i++) {
                List<String> half = client.srandmember(key, size / 2);
                assertThat(half).hasSize(size / 2).doesNotHaveDuplicates();
                picked.addAll(half);
            }
            assertThat(picked).hasSize(size);

            List<String> popped = new ArrayList<>();
            for (int i = 0; i < size / 10; i++) {
                popped.addAll(client.spop(key, 10));
            }

            assertThat(popped).containsExactlyInAnyOrder(names(0, size));
            assertThat(client.exists(key)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void packedFieldsExpireAndKeepTheirExpiriesInACopy(int nodes) {
        long endSeconds = 4_000_000_000L;
        try (Jedis client = client(nodes)) {
            // It grows from a small hash, whose fields move out of the header.
            for (int from = 0; from < 1000; from += 20) {
                client.hset(
                        "hash", Stream.of(names(from, from + 20)).collect(Collectors.toMap(name -> name, _ -> "v")));
                client.hexpireAt("hash", endSeconds, names(from, from + 20));
            }
            awaitPacked(nodes, client, () -> client.hgetAll("hash"));
            client.hpexpire("hash", 50, names(600, 1000));
            assertThat(client.hkeys("hash")).hasSizeBetween(600, 1000);
            cluster(nodes).await("the fields have expired", () -> !client.hexists("hash", "name999"));

            assertThat(client.hkeys("hash")).containsExactlyInAnyOrder(names(0, 600));
            assertThat(client.hrandfield("hash", 700)).containsExactlyInAnyOrder(names(0, 600));
            assertThat(scan(client, "hash")).containsExactlyInAnyOrder(names(0, 600));
            assertThat(client.hlen("hash")).isEqualTo(600);
            client.copy("hash", "{hash}copy", false);
            assertThat(client.hexpireTime("{hash}copy", "name0", "name599", "name600"))
                    .containsExactly(endSeconds, endSeconds, -2L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPopFindsOnlyWhatItsTransactionHasLeft(int nodes) {
        try (Jedis client = client(nodes)) {
            client.sadd("left", names(0, 300));
            Transaction removing = client.multi();
            removing.srem("left", names(3, 300));
            Response<Set<String>> rest = removing.spop("left", 10);
            removing.exec();
            assertThat(rest.get()).containsExactlyInAnyOrder(names(0, 3));

            client.sadd("left", names(0, 300));
            Transaction replacing = client.multi();
            replacing.del("left");
            replacing.sadd("left", names(300, 600));
            Response<Set<String>> ofNext = replacing.spop("left", 10);
            replacing.exec();
            assertThat(ofNext.get()).hasSize(10).isSubsetOf(names(300, 600));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSortByManyKeysLeavesTheEventLoop(int nodes) {
        try (Jedis client = client(nodes)) {
            client.rpush("pushed", names(0, 5000));
            // A copy has no chain, which would send the read to the leader.
            client.copy("pushed", "weighed", false);
            client.set("weight:name77", "-1");
            awaitPacked(nodes, client, () -> client.lrange("weighed", 0, -1));
            String before = workerRuns(client);

            assertThat(client.sortReadonly(
                            "weighed", new SortingParams().by("weight:*").limit(0, 1)))
                    .containsExactly("name77");
            assertThat(workerRuns(client)).isNotEqualTo(before);
        }
    }

    private static List<String> scan(Jedis client, String key) {
        List<String> names = new ArrayList<>();
        String cursor = ScanParams.SCAN_POINTER_START;
        do {
            ScanResult<String> page = client.hscanNoValues(key, cursor, new ScanParams().count(150));
            names.addAll(page.getResult());
            cursor = page.getCursor();
        } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
        return names;
    }
}
