package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What clients ask each master for, and add up, is there once; by the port that is for such clients. Nodes are more
 * than replicas, so that a master holds no replica of some of its slots.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClusterClientPortTest {
    private static final int NODES = 4;
    private static final int KEYS = 500;

    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, NODES, "partitions", "64");
        cluster.await("all ports to be known to all", () -> IntStream.range(0, NODES)
                .allMatch(node -> cluster.node(node).liveness().states().stream().filter(state -> state.report().clusterClientPort() != 0).count() == NODES));
        try (RespClient client = new RespClient(cluster.port(0))) {
            client.pipeline(IntStream.range(0, KEYS).mapToObj(i -> "SET key:" + i + " value").toArray(String[]::new));
            client.pipeline("EXPIRE key:0 1000", "SADD set a b", "SELECT 1", "SET elsewhere value");
        }
    }

    @AfterAll
    void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private Object askMaster(int node, String command) throws IOException {
        try (RespClient client = new RespClient(cluster.clusterClientPort(node))) {
            return Objects.requireNonNull(client.ask(command), command);
        }
    }

    private Object ask(int node, String command) throws IOException {
        try (RespClient client = new RespClient(cluster.port(node))) {
            return Objects.requireNonNull(client.ask(command), command);
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Object> list(Object reply) {
        return (List<Object>) reply;
    }

    /** By {@code CLUSTER SLOTS}, the slots of the master at a port. */
    private Set<Integer> slots(int port) throws IOException {
        Set<Integer> slots = new TreeSet<>();
        for (Object each : list(ask(0, "CLUSTER SLOTS"))) {
            List<Object> range = list(each);
            if (list(range.get(2)).get(1).equals((long) port)) {
                IntStream.rangeClosed((int) (long) range.get(0), (int) (long) range.get(1)).forEach(slots::add);
            }
        }
        return slots;
    }

    private static int slot(Object key) {
        byte[] bytes = ((String) key).getBytes(StandardCharsets.ISO_8859_1);
        return HashSlot.of(bytes, 0, bytes.length);
    }

    @Test
    void eachMasterTellsTheKeysOfItsSlotsAndAllOfThemTellEachKeyOnce() throws IOException {
        long counted = 0;
        long inInfo = 0;
        List<Object> listed = new ArrayList<>();
        List<Object> walked = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            Set<Integer> slots = slots(cluster.clusterClientPort(node));
            assertThat(slots).hasSize(HashSlot.COUNT / NODES);
            counted += (long) askMaster(node, "DBSIZE");
            inInfo += keysInInfo((String) askMaster(node, "INFO keyspace"));
            List<Object> keys = list(askMaster(node, "KEYS *"));
            assertThat(keys).isNotEmpty().allMatch(key -> slots.contains(slot(key)));
            listed.addAll(keys);
            try (RespClient client = new RespClient(cluster.clusterClientPort(node))) {
                String cursor = "0";
                do {
                    List<Object> page = list(Objects.requireNonNull(client.ask("SCAN " + cursor + " COUNT 7")));
                    cursor = (String) page.get(0);
                    walked.addAll(list(page.get(1)));
                } while (!cursor.equals("0"));
                for (int i = 0; i < 20; i++) {
                    assertThat(slots).contains(slot(client.ask("RANDOMKEY")));
                }
            }
        }
        Set<Object> expected = IntStream.range(0, KEYS).mapToObj(i -> "key:" + i).collect(Collectors.toSet());
        expected.add("set");
        assertThat(counted).isEqualTo(KEYS + 1);
        assertThat(inInfo).isEqualTo(KEYS + 1);
        assertThat(listed).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(walked).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(ask(2, "DBSIZE")).as("all other clients are told of all").isEqualTo(KEYS + 1L);
    }

    private static long keysInInfo(String info) {
        return info.lines().filter(line -> line.startsWith("db0:")).mapToLong(line -> Long.parseLong(line.replaceAll("db0:keys=([0-9]+),.*", "$1"))).sum();
    }

    @Test
    void onlyThereANodeSaysThatItIsOneOfACluster() throws IOException {
        assertThat((String) askMaster(1, "INFO")).contains("cluster_enabled:1\r\n", "redis_mode:cluster\r\n");
        assertThat((String) ask(1, "INFO")).contains("cluster_enabled:0\r\n", "redis_mode:standalone\r\n");
        assertThat(list(askMaster(1, "HELLO 2"))).containsSequence("mode", "cluster");
        assertThat(list(ask(1, "HELLO 2"))).containsSequence("mode", "standalone");
        assertThat(list(askMaster(1, "CONFIG GET cluster-enabled"))).containsExactly("cluster-enabled", "yes");
        assertThat(list(ask(1, "CONFIG GET cluster-enabled"))).containsExactly("cluster-enabled", "no");
    }

    @Test
    void clientsThatWereToldOfThePortForAllFindIt() {
        String[] masters = IntStream.range(0, NODES).mapToObj(node -> "127.0.0.1:" + cluster.clusterClientPort(node)).toArray(String[]::new);
        try (var jedis = Patience.jedisCluster(cluster.port(2))) {
            assertThat(jedis.set("jedis", "value")).isEqualTo("OK");
            assertThat(jedis.del("jedis")).isEqualTo(1);
            assertThat(jedis.getClusterNodes()).containsOnlyKeys(masters);
        }
        try (RedisClusterClient client = RedisClusterClient.create(RedisURI.create("127.0.0.1", cluster.port(0)));
                var connection = client.connect()) {
            assertThat(client.getPartitions()).allMatch(node -> node.is(RedisClusterNode.NodeFlag.UPSTREAM))
                    .extracting(node -> node.getUri().getHost() + ":" + node.getUri().getPort()).containsExactlyInAnyOrder(masters);
            assertThat(connection.sync().dbsize()).isEqualTo(KEYS + 1L);
        }
    }

    @Test
    void redisCliCountsEachKeyOnce() throws Exception {
        Program.assumeInstalled("redis-cli", "redis-tools");
        Program.Result info = Program.run(new byte[0], "redis-cli", "--cluster", "info", "127.0.0.1:" + cluster.clusterClientPort(1));
        assertThat(info.output()).contains("[OK] " + (KEYS + 1) + " keys in " + NODES + " masters.");
        Program.Result check = Program.run(new byte[0], "redis-cli", "--cluster", "check", "127.0.0.1:" + cluster.clusterClientPort(3));
        assertThat(check.output()).contains("[OK] All nodes agree about slots configuration.", "[OK] All 16384 slots covered.").doesNotContain("[ERR]");
    }
}
