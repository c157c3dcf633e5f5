package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Release;
import io.ringtail.server.process.Patience;
import io.ringtail.server.status.Status;
import io.ringtail.server.status.StatusScreen;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code INFO} and the status say of three nodes, as their clients meet trouble. */
class OutageFiguresTest {
    private final Clients clients = new Clients();
    private final List<LocalCluster> started = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        clients.close();
        for (LocalCluster cluster : started) {
            cluster.close();
        }
    }

    private LocalCluster start(Path directory, String... settings) throws IOException {
        LocalCluster cluster = LocalCluster.start(directory, 3, settings);
        started.add(cluster);
        for (int i = 0; i < 3; i++) {
            cluster.server(i).services().ready().set(true);
        }
        return cluster;
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(assertion);
    }

    private static String keyLedBy(LocalCluster cluster, int node, String prefix) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> prefix + i)
                .filter(key -> cluster.leaderOf(key) == node)
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, Long> errorStatistics(RespSocket client) throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        Pattern.compile("errorstat_(.*):count=(\\d+)")
                .matcher(client.ask("INFO errorstats"))
                .results()
                .forEach(found -> counts.put(found.group(1), Long.parseLong(found.group(2))));
        return counts;
    }

    private static List<String> pipeline(RespSocket client, String... commands) throws IOException {
        return client.askAll(
                Stream.of(commands).map(command -> List.of(command.split(" "))).toList());
    }

    private static Status status(RespSocket client) throws IOException {
        String reply = client.ask("RT.STATUS");
        return Status.parse(reply.substring(reply.indexOf('{'), reply.lastIndexOf('}') + 1));
    }

    @Test
    void errorsAndWaitsCountOnceAtTheNodeOfTheirClient(@TempDir Path directory) throws IOException {
        LocalCluster cluster =
                start(directory, "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000");
        String far = keyLedBy(cluster, 1, "a");
        String other = keyLedBy(cluster, 1, "b");
        String near = keyLedBy(cluster, 0, "c");
        RespSocket client = clients.open(cluster.port(0), "MSET " + far + " x " + other + " x " + near + " x");
        RespSocket leader = clients.open(cluster.port(1));

        client.ask("INCR " + far);
        pipeline(client, "LPUSH " + far + " v", "LPUSH " + other + " v", "LPUSH " + near + " v", "LLEN " + far);
        pipeline(client, "MULTI", "INCR " + far, "STRLEN " + far, "EXEC");
        client.ask("BLPOP " + far + " 0");
        client.ask(List.of("EVAL", "return redis.error_reply('MINE is bad')", "1", far));
        client.ask(List.of("EVAL", "return {err='alice@example.com is unknown'}", "1", near));
        assertThat(errorStatistics(client)).isEqualTo(Map.of("ERR", 2L, "WRONGTYPE", 5L, "MINE", 1L, "OTHER", 1L));
        assertThat(errorStatistics(leader)).isEmpty();
        assertThat(client.ask("INFO cluster")).contains("writes_failed:0\r", "reads_failed:0\r");

        String queue = keyLedBy(cluster, 1, "queue");
        client.ask("XGROUP CREATE stream group $ MKSTREAM");
        RespSocket first = clients.open(cluster.port(0), "WATCH a b");
        first.send("BLPOP " + queue + " second " + queue + " 0");
        clients.open(cluster.port(0), "WATCH b").send("BLPOP " + queue + " 0");
        clients.open(cluster.port(0)).send("XREAD BLOCK 0 STREAMS plain $");
        clients.open(cluster.port(0)).send("XREADGROUP GROUP group me BLOCK 0 STREAMS stream >");
        Clients.await(client, "INFO clients", "blocked_clients:4\r");
        assertThat(client.ask("INFO clients"))
                .contains("total_blocking_keys:4\r", "total_blocking_keys_on_nokey:1\r")
                .contains("watching_clients:2\r", "total_watched_keys:2\r")
                .doesNotContain("cluster_connections:0\r");
        assertThat(leader.ask("INFO clients")).contains("total_blocking_keys:0\r");
        first.close();
        client.ask("DEL stream");
        await(() -> assertThat(client.ask("INFO clients"))
                .contains("total_blocking_keys:2\r", "total_blocking_keys_on_nokey:0\r"));

        RespSocket writer = clients.open(cluster.port(0), "DEBUG PEER DELAY ALL 100");
        await(() -> {
            writer.send("SET " + near + " y");
            String info = client.ask("INFO cluster");
            writer.read();
            assertThat(info).contains("pending_writes:1\r").doesNotContain("pending_write_bytes:0\r");
        });
        await(() -> assertThat(client.ask("INFO cluster")).contains("pending_writes:0\r", "pending_write_bytes:0\r"));
    }

    @Test
    void everyFigureTellsOfAnOutage(@TempDir Path directory) throws IOException {
        LocalCluster cluster = start(directory, "gossip-interval", "50", "write-timeout", "300", "read-timeout", "300");
        RespSocket client = clients.open(cluster.port(0));
        await(() -> assertThat(client.ask("INFO")).contains("\nready:1\r", "partitions_unwritable:0\r"));

        // A node that is down at the first look is no event.
        await(() -> assertThat(status(client).events())
                .filteredOn(event -> event.kind().equals("started"))
                .extracting(Status.Event::member)
                .contains(cluster.id(0), cluster.id(1), cluster.id(2)));
        cluster.stop(2);
        await(() -> assertThat(StatusScreen.of(status(client)))
                .contains("Start it, with an empty data directory", "RT.REPLACE " + cluster.id(2))
                .contains("RT.REMOVE " + cluster.id(2), "\nService available: all keys", Release.VERSION)
                .containsPattern("EVENT\n *\\d+ (s|min) ")
                .doesNotContain("CRITICAL  The service is down"));
        await(() -> assertThat(status(client).events())
                .filteredOn(
                        event -> event.kind().equals("down") && event.member().equals(cluster.id(2)))
                .flatExtracting(Status.Event::seenBy)
                .contains("127.0.0.1:" + cluster.port(0), "127.0.0.1:" + cluster.port(1)));
        await(() -> assertThat(client.ask("INFO")).contains("\nready:1\r"));

        assertThat(client.ask("RT.RECOVER")).contains("ERR a majority of the nodes is up");

        await(() -> assertThat(client.ask("RT.KEYSPACE SET all: write-consistency ALL"))
                .contains("OK"));
        await(() -> assertThat(StatusScreen.of(status(client)))
                .contains("The service is down in part: no key with the prefix all: can be written"));
        await(() -> assertThat(client.ask("RT.KEYSPACE DEL all:")).contains("OK"));

        // The last other node falls silent first, so these commands are under way when the trouble shows.
        client.ask("CONFIG RESETSTAT");
        client.ask("DEBUG PEER DROP-FROM ALL");
        List<String> replies = new ArrayList<>(pipeline(client, "SET a v", "SET b v", "GET k"));
        cluster.stop(1);
        replies.addAll(pipeline(client, "INCR c", "INCR d", "SET k v", "GET k"));
        replies.add(pipeline(client, "MULTI", "INCR k", "EXEC").getLast());
        Map<String, Long> got = new TreeMap<>();
        replies.forEach(reply -> got.merge(reply.substring(1).split(" ", 2)[0], 1L, Long::sum));
        assertThat(got.keySet()).isSubsetOf("TIMEOUT", "NOREPLICAS");
        assertThat(errorStatistics(client)).isEqualTo(got);
        assertThat(client.ask("INFO cluster")).contains("writes_failed:6\r", "reads_failed:2\r");

        int partitions = cluster.node(0).ring().topology().partitions();
        await(() -> assertThat(client.ask("INFO"))
                .contains("\nready:0\r", "unreadable:" + partitions + "\r", "unwritable:" + partitions + "\r"));
        await(() -> {
            Status status = status(client);
            assertThat(status.findings().getFirst().critical()).isTrue();
            assertThat(status.findings().getFirst().text())
                    .isEqualTo(
                            "The service is down: no key can be read or written through 127.0.0.1:" + cluster.port(0));
            assertThat(StatusScreen.of(status))
                    .contains("The majority is lost", "ringtail recover")
                    .doesNotContain("RT.REMOVE");
        });
        await(() -> {
            client.ask("SET k v");
            assertThat(status(client).nodes().stream()
                            .flatMap(node -> node.seconds().reversed().stream().limit(1)))
                    .anyMatch(second -> second.errors() > 0);
        });
        await(() -> {
            Status status = status(client);
            assertThat(status.service().state()).isEqualTo(Status.State.DOWN);
            assertThat(status.events()).anyMatch(event -> event.kind().equals("service-down"));
            assertThat(status.nodes().stream().filter(node -> node.minutes() != null))
                    .singleElement()
                    .matches(node -> node.minutes().getLast().unservedPercent() == 100);
        });

        assertThat(client.ask("RT.RECOVER DRYRUN")).contains("Lost: writes", cluster.id(1), cluster.id(2));
        assertThat(client.ask("GET k")).startsWith("-");
        assertThat(client.ask("RT.RECOVER")).contains("Shut out");
        await(() -> assertThat(client.ask("SET k recovered")).contains("OK"));
        assertThat(client.ask("RT.RECOVER")).contains("ERR this node is a cluster of its own");
    }
}
