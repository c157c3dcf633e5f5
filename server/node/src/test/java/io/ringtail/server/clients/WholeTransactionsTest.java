package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What fails a whole transaction or script, and what may stand in a transaction: on one node and on three. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WholeTransactionsTest {
    private static final String LONG_KEY = "k".repeat(70_000);
    private static final List<String> FAILING = List.of(
            "FAIL cluster", "FAIL disk", "FAIL bug", "FAIL memory", "SET " + LONG_KEY + " 1", "SADD s " + LONG_KEY);

    private LocalCluster one;
    private LocalCluster three;
    private int names;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        one = LocalCluster.start(directory.resolve("one"), 1, WholeTransactionsTest::addFail);
        three = LocalCluster.start(directory.resolve("three"), 3, WholeTransactionsTest::addFail, "partitions", "16");
    }

    private static void addFail(CommandTable table) {
        table.add("fail", 2, call -> {
                    switch (call.text(1)) {
                        case "cluster" -> throw new QuorumException("ERR on purpose");
                        case "disk" -> throw new UncheckedIOException(new IOException("on purpose"));
                        case "memory" -> throw new OutOfMemoryError("on purpose");
                        default -> throw new IllegalStateException("on purpose");
                    }
                })
                .flags(CommandFlag.WRITE)
                .keys(1, 1, 1);
    }

    @AfterAll
    void stop() throws IOException {
        one.close();
        three.close();
    }

    private List<Integer> ports() {
        return List.of(one.port(0), three.port(0), three.port(1), three.port(2));
    }

    private String newName() {
        return "name" + names++;
    }

    private static String exec(WireClient client, String... commands) throws IOException {
        assertThat(client.text("MULTI")).isEqualTo("OK");
        for (String command : commands) {
            assertThat(client.text(command.split(" "))).as(command).isEqualTo("QUEUED");
        }
        return text(client.call("EXEC"));
    }

    private static String text(Reply reply) {
        return reply instanceof Reply.Array array
                ? array.elements().stream().map(WholeTransactionsTest::text).collect(Collectors.joining(", ", "[", "]"))
                : WireClient.text(reply);
    }

    @Test
    void failureOfTheNodeFailsTheWholeTransaction() throws IOException {
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                for (String failing : FAILING) {
                    String key = newName();
                    assertThat(exec(client, "INCR " + key, "CLIENT SETNAME x", "SELECT 1", failing))
                            .startsWith("-");
                    assertThat(client.text("GET", key)).isEqualTo("(nil)");
                    assertThat(client.text("CLIENT", "INFO")).contains(" db=0 ", " name= ");
                }
            }
        }
    }

    @Test
    void failureBehindAWalkOverTheChangesFailsTheWholeTransaction() throws IOException {
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                String key = newName();
                assertThat(exec(client, "SET " + key + " 1", "KEYS " + key, "FAIL cluster"))
                        .isEqualTo("-ERR on purpose");
                assertThat(client.text("GET", key)).isEqualTo("(nil)");
            }
        }
    }

    @Test
    void scriptCannotCatchAFailureOfTheNode() throws IOException {
        String script = "redis.call('INCR', KEYS[1]) redis.pcall(unpack(ARGV)) return 1";
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                for (String failing : FAILING) {
                    String key = newName();
                    String[] words = ("EVAL  1 " + key + " " + failing).split(" ");
                    words[1] = script;
                    assertThat(client.text(words)).startsWith("-");
                    assertThat(client.text("GET", key)).isEqualTo("(nil)");
                }
            }
        }
    }

    @Test
    void scriptThatRunsOutOfMemoryChangesNothing() throws IOException {
        String script = "redis.call('INCR', KEYS[1]) return #string.rep('x', 2e8)";
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                String key = newName();
                assertThat(client.text("EVAL", script, "1", key)).startsWith("-ERR not enough memory");
                assertThat(client.text("GET", key)).isEqualTo("(nil)");
            }
        }
    }

    @Test
    void errorThatRedisGivesLeavesTheOtherCommandsDone() throws IOException {
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                String key = newName();
                assertThat(exec(client, "INCR " + key, "LPOP " + key, "INCRBY " + key + " x", "INCR " + key))
                        .matches("\\[1, -WRONGTYPE .*, -ERR value is not an integer or out of range, 2]");
            }
        }
    }

    @Test
    void transactionInPartsDoesNotBeginIfAPartWouldBeRefused() throws IOException {
        try (WireClient client = new WireClient(three.port(0))) {
            assertThat(client.text("RT.KEYSPACE", "SET", "any:", "quorum", "sloppy"))
                    .isEqualTo("OK");
            assertThat(client.text(
                            "RT.KEYSPACE", "SET", "far:", "replication-factor", "far:1", "quorum", "sloppy", "FORCE"))
                    .isEqualTo("OK");
            assertThat(exec(client, "INCR any:a", "INCR far:b")).startsWith("-NOREPLICAS");
            assertThat(client.text("GET", "any:a")).isEqualTo("(nil)");
            assertThat(client.text("RT.KEYSPACE", "DEL", "far:", "FORCE")).isEqualTo("OK");
        }
        long epoch = three.node(0).ring().epoch();
        three.await(
                "the last epoch",
                () -> IntStream.of(1, 2).allMatch(i -> three.node(i).ring().epoch() >= epoch));
        three.awaitLeaders();
    }

    @Test
    void commandsAboutTheNodeAndTheConnectionAreAnsweredByTheClientsNode() throws IOException {
        String key = newName();
        for (int node = 0; node < 3; node++) {
            try (WireClient client = new WireClient(three.port(node))) {
                String dataDirectory = text(client.call("CONFIG", "GET", "data-dir"));
                String reply = exec(
                        client,
                        "INCR " + key,
                        "CLIENT SETNAME me",
                        "INFO server",
                        "CLIENT GETNAME",
                        "CONFIG GET data-dir",
                        "SELECT 2",
                        "ACL WHOAMI",
                        "GET " + key);
                assertThat(reply)
                        .startsWith("[" + (node + 1) + ", OK, # Server")
                        .contains("tcp_port:" + three.port(node))
                        .endsWith(", me, " + dataDirectory + ", OK, default, (nil)]");
                assertThat(client.text("CLIENT", "INFO")).contains(" db=2 ", " name=me ", " multi=-1 ");
            }
        }
    }

    @Test
    void nothingRunsWhenAWatchedKeyHasChanged() throws IOException {
        try (WireClient client = new WireClient(three.port(0))) {
            String key = newName();
            assertThat(client.text("WATCH", key)).isEqualTo("OK");
            assertThat(client.text("SET", key, "1")).isEqualTo("OK");
            assertThat(exec(client, "CLIENT SETNAME me")).isEqualTo("(nil)");
            assertThat(client.text("CLIENT", "GETNAME")).isEqualTo("(nil)");
        }
    }

    @Test
    void helloChoosesTheProtocolOfTheRepliesBehindIt() throws IOException {
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                String key = newName();
                client.add("MULTI")
                        .add("HGETALL", key)
                        .add("HELLO", "3", "SETNAME", "me")
                        .add("HGETALL", key);
                client.add("EXEC").add("CLIENT", "GETNAME").add("QUIT").flush();
                assertThat(new String(client.readToEnd(1000), StandardCharsets.US_ASCII))
                        .contains("*3\r\n*0\r\n%7\r\n")
                        .endsWith("%0\r\n$2\r\nme\r\n+OK\r\n");
            }
        }
    }

    @Test
    void walksSeeWhatTheTransactionHasWrittenBeforeThem() throws IOException {
        for (int port : ports()) {
            try (WireClient client = new WireClient(port)) {
                assertThat(exec(
                                client,
                                "SELECT 5",
                                "FLUSHDB",
                                "SET a ohmytext",
                                "DBSIZE",
                                "KEYS *",
                                "RANDOMKEY",
                                "SCAN 0",
                                "SET b mynewtext",
                                "LCS a b",
                                "DEL a",
                                "KEYS *",
                                "SCAN x"))
                        .isEqualTo("[OK, OK, OK, 1, [a], a, [0, [a]], OK, mytext, 1, [b], -ERR invalid cursor]");
                assertThat(exec(client, "DBSIZE")).isEqualTo("[1]");
                assertThat(exec(client, "INCR n", "DBSIZE")).isEqualTo("[1, 2]");
            }
        }
    }

    @Test
    void clusterQueuesEveryCommandThatOneNodeQueues() throws IOException {
        try (WireClient alone = new WireClient(one.port(0));
                WireClient member = new WireClient(three.port(0))) {
            for (Reply each : ((Reply.Array) alone.call("COMMAND", "LIST")).elements()) {
                String name = WireClient.text(each);
                if (List.of("multi", "exec", "discard", "quit", "reset").contains(name)) {
                    continue;
                }
                Reply info = ((Reply.Array) alone.call("COMMAND", "INFO", name))
                        .elements()
                        .getFirst();
                int arity = Math.abs(
                        Integer.parseInt(text(((Reply.Array) info).elements().get(1))));
                String[] words = Arrays.copyOf((name + "|1".repeat(arity)).split("\\|"), arity);
                assertThat(queue(member, words)).as(name).isEqualTo(queue(alone, words));
            }
        }
    }

    private static String queue(WireClient client, String[] words) throws IOException {
        client.add("MULTI").add(words).add("DISCARD").flush();
        assertThat(text(client.receive())).isEqualTo("OK");
        String reply = text(client.receive());
        assertThat(text(client.receive())).isEqualTo("OK");
        return reply;
    }
}
