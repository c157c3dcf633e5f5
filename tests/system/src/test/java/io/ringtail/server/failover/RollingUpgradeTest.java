package io.ringtail.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.ClusterProcesses;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three nodes that speak the protocol of the first release are upgraded one by one under load. Clients of the other
 * nodes are told of no error, nothing is lost, old and new work beside each other, and what only the new ones
 * understand waits for the last.
 *
 * <p>An old node is this program held to the older version: it offers that in its handshakes, writes messages of that
 * version only, and refuses to read any of a newer one.
 */
@Execution(ExecutionMode.CONCURRENT)
final class RollingUpgradeTest {
    private static final Logger LOG = LoggerFactory.getLogger(RollingUpgradeTest.class);
    private static final String NEWEST = Integer.toString(ProtocolVersion.LATEST);
    private static final Map<String, String> OLD = Map.of("JAVA_TOOL_OPTIONS", "-Dringtail.protocol.version=7");
    private static final Duration TIMEOUT = Patience.LIMIT;
    private static final int CLIENT_TIMEOUT_MILLIS = 5_000;

    @Test
    void nodesAreUpgradedOneByOneUnderLoadAndWhatIsNewWaitsForTheLast(@TempDir Path directory) throws Exception {
        List<ClusterLoad> loads = new ArrayList<>();
        try (ClusterProcesses cluster = ClusterProcesses.patient(directory, 3, "--keyspace", Settling.ONE)) {
            for (int node = 0; node < 3; node++) {
                cluster.environment(node, OLD);
            }
            cluster.start();
            for (int node = 0; node < 3; node++) {
                assertThat(column(cluster, node, "protocol-version").values()).as("as node %d has it", node).containsOnly("7");
            }
            loads.add(upgrade(cluster, 2));
            loads.add(upgrade(cluster, 1));
            oldAndNewWorkBesideEachOther(cluster);
            whatIsNewWaits(cluster);
            loads.add(upgrade(cluster, 0));
            whatIsNewIsDone(cluster);
            for (ClusterLoad load : loads) {
                Settling.check(cluster, load, 0, 1, 2);
            }
        } finally {
            for (ClusterLoad load : loads) {
                load.close();
            }
        }
    }

    /** Sets are written as the old node understands them, whoever writes, and in the new form when it is upgraded. */
    @Test
    void setsAreWrittenByOldAndNewAndHashesWaitForTheLast(@TempDir Path directory) throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.patient(directory, 3)) {
            cluster.environment(0, OLD);
            cluster.start();
            for (int through = 0; through < 3; through++) {
                assertThat(cluster.text(through, "SADD", "set", "member" + through, "of all")).isEqualTo(through == 0 ? "2" : "1");
            }
            assertThat(cluster.text(1, "HSET", "hash", "field", "value"))
                    .startsWith("-ERR a hash cannot be written: ")
                    .contains("needs version " + ProtocolVersion.ELEMENTS + " of the protocol between nodes");
            assertThat(cluster.text(0, "TYPE", "hash")).isEqualTo("none");
            assertThat(cluster.text(1, "PUBLISH", "channel", "message")).isEqualTo("0");
            assertThat(cluster.text(1, "EVAL", "return 1", "0")).endsWith("upgrade it first");
            assertThat(cluster.text(2, "CLIENT", "TRACKING", "ON")).endsWith("upgrade it first");
            String digest = cluster.text(1, "SCRIPT", "LOAD", "return 7");
            cluster.terminate(0);
            cluster.environment(0, Map.of());
            cluster.restart(0);
            cluster.awaitAllReachable();
            for (int node = 0; node < 3; node++) {
                int through = node;
                await("hashes").atMost(TIMEOUT).untilAsserted(() -> assertThat(cluster.text(through, "HSET", "hash", "field" + through, "value")).isEqualTo("1"));
                assertThat(cluster.text(through, "SADD", "set", "new" + through, "of all")).isEqualTo("1");
                assertThat(cluster.text(through, "SCARD", "set")).isEqualTo("" + (5 + through));
                assertThat(cluster.text(through, "SISMEMBER", "set", "member2")).isEqualTo("1");
            }
            assertThat(cluster.text(0, "HLEN", "hash")).isEqualTo("3");
            assertThat(cluster.text(0, "EVALSHA", digest, "0")).isEqualTo("7");
            whatWasReachedOutlastsRestarts(cluster);
        }
    }

    private static void whatWasReachedOutlastsRestarts(ClusterProcesses cluster) throws IOException {
        cluster.terminate(0);
        cluster.terminate(1);
        cluster.terminate(2);
        cluster.restart(1, 2);
        // Neither of the two has heard of node 0 since its start. Leaders may still have to be elected.
        await("a list").atMost(TIMEOUT).until(() -> {
            String reply = cluster.text(1, "RPUSH", "list", "element");
            assertThat(reply).doesNotContain("cannot be written");
            return !reply.startsWith("-");
        });
        cluster.environment(0, OLD);
        cluster.relaunch(0);
        await("a refusal").atMost(TIMEOUT).until(() -> cluster.said().contains("the node speaks 7: upgrade it first"));
    }

    /** Stops a node and starts it as a new one, under the load of clients of the others. */
    private static ClusterLoad upgrade(ClusterProcesses cluster, int node) throws Exception {
        ClusterLoad load = new ClusterLoad("while " + node + " is upgraded:", CLIENT_TIMEOUT_MILLIS, true);
        load.start(4, cluster.addressesBut(node));
        load.awaitMore(200);
        cluster.terminate(node);
        load.awaitMore(200);
        cluster.environment(node, Map.of());
        cluster.restart(node);
        load.awaitMore(200);
        cluster.awaitAllReachable();
        load.stop();
        LOG.info("upgrade of node {}: {} commands went well, errors: {}", node, load.acknowledged(), load.errors());
        assertThat(load.errors()).as("clients of the others while node %d was upgraded", node).isEmpty();
        return load;
    }

    /** Node 0 is old, 1 and 2 are new. */
    private static void oldAndNewWorkBesideEachOther(ClusterProcesses cluster) throws Exception {
        for (int node = 0; node < 3; node++) {
            assertThat(column(cluster, node, "protocol-version").values()).as("as node %d has it", node).containsExactlyInAnyOrder("7", NEWEST, NEWEST);
        }
        await("the loads of all").atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(column(cluster, 1, "cpu-percent").values()).doesNotContain("-1");
            assertThat(column(cluster, 0, "cpu-percent").values()).doesNotContain("-1");
        });
        assertThat(column(cluster, 0, "keys").values()).noneMatch("0"::equals);
        // Where an old node serves clients that know clusters it does not say: they are sent where all are.
        await("the port of node 2").atMost(TIMEOUT).untilAsserted(() -> assertThat(clusterClientPort(cluster, 2)).isNotEqualTo(cluster.address(2).getPort()));
        assertThat(clusterClientPort(cluster, 0)).isEqualTo(cluster.address(0).getPort());

        // New nodes tell each other what was appended to a large value; one that has an old replica is written whole.
        String large = "x".repeat(10_000);
        for (int through = 0; through < 3; through++) {
            assertThat(cluster.text(through, "SET", "large:" + through, large)).isEqualTo("OK");
            for (int line = 1; line <= 5; line++) {
                assertThat(cluster.text(through, "APPEND", "large:" + through, "line")).isEqualTo(Integer.toString(large.length() + 4 * line));
            }
        }
        for (int through = 0; through < 3; through++) {
            for (int key = 0; key < 3; key++) {
                assertThat(cluster.text(through, "GET", "large:" + key)).isEqualTo(large + "line".repeat(5));
            }
        }

        // Death is told by gossip, and what was missed by hints: to and from each kind.
        for (int victim : new int[] {0, 2}) {
            cluster.kill(victim);
            for (int through = 0; through < 3; through++) {
                if (through != victim) {
                    for (int key = 0; key < 50; key++) {
                        assertThat(cluster.text(through, "SET", "one:" + victim + ":" + through + ":" + key, "missed")).isEqualTo("OK");
                    }
                    cluster.awaitAnswer(through, TIMEOUT, nodes -> WireClient.text(nodes).contains("fail"), "CLUSTER", "NODES");
                }
            }
            cluster.restart(victim);
            cluster.awaitAllReachable();
            cluster.awaitHintsDelivered();
            for (int through = 0; through < 3; through++) {
                for (int key = 0; through != victim && key < 50; key++) {
                    assertThat(cluster.text(victim, "GET", "one:" + victim + ":" + through + ":" + key)).isEqualTo("missed");
                }
            }
        }
    }

    private static void whatIsNewWaits(ClusterProcesses cluster) throws IOException {
        String[] evicting = {"RT.KEYSPACE", "SET", "cache:", "maxmemory-policy", "allkeys-lru"};
        assertThat(cluster.text(1, evicting))
                .isEqualTo("-ERR this needs version 11 of the protocol between nodes, and node " + cluster.id(0) + " speaks 7: upgrade it first");
        assertThat(cluster.text(0, evicting)).isEqualTo("-ERR this needs version 11 of the protocol between nodes, and this node speaks 7");
        // What is as old as the old node is done.
        assertThat(cluster.text(1, "RT.KEYSPACE", "SET", "new:", "read-consistency", "ONE", "FORCE")).isEqualTo("OK");
        assertThat(cluster.text(1, "RT.WEIGHT", cluster.id(2), "2")).isEqualTo("OK");
    }

    private static void whatIsNewIsDone(ClusterProcesses cluster) {
        await("partitions that are where the weights want them").atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).untilAsserted(() -> {
            assertThat(state(cluster, 0)).isEqualTo("settled");
            assertThat(column(cluster, 0, "owns-percent").get(cluster.id(2))).isEqualTo("50.0");
        });
        for (int node = 0; node < 3; node++) {
            int at = node;
            await("loads of all").atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(column(cluster, at, "protocol-version").values()).containsOnly(NEWEST);
                assertThat(column(cluster, at, "disk-total-bytes").values()).noneMatch(each -> each.equals("-1") || each.equals("0"));
            });
        }
    }

    /** Of a node, as node 1 tells it to clients that know clusters. */
    private static int clusterClientPort(ClusterProcesses cluster, int node) throws IOException {
        String line = cluster.text(1, "CLUSTER", "NODES").lines().filter(each -> each.startsWith(cluster.id(node))).findFirst().orElseThrow();
        return Integer.parseInt(line.replaceAll("^[^ ]+ [^ ]+:([0-9]+)@.*", "$1"));
    }

    private static String state(ClusterProcesses cluster, int node) throws IOException {
        List<String> words = words(cluster, node, "RT.TRANSFERS");
        return words.get(words.indexOf("state") + 1);
    }

    /** One figure of each node as one of them has it, by id. */
    private static Map<String, String> column(ClusterProcesses cluster, int node, String name) throws IOException {
        Map<String, String> values = new TreeMap<>();
        String id = "";
        List<String> words = words(cluster, node, "RT.NODES");
        for (int i = 0; i + 1 < words.size(); i++) {
            if (words.get(i).equals("id")) {
                id = words.get(i + 1);
            } else if (words.get(i).equals(name)) {
                values.put(id, words.get(i + 1));
            }
        }
        return values;
    }

    private static List<String> words(ClusterProcesses cluster, int node, String... command) throws IOException {
        try (WireClient wire = cluster.connect(node)) {
            List<String> words = new ArrayList<>();
            collect(wire.call(command), words);
            return words;
        }
    }

    private static void collect(Reply reply, List<String> into) {
        if (reply instanceof Reply.Array array) {
            array.elements().forEach(element -> collect(element, into));
        } else {
            into.add(WireClient.text(reply));
        }
    }
}
