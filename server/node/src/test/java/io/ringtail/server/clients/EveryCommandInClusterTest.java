package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.node.DataLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No command holds up the other clients of its node, whatever it waits for: each command of the table is sent to a node
 * while the other nodes of its cluster answer nothing, and these go on only when another client has had its
 * {@code PING} answered.
 *
 * <p>A worker that waits for others within the exclusive section is found even when it comes to that after the
 * {@code PING}: it is refused, which is told as {@code internal error}.
 */
class EveryCommandInClusterTest {
    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void commandsHoldUpNobodyWhileTheyWaitForOtherNodes() throws IOException {
        Map<String, List<String>> requests = requests();
        List<String> without = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        try (RespClient other = new RespClient(cluster.port(0))) {
            for (Object name : (List<?>) other.ask("COMMAND LIST")) {
                String command = String.valueOf(name);
                if (!requests.containsKey(command) && !isContainer(requests, command)) {
                    without.add(command);
                }
            }
            assertThat(without).as("commands without a request in this test").isEmpty();
            for (List<String> ofCommand : requests.values()) {
                for (String request : ofCommand) {
                    check(other, faults, request, request);
                    check(other, faults, request + " in a transaction", "MULTI", request, "EXEC");
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void theLongestCommonSubsequenceIsFoundInACluster() throws IOException {
        try (RespClient client = new RespClient(cluster.port(1))) {
            client.ask("MSET one:a raindrop two:b rooftop");
            assertThat(client.ask("LCS one:a two:b")).isEqualTo("rop");
            assertThat(client.ask("LCS one:a two:b LEN")).isEqualTo(3L);
            assertThat(client.ask("LCS one:a nothing")).isEqualTo("");
        }
    }

    /** There a transaction may have any command that is not refused when it is queued. */
    @Test
    void transactionsHoldUpNobodyOnANodeAlone(@TempDir Path empty) throws IOException {
        try (LocalCluster alone = LocalCluster.start(empty, 1);
                RespClient other = new RespClient(alone.port(0))) {
            for (List<String> ofCommand : requests().values()) {
                for (String request : ofCommand) {
                    try (RespClient client = new RespClient(alone.port(0))) {
                        client.sendRaw("MULTI\r\n" + request + "\r\nEXEC\r\n");
                        assertThat(other.ask("SET other 1")).as("another client's SET beside " + request).isEqualTo(RespClient.OK);
                        for (int i = 0; i < 3; i++) {
                            assertThat(String.valueOf(reply(client, request))).as(request).doesNotContain("internal error");
                        }
                    }
                }
            }
        }
    }

    @Test
    void whatWaitsIsRunBehindTheTransactionAndAnsweredInItsPlace(@TempDir Path empty) throws IOException {
        try (LocalCluster alone = LocalCluster.start(empty, 1);
                RespClient client = new RespClient(alone.port(0))) {
            assertThat(client.pipeline("MULTI", "SET a 1", "MEMORY PURGE", "INCR a", "CONFIG REWRITE", "GET a", "EXEC").getLast())
                    .isEqualTo(List.of(
                            RespClient.OK, RespClient.OK, 2L, new RespClient.Failure("ERR The server is running without a config file"), "2"));
        }
    }

    private static Map<String, List<String>> requests() {
        Map<String, List<String>> requests = new LinkedHashMap<>();
        SampleRequests.lines().stream()
                .map(line -> line.replace("{port}", "" + cluster.port(0)).replace("{id}", cluster.id(0)))
                .forEach(line -> {
                    String[] words = line.toLowerCase(Locale.ROOT).split(" ");
                    boolean isSubcommand = List.of("object", "xgroup", "xinfo", "memory", "acl", "client",
                            "command", "config",
                            "module", "slowlog", "commandlog", "hotkeys", "json.debug",
                            "latency", "debug", "rt.backup", "rt.feed", "cluster",
                                    "pubsub", "script", "function")
                            .contains(words[0]) && words.length > 1;
                    requests.computeIfAbsent(isSubcommand ? words[0] + "|" + words[1] : words[0], each -> new ArrayList<>()).add(line);
                });
        return requests;
    }

    private static boolean isContainer(Map<String, List<String>> requests, String command) {
        return command.endsWith("|help") || requests.keySet().stream().anyMatch(each -> each.startsWith(command + "|"));
    }

    /** Sends commands while the other nodes answer nothing, has {@code other} answered, and has them go on. */
    private static void check(RespClient other, List<String> faults, String what, String... commands) throws IOException {
        CountDownLatch answered = new CountDownLatch(1);
        try (RespClient client = new RespClient(cluster.port(0))) {
            client.ask("PING");
            silenceOthers(answered);
            // The node has one event loop: it comes to what was sent first no later than to the PING.
            client.sendRaw(String.join("\r\n", commands) + "\r\n");
            try {
                assertThat(other.ask("PING")).isEqualTo(new RespClient.Simple("PONG"));
            } catch (IOException e) {
                throw new IOException("no answer to another client's PING while this waited: " + what, e);
            } finally {
                answered.countDown();
            }
            for (String command : commands) {
                Object reply = reply(client, command);
                if (String.valueOf(reply).contains("internal error") || String.valueOf(reply).contains("TIMEOUT")) {
                    faults.add(what + ": " + reply);
                }
            }
        } finally {
            answered.countDown();
        }
    }

    private static void silenceOthers(CountDownLatch until) {
        List<DataLoop> loops = new ArrayList<>(cluster.node(1).dataLoops());
        loops.addAll(cluster.node(2).dataLoops());
        CountDownLatch silent = new CountDownLatch(loops.size());
        for (DataLoop loop : loops) {
            loop.loop().execute(() -> {
                silent.countDown();
                awaitQuietly(until);
            });
        }
        awaitQuietly(silent);
    }

    private static Object reply(RespClient client, String command) throws IOException {
        try {
            return client.reply();
        } catch (java.io.EOFException closed) {
            return "closed by " + command;
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
