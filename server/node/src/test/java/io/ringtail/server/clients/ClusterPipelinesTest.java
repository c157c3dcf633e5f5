package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.record.Key;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pipelines and transactions of one connection to a cluster, at nodes that carry the commands out and at nodes that
 * forward them: as with one node.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClusterPipelinesTest {
    private static final int NODES = 4;

    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        // Long enough for a node to stand still while somebody looks at what the others do.
        cluster = LocalCluster.start(directory, NODES, "partitions", "64", "read-timeout", "20000", "write-timeout", "20000");
    }

    @AfterAll
    void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Sends requests, one a line, at once to a node, and checks that each is answered so. */
    private void check(int node, String... requestsAndReplies) throws IOException {
        try (WireClient client = new WireClient(cluster.port(node))) {
            for (int i = 0; i < requestsAndReplies.length; i += 2) {
                client.add(requestsAndReplies[i].split(" "));
            }
            client.flush();
            for (int i = 0; i < requestsAndReplies.length; i += 2) {
                assertThat(WireClient.text(client.receive()))
                        .as("%s at node %d", requestsAndReplies[i], node)
                        .isEqualTo(requestsAndReplies[i + 1]);
            }
        }
    }

    @Test
    void aPipelineSeesWhatItHasWritten() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "p" + node;
            check(node,
                    "GET " + k, "(nil)", "SET " + k + " 1", "OK", "GET " + k, "1", "INCR " + k, "2", "GET " + k, "2",
                    "DEL " + k + " " + k, "1", "GET " + k, "(nil)", "SETNX " + k + " 7", "1", "GETSET " + k + " 8", "7",
                    "APPEND " + k + " 9", "2", "GET " + k, "89", "NOSUCH", "-ERR unknown command 'NOSUCH', with args beginning with: ",
                    "INCR " + k, "90", "GET " + k, "90");
        }
    }

    @Test
    void whatReadsAndThenWritesDoesNotGetAheadOfAWriteBeforeIt() throws IOException {
        for (int node = 0; node < NODES; node++) {
            for (int i = 0; i < 25; i++) {
                String k = "order" + node + "." + i;
                check(node,
                        "SET " + k + " 10", "OK", "INCR " + k, "11", "SET " + k + " 20", "OK", "INCR " + k, "21",
                        "GET " + k, "21");
            }
        }
    }

    /** A key whose commands are carried out at {@code node} when they read and then write. */
    private String keyAt(int node, String prefix) {
        Ring ring = cluster.node(0).ring();
        int first = ring.topology().indexOf(cluster.node(node).selfId());
        for (int i = 0; ; i++) {
            String key = prefix + i;
            if (ring.preferenceOf(ring.topology().partitionOf(new Key().set(0, key.getBytes(StandardCharsets.UTF_8)).token()))[0] == first) {
                return key;
            }
        }
    }

    private boolean isReplica(int node, String key) {
        Ring ring = cluster.node(0).ring();
        Key named = new Key().set(0, key.getBytes(StandardCharsets.UTF_8));
        return ring.replicas(ring.topology().keyspaces().getFirst(), named.token())
                .contains(ring.topology().indexOf(cluster.node(node).selfId()));
    }

    @Test
    void whatWaitsForANodeDoesNotHoldUpWhatIsBehindItInAPipeline() throws IOException {
        int still = 1;
        String waits = keyAt(still, "waits");
        // Leaders move while a node stands still. That node must not be able to lead the other key.
        String goesOn = IntStream.range(0, 10_000).mapToObj(i -> "goes on" + i)
                .filter(key -> !isReplica(still, key))
                .findFirst().orElseThrow();
        cluster.awaitLeaders();
        CountDownLatch end = new CountDownLatch(1);
        try (WireClient client = new WireClient(cluster.port(0));
                WireClient other = new WireClient(cluster.port(3))) {
            cluster.node(still).dataLoops().getFirst().loop().execute(() -> await(end));
            client.add("INCR", waits).add("INCR", goesOn).add("INCR", waits).add("GET", goesOn).add("DBSIZE").add("GET", waits);
            client.flush();
            String seen = "";
            while (!seen.equals("1") && !Thread.currentThread().isInterrupted()) {
                seen = other.text("GET", goesOn);
                assertThat(seen).isIn("(nil)", "1");
            }
            end.countDown();
            assertThat(WireClient.text(client.receive())).isEqualTo("1");
            assertThat(WireClient.text(client.receive())).isEqualTo("1");
            assertThat(WireClient.text(client.receive())).isEqualTo("2");
            assertThat(WireClient.text(client.receive())).isEqualTo("1");
            assertThat(WireClient.text(client.receive())).matches("\\d+");
            assertThat(WireClient.text(client.receive())).isEqualTo("2");
        } finally {
            end.countDown();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aLongPipelineIsAnsweredAsIfOneCommandWasRunAfterTheOther() throws IOException {
        long seed = Long.getLong("ringtail.seed", 20261220);
        for (int node = 0; node < NODES; node++) {
            SplittableRandom random = new SplittableRandom(seed + node);
            Map<String, Long> model = new HashMap<>();
            List<String> requests = new ArrayList<>();
            List<String> replies = new ArrayList<>();
            for (int i = 0; i < 3000; i++) {
                String key = "long" + node + "." + random.nextInt(30);
                int what = random.nextInt(100);
                if (what < 50) {
                    requests.add("INCR " + key);
                    replies.add(Long.toString(model.merge(key, 1L, Long::sum)));
                } else if (what < 70) {
                    requests.add("GET " + key);
                    replies.add(model.containsKey(key) ? Long.toString(model.get(key)) : "(nil)");
                } else if (what < 80) {
                    requests.add("SET " + key + " " + i);
                    replies.add("OK");
                    model.put(key, (long) i);
                } else if (what < 90) {
                    requests.add("GETDEL " + key);
                    Long had = model.remove(key);
                    replies.add(had == null ? "(nil)" : had.toString());
                } else if (what < 97) {
                    String another = "long" + node + "." + random.nextInt(30);
                    requests.add("EXISTS " + key + " " + another);
                    replies.add(Integer.toString((model.containsKey(key) ? 1 : 0) + (model.containsKey(another) ? 1 : 0)));
                } else {
                    requests.add("ECHO " + i);
                    replies.add(Integer.toString(i));
                }
            }
            try (WireClient client = new WireClient(cluster.port(node))) {
                for (String request : requests) {
                    client.add(request.split(" "));
                }
                client.flush();
                for (int i = 0; i < requests.size(); i++) {
                    assertThat(WireClient.text(client.receive()))
                            .as("%d: %s at node %d, -Dringtail.seed=%d", i, requests.get(i), node, seed)
                            .isEqualTo(replies.get(i));
                }
            }
        }
    }

    @Test
    void whatAPipelineHasChangedIsWaitedForAndShownOnce() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "w" + node;
            try (WireClient monitor = new WireClient(cluster.port(node))) {
                assertThat(monitor.text("MONITOR")).isEqualTo("OK");
                check(node,
                        "SET " + k + " 1", "OK", "INCR " + k, "2", "INCR " + k + "a", "1", "INCR " + k + "b", "1", "SETNX " + k + "b 1", "0",
                        "WAIT 2 20000", "2", "ECHO end", "end");
                StringBuilder shown = new StringBuilder();
                while (!shown.toString().contains("end")) {
                    shown.append(WireClient.text(monitor.receive()).replaceAll("^.*?] ", "")).append('\n');
                }
                assertThat(shown.toString()).as("at node %d", node)
                        .isEqualTo("'SET' '%1$s' '1'\n'INCR' '%1$s'\n'INCR' '%1$sa'\n'INCR' '%1$sb'\n'SETNX' '%1$sb' '1'\n'WAIT' '2' '20000'\n'ECHO' 'end'\n"
                                .formatted(k).replace('\'', '"'));
            }
        }
    }

    @Test
    void aKeyWatchedBehindAnIncrementIsWatched() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "watched" + node;
            try (WireClient client = new WireClient(cluster.port(node));
                    WireClient other = new WireClient(cluster.port(0))) {
                client.add("INCR", k + "a").add("INCR", k + "b").add("WATCH", k).flush();
                assertThat(WireClient.text(client.receive())).isEqualTo("1");
                assertThat(WireClient.text(client.receive())).isEqualTo("1");
                assertThat(WireClient.text(client.receive())).isEqualTo("OK");
                assertThat(other.text("SET", k, "changed")).isEqualTo("OK");
                client.add("MULTI").add("SET", k, "mine").add("EXEC").flush();
                assertThat(WireClient.text(client.receive())).isEqualTo("OK");
                assertThat(WireClient.text(client.receive())).isEqualTo("QUEUED");
                assertThat(WireClient.text(client.receive())).as("at node %d", node).isEqualTo("(nil)");
                assertThat(client.text("GET", k)).isEqualTo("changed");
            }
        }
    }

    @Test
    void aClearedDatabaseIsEmptyForTheRestOfThePipeline() throws IOException {
        for (int node = 0; node < NODES; node++) {
            check(node,
                    "SELECT 5", "OK", "SET a 1", "OK", "GET a", "1", "GET a", "1", "FLUSHDB", "OK", "GET a", "(nil)",
                    "SET a 2", "OK", "GET a", "2");
        }
    }

    @Test
    void aKeyIsMovedAndCopiedToAnotherDatabase() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "m" + node;
            String copy = "{" + k + "}copy";
            check(node,
                    "SET " + k + " v", "OK", "GET " + k, "v", "MOVE " + k + " 2", "1", "GET " + k, "(nil)", "SELECT 2", "OK", "GET " + k, "v",
                    "MOVE " + k + " 2", "-ERR source and destination objects are the same",
                    "COPY " + k + " " + copy + " DB 3", "1", "COPY " + k + " " + copy + " DB 3", "0", "GET " + copy, "(nil)",
                    "SELECT 3", "OK", "GET " + copy, "v");
        }
    }

    @Test
    void aDatabaseSelectedInATransactionStaysSelected() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "s" + node;
            try (WireClient client = new WireClient(cluster.port(node))) {
                assertThat(client.text("SET", k, "zero")).isEqualTo("OK");
                assertThat(client.text("MULTI")).isEqualTo("OK");
                assertThat(client.text("GET", k)).isEqualTo("QUEUED");
                assertThat(client.text("SELECT", "4")).isEqualTo("QUEUED");
                assertThat(client.text("SET", k, "four")).isEqualTo("QUEUED");
                assertThat(client.text("MOVE", k, "6")).isEqualTo("QUEUED");
                assertThat(client.text("SET", k, "4")).isEqualTo("QUEUED");
                client.call("EXEC");
                assertThat(client.text("GET", k)).as("at node %d", node).isEqualTo("4");
                assertThat(client.text("SELECT", "6")).isEqualTo("OK");
                assertThat(client.text("GET", k)).as("at node %d", node).isEqualTo("four");
            }
        }
    }

    @Test
    void aTransactionThatSelectsADatabaseThatIsNotThereGoesOnInItsOwn() throws IOException {
        for (int node = 0; node < NODES; node++) {
            String k = "d" + node;
            try (WireClient client = new WireClient(cluster.port(node))) {
                assertThat(client.text("SET", k, "1")).isEqualTo("OK");
                assertThat(client.text("MULTI")).isEqualTo("OK");
                assertThat(client.text("SELECT", "99")).isEqualTo("QUEUED");
                assertThat(client.text("INCR", k)).isEqualTo("QUEUED");
                assertThat(client.text("GET", k)).isEqualTo("QUEUED");
                assertThat(client.call("EXEC").toString()).as("at node %d", node).contains("DB index is out of range", "value=2");
                assertThat(client.text("GET", k)).isEqualTo("2");
            }
        }
    }

    @Test
    void aCommandThatWaitedForItsRecordsIsNotHeldBackByAPause() throws IOException {
        try (WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("SET", "paused", "1")).isEqualTo("OK");
            client.add("INCR", "paused").add("CLIENT", "PAUSE", "50").add("INCR", "paused").flush();
            assertThat(WireClient.text(client.receive())).isEqualTo("2");
            assertThat(WireClient.text(client.receive())).isEqualTo("OK");
            assertThat(WireClient.text(client.receive())).isEqualTo("3");
        }
        for (int node = 0; node < NODES; node++) {
            int at = node;
            cluster.await("no slot is locked", () -> cluster.node(at).lockedSlots() == 0);
        }
    }
}
