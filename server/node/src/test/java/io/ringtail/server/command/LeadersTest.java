package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes behave as one Redis, also while the link between two of them is cut. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeadersTest {

    private static final int ROUNDS = 100;
    private static final int KEYS = 8;

    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 3, "write-timeout", "60000", "read-timeout", "60000",
                "peer-timeout", "2000", "partitions", "1024");
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void heal() throws IOException {
        ask(0, "DEBUG PEER HEAL ALL");
        cluster.await("each node to lead a third", () -> IntStream.range(0, 9).allMatch(i -> led(i / 3, i % 3) >= 341));
    }

    private long led(int seenFrom, int leader) {
        return cluster.node(seenFrom).leadership().routes().of(cluster.node(leader).selfId()).stream()
                .filter(claim -> claim.isServing())
                .count();
    }

    /** The reply to the last request. */
    private String ask(int node, String requests) throws IOException {
        try (RespSocket socket = new RespSocket(cluster.port(node))) {
            return ask(socket, requests);
        }
    }

    private static String ask(RespSocket socket, String requests) throws IOException {
        return socket.askAll(Stream.of(requests.split("; ", -1)).map(line -> List.of(line.split(" ", -1))).toList())
                .getLast();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countersLocksAndTransfersAreExactThroughAllNodes(boolean isCut) throws Exception {
        assertThat(ask(0, "FLUSHALL; MSET a 0 b 0 c 0")).isEqualTo("OK");
        if (isCut) {
            assertThat(ask(0, "DEBUG PEER CUT " + cluster.id(1))).isEqualTo("OK");
            cluster.await("the node between them to lead", () ->
                    IntStream.range(0, 3).allMatch(i -> led(i, 2) == 1024));
        }
        List<String> won = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<List<String>> client : IntStream.range(0, 6).mapToObj(i -> threads.submit(() -> work(i)))
                    .toList()) {
                won.addAll(client.get());
            }
        }
        assertThat(won).as("each count and each lock once").doesNotHaveDuplicates().hasSize(7 * ROUNDS);
        assertThat(ask(1, "MGET a b c")).doesNotContainPattern("[1-9]");
    }

    private List<String> work(int client) throws IOException {
        List<String> won = new ArrayList<>();
        String from = List.of("a", "b", "c").get(client / 2);
        String to = List.of("b", "c", "a").get(client / 2);
        String script = "redis.call('decr',KEYS[1]);return(redis.call('incr',ARGV[1]))";
        try (RespSocket socket = new RespSocket(cluster.port(client % 3))) {
            for (int round = 0; round < ROUNDS; round++) {
                won.add(round % KEYS + ask(socket, "INCR counter" + round % KEYS));
                if (ask(socket, "SET lock" + round + " x NX PX 600000").equals("OK")) {
                    won.add("lock" + round);
                }
                assertThat(ask(socket, round % 2 == 0
                        ? "MULTI; DECR " + from + "; INCR " + to + "; EXEC"
                        : "EVAL " + script + " 1 " + from + " " + to)).doesNotStartWith("-");
                String accounts = ask(socket, "MGET a b c");
                assertThat(Pattern.compile("-?\\d+").matcher(accounts).results()
                        .mapToInt(number -> Integer.parseInt(number.group())).sum()).as(accounts).isZero();
            }
        }
        return won;
    }

    @Test
    void aTransactionOfWhichOneKeyCannotBeWrittenWritesNone() throws IOException {
        assertThat(ask(0, "RT.KEYSPACE SET four: write-consistency 4")).doesNotStartWith("-");
        assertThat(ask(0, "MULTI; SET half 1; SET four:x 1; EXEC")).startsWith("-NOREPLICAS");
        assertThat(ask(0, "EVAL redis.call('set','half',1);redis.pcall('set','four:x',1) 0")).startsWith("-NOREPLICAS");
        assertThat(ask(0, "RT.KEYSPACE SET four: write-consistency QUORUM")).doesNotStartWith("-");
        assertThat(ask(1, "EXISTS half")).isEqualTo(":0");
    }

    @Test
    void clusterClientsAreSentToTheLeaderThatATraceNames() throws IOException {
        // Slots 3300, 7365 and 15495: one of each node's stretch.
        for (String key : List.of("b", "c", "a")) {
            int slot = Integer.parseInt(ask(0, "CLUSTER KEYSLOT " + key).substring(1));
            String master = Pattern.compile(":(\\d+)@.* (\\d+)-(\\d+)").matcher(ask(0, "CLUSTER NODES")).results()
                    .filter(line -> Integer.parseInt(line.group(2)) <= slot && slot <= Integer.parseInt(line.group(3)))
                    .flatMap(line -> IntStream.range(0, 3)
                            .filter(i -> cluster.node(i).clusterClientPort() == Integer.parseInt(line.group(1)))
                            .mapToObj(cluster::id))
                    .findFirst().orElseThrow();
            assertThat(ask(0, "RT.TRACE INCR " + key)).containsPattern(master + "\" \"leader\" \"term \\d+ since 2");
        }
        assertThat(ask(0, "RT.NODES")).containsPattern("\"leads\" :34[12]");
        assertThat(ask(0, "INFO cluster")).contains("cluster_linearizable:1", "cluster_partitions_leaderless:0");
    }

    @Test
    void conditionsCompareValuesAndDigests() throws IOException {
        String transcript = """
                SET k hello IFEQ x → nil
                SET k hello IFNE x → OK
                DIGEST k → "9555e8555c62dcfd"
                SET k v IFEQ other GET → "hello"
                SET k v IFDNE 9555e8555c62dcfd → nil
                SET k v IFDEQ 95 → -ERR must be exactly 16 hexadecimal characters
                SET k IFNE PX 600000 IFDEQ 9555E8555C62DCFD → OK
                SET k v IFEQ IFNE KEEPTTL → OK
                PERSIST k → :1
                SET k v NX IFEQ v → -ERR syntax error
                SET k v IFEQ → -ERR syntax error
                DELEX k IFNE v → :0
                DELEX k IF v → -ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE
                DELIFEQ k w → :0
                DELIFEQ k v → :1
                SET k v; DELEX k IFEQ v → :1
                RPUSH k v; DELEX k IFEQ v → -ERR Key should be of string type if conditions are specified
                SET k v IFNE w → -WRONGTYPE Operation against a key holding the wrong kind of value
                DELEX k → :1
                """;
        for (String line : transcript.lines().toList()) {
            String[] sides = line.split(" → ", 2);
            assertThat(ask(line.length() % 3, sides[0])).as(sides[0]).isEqualTo(sides[1]);
        }
    }
}
