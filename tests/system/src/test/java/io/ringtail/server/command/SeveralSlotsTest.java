package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands and transactions over keys of any slots, given to the nodes of a cluster, are answered as by one Redis when
 * nobody else writes. More of the comparison: {@code -Dringtail.differential.commands=100000
 * -Dringtail.seed=…}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SeveralSlotsTest {
    private static final int COMMANDS = Integer.getInteger("ringtail.differential.commands", 1200);
    private static final int NODES = 3;
    private static final int KEYS = 8;
    private static final int PIPELINE = 30;
    private static final Set<String> UNORDERED = Set.of("SMEMBERS", "SUNION", "SINTER", "SDIFF", "KEYS");

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<RespSocket> clients = new ArrayList<>();
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, NODES);
        for (int i = 0; i < NODES; i++) {
            clients.add(new RespSocket(cluster.port(i)));
        }
    }

    @AfterAll
    void stop() throws IOException {
        for (RespSocket client : clients) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void empty() throws IOException {
        assertThat(ask("FLUSHALL")).isEqualTo("OK");
    }

    private String ask(String line) throws IOException {
        return clients.getFirst().ask(line);
    }

    @Test
    void repliesAreThoseOfOneRedis(@TempDir Path directory) throws Exception {
        List<String> differences = new ArrayList<>();
        try (RealRedis redis = RealRedis.start(directory)) {
            for (int i = 0; i < COMMANDS && differences.size() < 10; i++) {
                RespSocket client = clients.get(random.nextInt(NODES));
                List<List<String>> together = random.nextInt(8) == 0 ? transaction() : List.of(command());
                for (List<String> words : together) {
                    String theirs = ordered(words, redis.ask(words));
                    String ours = ordered(words, client.ask(words));
                    if (!ours.equals(theirs)) {
                        differences.add(together + "\n  Redis " + theirs + "\n  here  " + ours);
                        redis.ask(List.of("FLUSHALL"));
                        client.ask("FLUSHALL");
                    }
                }
            }
        }
        assertThat(String.join("\n", differences)).as("differences with seed " + seed).isEmpty();
    }

    @Test
    void pipelinesAreAnsweredAsOneRedisAnswersThem(@TempDir Path directory) throws Exception {
        List<String> differences = new ArrayList<>();
        try (RealRedis redis = RealRedis.start(directory)) {
            for (int i = 0; i < COMMANDS / PIPELINE && differences.size() < 5; i++) {
                List<List<String>> pipeline = new ArrayList<>();
                while (pipeline.size() < PIPELINE) {
                    pipeline.addAll(random.nextInt(8) == 0 ? transaction() : List.of(command()));
                }
                List<String> theirs = redis.askAll(pipeline);
                List<String> ours = clients.get(random.nextInt(NODES)).askAll(pipeline);
                for (int at = 0; at < pipeline.size(); at++) {
                    List<String> words = pipeline.get(at);
                    if (!ordered(words, ours.get(at)).equals(ordered(words, theirs.get(at)))) {
                        differences.add(at + " of " + pipeline.subList(0, at + 1) + "\n  Redis " + theirs.get(at) + "\n  here  " + ours.get(at));
                        redis.ask(List.of("FLUSHALL"));
                        assertThat(ask("FLUSHALL")).isEqualTo("OK");
                        break;
                    }
                }
            }
        }
        assertThat(String.join("\n", differences)).as("differences with seed " + seed).isEmpty();
    }

    private static String ordered(List<String> words, String reply) {
        if (!UNORDERED.contains(words.getFirst()) || !reply.startsWith("[")) {
            return reply;
        }
        return Arrays.stream(reply.substring(1, reply.length() - 1).split(" ")).sorted().toList().toString();
    }

    private List<List<String>> transaction() {
        List<List<String>> all = new ArrayList<>();
        all.add(List.of("MULTI"));
        for (int count = random.nextInt(6); count > 0; count--) {
            List<String> words = command();
            if (!UNORDERED.contains(words.getFirst())) {
                all.add(words);
            }
        }
        all.add(List.of(random.nextInt(10) == 0 ? "DISCARD" : "EXEC"));
        return all;
    }

    private String key() {
        return "key" + random.nextInt(KEYS);
    }

    private String word() {
        return "" + random.nextInt(6);
    }

    private List<String> command() {
        return switch (random.nextInt(30)) {
            case 0, 1 -> List.of("SET", key(), word());
            case 2 -> List.of("GET", key());
            case 3, 4 -> List.of("MSET", key(), word(), key(), word(), key(), word());
            case 5 -> List.of("MGET", key(), key(), key());
            case 6 -> List.of("MSETNX", key(), word(), key(), word());
            case 7, 8 -> List.of("DEL", key(), key(), key());
            case 9 -> List.of("UNLINK", key(), key());
            case 10 -> List.of("EXISTS", key(), key(), key());
            case 11, 12 -> List.of("RENAME", key(), key());
            case 13 -> List.of("RENAMENX", key(), key());
            case 14 -> List.of("COPY", key(), key());
            case 15 -> List.of("COPY", key(), key(), "REPLACE");
            case 16, 17 -> List.of("SADD", key(), word(), word());
            case 18, 19 -> List.of("SMOVE", key(), key(), word());
            case 20 -> List.of("SMEMBERS", key());
            case 21 -> List.of(random.nextBoolean() ? "SUNION" : "SDIFF", key(), key());
            case 22 -> List.of(random.nextBoolean() ? "SUNIONSTORE" : "SINTERSTORE", key(), key(), key());
            case 23, 24 -> List.of("HSET", key(), word(), word(), word(), word());
            case 25 -> List.of("HGETALL", key());
            case 26 -> List.of("HDEL", key(), word(), word());
            case 27 -> List.of("HINCRBY", key(), word(), word());
            case 28 -> List.of("TYPE", key());
            default -> List.of("INCR", key());
        };
    }

    @Test
    void largeCollectionsAreCarriedWhole() throws IOException {
        StringBuilder members = new StringBuilder("SADD large");
        StringBuilder fields = new StringBuilder("HSET fields");
        for (int i = 0; i < 1000; i++) {
            members.append(" member").append(i);
            fields.append(" field").append(i).append(' ').append(i);
        }
        assertThat(ask(members.toString())).isEqualTo(":1000");
        assertThat(ask(fields.toString())).isEqualTo(":1000");
        assertThat(ask("EXPIRE fields 1000")).isEqualTo(":1");
        assertThat(ask("RENAME large elsewhere")).isEqualTo("OK");
        assertThat(ask("COPY fields other")).isEqualTo(":1");
        assertThat(ask("EXISTS large")).isEqualTo(":0");
        assertThat(clients.get(1).ask("SCARD elsewhere")).isEqualTo(":1000");
        assertThat(clients.get(2).ask("HLEN other")).isEqualTo(":1000");
        assertThat(clients.get(2).ask("HGET other field77")).isEqualTo("\"77\"");
        assertThat(ask("EXPIRETIME other")).isEqualTo(ask("EXPIRETIME fields"));
        assertThat(ask("DEL elsewhere fields other large")).isEqualTo(":3");
        assertThat(ask("DBSIZE")).isEqualTo(":0");
    }

    @Test
    void aTransactionGoesOverALargeCollection() throws IOException {
        StringBuilder members = new StringBuilder("SADD large");
        for (int i = 0; i < 1000; i++) {
            members.append(" member").append(i);
        }
        assertThat(ask(members.toString())).isEqualTo(":1000");
        for (RespSocket client : clients) {
            assertThat(client.ask("MULTI")).isEqualTo("OK");
            for (String command : List.of(
                    "SADD large more", "SCARD large", "SREM large more", "SINTERCARD 2 large large", "SRANDMEMBER large -3", "SELECT 2")) {
                assertThat(client.ask(command)).isEqualTo("QUEUED");
            }
            assertThat(client.ask("EXEC")).startsWith("[:1 :1001 :1 :1000 [\"member").endsWith("] OK]");
            assertThat(client.ask("SADD large x")).as("in the database that was selected").isEqualTo(":1");
            assertThat(client.ask("DEL large")).isEqualTo(":1");
            assertThat(client.ask("SELECT 0")).isEqualTo("OK");
        }
        assertThat(ask("MULTI")).isEqualTo("OK");
        assertThat(ask("SPOP large 1000")).isEqualTo("QUEUED");
        assertThat(ask("EXISTS large")).isEqualTo("QUEUED");
        assertThat(ask("EXEC")).startsWith("[[\"member").endsWith(" :0]");
    }

    @Test
    void aTransactionWhoseWatchedKeysHaveChangedDoesNothing() throws IOException {
        assertThat(ask("MSET a 1 b 1 c 1")).isEqualTo("OK");
        assertThat(ask("WATCH a b c")).isEqualTo("OK");
        assertThat(clients.get(1).ask("SET c 2")).isEqualTo("OK");
        assertThat(ask("MULTI")).isEqualTo("OK");
        assertThat(ask("INCR a")).isEqualTo("QUEUED");
        assertThat(ask("INCR b")).isEqualTo("QUEUED");
        assertThat(ask("EXEC")).isEqualTo("nil");
        assertThat(ask("MGET a b c")).isEqualTo("[\"1\" \"1\" \"2\"]");
    }

    @Test
    void aTransactionMayChangeWhatItWatches() throws IOException {
        assertThat(ask("MSET a 1 b 1")).isEqualTo("OK");
        assertThat(ask("WATCH a b c")).isEqualTo("OK");
        assertThat(ask("MULTI")).isEqualTo("OK");
        for (String command : List.of("INCR a", "MSET a 5 b 6", "INCR a", "INCR b", "SELECT 1", "SET a other", "SELECT 0", "GET a")) {
            assertThat(ask(command)).isEqualTo("QUEUED");
        }
        assertThat(ask("EXEC")).isEqualTo("[:2 OK :6 :7 OK OK OK \"6\"]");
        assertThat(ask("MGET a b")).isEqualTo("[\"6\" \"7\"]");
    }

    @Test
    void aCommandThatCannotEndWellChangesNothing() throws IOException {
        assertThat(ask("SADD s one")).isEqualTo(":1");
        assertThat(ask("SET text x")).isEqualTo("OK");
        assertThat(ask("SMOVE s text one")).startsWith("-WRONGTYPE");
        assertThat(ask("SMEMBERS s")).isEqualTo("[\"one\"]");
        assertThat(ask("MSETNX fresh 1 text 2")).isEqualTo(":0");
        assertThat(ask("EXISTS fresh")).isEqualTo(":0");
        assertThat(ask("RENAMENX s text")).isEqualTo(":0");
        assertThat(ask("RENAME none text")).isEqualTo("-ERR no such key");
        assertThat(ask("GET text")).isEqualTo("\"x\"");
    }

    @Test
    void aPipelineThatDeletesACollectionAndGoesOnInItsSlotIsAnswered() throws IOException {
        List<List<String>> pipeline = List.of(List.of("DEL", "s"), List.of("EXISTS", "s"));
        for (RespSocket client : clients) {
            assertThat(client.ask("SADD s one")).isEqualTo(":1");
            assertThat(client.askAll(pipeline)).containsExactly(":1", ":0");
        }
    }
}
