package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands that commit in one group at their slot's owner behave as if each had come alone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupCommitTest {
    private static final int NODES = 3;

    /** Where a client is connected. */
    enum At {
        LEADER,
        FOLLOWER
    }

    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(
                directory,
                NODES,
                "partitions",
                "16",
                "keyspace",
                "sloppy: quorum sloppy",
                "read-timeout",
                "30000",
                "write-timeout",
                "30000",
                "peer-timeout",
                "30000");
        cluster.awaitLeaders();
    }

    @AfterAll
    void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private WireClient connect(At at, String key) throws IOException {
        return new WireClient(cluster.port((cluster.leaderOf(key) + (at == At.LEADER ? 0 : 1)) % NODES));
    }

    private static String text(Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.elements().stream().map(GroupCommitTest::text).collect(Collectors.joining(" ", "[", "]"));
        }
        String text = WireClient.text(reply);
        return reply instanceof Reply.Failure ? text.split(" ", -1)[0] : text;
    }

    /** Sends requests at once. They have a semicolon between them, and {@code #} stands for the key. */
    private static List<String> pipeline(WireClient client, String key, String lines) throws IOException {
        List<String> requests = List.of(lines.replace("#", key).split(";", -1));
        requests.forEach(line -> client.add(line.split(" ", -1)));
        client.flush();
        List<String> replies = new ArrayList<>();
        while (replies.size() < requests.size()) {
            replies.add(text(client.receive()));
        }
        return replies;
    }

    private void check(At at, String name, String lines, String replies) throws IOException {
        String key = name + at;
        try (WireClient client = connect(at, key)) {
            assertThat(String.join(";", pipeline(client, key, lines))).isEqualTo(replies);
        }
    }

    private static List<String> oneTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }

    @ParameterizedTest
    @EnumSource
    void aPipelineOnOneKeyTakesFewEntries(At at) throws IOException {
        String key = "counter" + at;
        int leader = cluster.leaderOf(key);
        long before = cluster.node(leader).leadership().log.changeCount();
        try (WireClient client = connect(at, key)) {
            assertThat(pipeline(client, key, "INCR #;".repeat(999) + "INCR #")).isEqualTo(oneTo(1000));
        }
        // An entry counts up to four times. On a slow machine a group ends after as few as four commands.
        assertThat(cluster.node(leader).leadership().log.changeCount() - before).isBetween(2L, 1200L);
    }

    @Test
    void aClientMayWriteALongPipelineBeforeItReads() throws IOException {
        // Requests and replies are both more than the sockets hold.
        String key = "k".repeat(1000);
        String value = "v".repeat(1000);
        try (WireClient client = connect(At.FOLLOWER, key)) {
            assertThat(client.text("SET", key, value)).isEqualTo("OK");
            assertThat(pipeline(client, key, "GETEX #;".repeat(29_999) + "GETEX #"))
                    .containsOnly(value);
        }
    }

    @ParameterizedTest
    @EnumSource
    void waitingForMissingListsTakesNoEntryAndCountsAsOneCall(At at) throws IOException {
        try (WireClient client = connect(at, "missing")) {
            assertThat(client.text("CONFIG", "RESETSTAT")).isEqualTo("OK");
            long before =
                    cluster.node(cluster.leaderOf("missing")).leadership().log.changeCount();
            assertThat(client.text("BRPOP", "missing", "absent", "0.05")).isEqualTo("(nil)");
            assertThat(cluster.node(cluster.leaderOf("missing"))
                            .leadership()
                            .log
                            .changeCount())
                    .isEqualTo(before);
            assertThat(client.text("INFO", "commandstats"))
                    .contains("cmdstat_brpop:calls=1,")
                    .doesNotContain("cmdstat_exists");
            assertThat(client.text("INFO", "stats")).contains("keyspace_misses:0\r");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCommandThatFailsLeavesTheOthersDone(At at) throws IOException {
        check(at, "command", "INCR #;LPUSH # a;INCR #;INCRBY # x;INCR #;GET #", "1;-WRONGTYPE;2;-ERR;3;3");
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionKeepsWhatRedisWouldKeep(At at) throws IOException {
        check(
                at,
                "transaction",
                "INCR #;MULTI;INCR #;LPUSH # a;INCR #;EXEC;INCR #",
                "1;OK;QUEUED;QUEUED;QUEUED;[2 -WRONGTYPE 3];4");
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionThatMeetsALimitLeavesNothingInItsGroup(At at) throws IOException {
        String tooLong = "HSET {#}hash " + "f".repeat(70_000) + " 1";
        check(
                at,
                "limit",
                "RPUSH # a;MULTI;RPUSH # b;" + tooLong + ";EXEC;RPUSH # c;LRANGE # 0 -1",
                "1;OK;QUEUED;QUEUED;-ERR;2;[a c]");
    }

    @ParameterizedTest
    @EnumSource
    void aScriptKeepsItsChangesAfterItsOwnErrorAndNoneAfterALimit(At at) throws IOException {
        String script = "EVAL redis.call('INCR',KEYS[1])";
        check(
                at,
                "script",
                "INCR #;" + script + "error('halfway') 1 #;INCR #;" + script
                        + "redis.call('GET',string.rep('k',70000)) 1 #;INCR #",
                "1;-ERR;3;-ERR;4");
    }

    @ParameterizedTest
    @EnumSource
    void watchSeesAChangeEarlierInTheSameGroup(At at) throws IOException {
        String key = "watched" + at;
        try (WireClient client = connect(at, key)) {
            assertThat(pipeline(client, key, "SET # 0;WATCH #")).containsOnly("OK");
            assertThat(pipeline(client, key, "INCR #;MULTI;INCR #;EXEC;GET #"))
                    .containsExactly("1", "OK", "QUEUED", "(nil)", "1");

            assertThat(client.text("WATCH", key)).isEqualTo("OK");
            assertThat(pipeline(client, key, "INCR {#}other;MULTI;INCR #;EXEC"))
                    .containsExactly("1", "OK", "QUEUED", "[2]");
        }
    }

    @ParameterizedTest
    @EnumSource
    void waitCountsTheCopiesOfAGroup(At at) throws IOException {
        check(at, "copies", "INCR #;INCR #;INCR #;WAIT 2 0", "1;2;3;2");
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatWaitsAtTheLeaderIsServedBeforeThePushersNextCommand(At at) throws IOException {
        String key = "queue" + at;
        try (WireClient waiter = connect(At.LEADER, key);
                WireClient pusher = connect(at, key);
                WireClient observer = connect(At.LEADER, key)) {
            waiter.add("BLPOP", key, "0").flush();
            cluster.await("the client waits", () -> info(observer).contains("blocked_clients:1\r"));
            // A client that has just lined up looks once more. These two end after that look.
            assertThat(observer.text("LPOP", key)).isEqualTo("(nil)");
            assertThat(observer.text("LPOP", key)).isEqualTo("(nil)");

            assertThat(pipeline(pusher, key, "RPUSH # a b;LPOP #;LLEN #")).containsExactly("2", "b", "0");
            assertThat(text(waiter.receive())).isEqualTo("[" + key + " a]");
        }
    }

    private static String info(WireClient client) {
        try {
            return client.text("INFO", "clients");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aHugeReadKeepsItsPlaceBetweenWrites(At at) throws IOException {
        String key = "huge" + at;
        String elements =
                IntStream.range(0, 5000).mapToObj(i -> i + "x".repeat(400)).collect(Collectors.joining(" "));
        try (WireClient client = connect(at, key)) {
            assertThat(pipeline(client, key, "RPUSH # " + elements)).containsExactly("5000");

            List<String> replies = pipeline(client, key, "RPUSH # before;LRANGE # 0 -1;RPUSH # after;LINDEX # -1");

            assertThat(replies.remove(1).equals("[" + elements + " before]"))
                    .as("the range is whole")
                    .isTrue();
            assertThat(replies).containsExactly("5001", "5002", "after");
        }
    }

    @ParameterizedTest
    @EnumSource
    void commandsBehindATransactionUseTheDatabaseThatItSelects(At at) throws IOException {
        check(
                at,
                "selected",
                "INCR #;MULTI;INCR #;SELECT 1;INCR #;EXEC;INCR #;SELECT 0;INCR #",
                "1;OK;QUEUED;QUEUED;QUEUED;[2 OK 1];2;OK;3");
    }

    @ParameterizedTest
    @EnumSource
    void aRestrictedUserIsCheckedInEachCommandOfAGroup(At at) throws IOException {
        check(
                at,
                "restricted",
                "ACL SETUSER # on >secret ~# +@all -decr;AUTH # secret;INCR #;DECR #;INCR {#}other;INCR #;"
                        + "EVAL return(redis.pcall('DECR',KEYS[1]).err~=nil) 1 #;INCR #",
                "OK;OK;1;-NOPERM;-NOPERM;2;1;3");
    }

    @ParameterizedTest
    @EnumSource
    void eachCommandOfAGroupHasItsEventInOrder(At at) throws IOException {
        String key = "heard" + at;
        try (WireClient subscriber = connect(At.FOLLOWER, key)) {
            notifyOf("KA");
            assertThat(pipeline(subscriber, key, "SUBSCRIBE __keyspace@0__:#")).hasSize(1);

            check(at, "heard", "RPUSH # a;INCR #;LPUSH # b;LPOP #;RPOP #;APPEND # c", "1;-WRONGTYPE;2;b;a;1");

            for (String event : List.of("rpush", "lpush", "lpop", "rpop", "del", "append")) {
                assertThat(text(subscriber.receive())).isEqualTo("[message __keyspace@0__:" + key + " " + event + "]");
            }
        } finally {
            notifyOf("");
        }
    }

    private void notifyOf(String events) throws IOException {
        for (int node = 0; node < NODES; node++) {
            try (WireClient client = new WireClient(cluster.port(node))) {
                assertThat(client.text("CONFIG", "SET", "notify-keyspace-events", events))
                        .isEqualTo("OK");
            }
        }
    }

    @Test
    void aSloppyKeyKeepsTheOrderOfAPipelineAtEveryNode() throws IOException {
        for (int node = 0; node < NODES; node++) {
            try (WireClient client = new WireClient(cluster.port(node))) {
                String key = "sloppy:" + node;
                assertThat(pipeline(client, key, "INCR #;".repeat(99) + "INCR #"))
                        .isEqualTo(oneTo(100));
                assertThat(pipeline(client, key, "INCR #;LPUSH # a;SET # 7;INCR #;GET #;DEL #;RPUSH # a b;LPOP #"))
                        .containsExactly("101", "-WRONGTYPE", "OK", "8", "8", "1", "2", "a");
            }
        }
    }
}
