package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists, sorted sets and streams of many pages, changed on two sides of a cut and while they are read. */
class TreesInClusterTest {
    private static final int ELEMENTS = 2000;

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    private RespSocket left;
    private RespSocket right;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3, "keyspace", "cut: quorum sloppy");
        try (RespSocket client = new RespSocket(cluster.port(0))) {
            succeed(client, "RT.KEYSPACE SET one: replication-factor 1 FORCE");
        }
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        left = new RespSocket(cluster.port(0));
        right = new RespSocket(cluster.port(2));
    }

    @AfterEach
    void close() throws IOException {
        left.close();
        right.close();
    }

    private static String each(int count, String template) {
        return IntStream.range(0, count).mapToObj(i -> " " + template.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    private static void succeed(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command)).as("%.60s", command).doesNotStartWith("-");
        }
    }

    @Test
    void whatTwoSidesOfACutHaveChangedIsMerged() throws IOException {
        succeed(right, "RT.CONSISTENCY READ QUORUM WRITE QUORUM");
        succeed(left, "RT.CONSISTENCY READ ALL WRITE ALL",
                "RPUSH cut:list" + each(ELEMENTS, "#"), "RPUSH cut:deleted" + each(ELEMENTS, "#"), "RPUSH cut:two a b",
                "ZADD cut:zset" + each(ELEMENTS, "# m#"), "XADD cut:log 1 f v", "XGROUP CREATE cut:log g 0");
        cluster.cutOff(2);
        succeed(left, "LPOP cut:list 500", "RPUSH cut:list" + each(300, "l#"), "LINSERT cut:list AFTER 1000 x",
                "DEL cut:deleted", "LPOP cut:two",
                "ZINCRBY cut:zset 10 m1", "ZADD cut:zset 7 m2", "ZREM cut:zset m3 m4", "ZPOPMAX cut:zset 500",
                "XREADGROUP GROUP g a STREAMS cut:log >", "XADD cut:log 2 side left");
        succeed(right, "LPOP cut:list 600", "RPUSH cut:list" + each(300, "r#"), "LINSERT cut:list AFTER 1000 y",
                "RPUSH cut:deleted" + each(300, "r#"), "RPOP cut:two",
                "ZINCRBY cut:zset 100 m1", "ZADD cut:zset 8 m2 3 m3", "ZADD cut:zset" + each(300, "5 r#"),
                "XREADGROUP GROUP g b STREAMS cut:log >", "XADD cut:log 2 side right");
        cluster.mend();
        succeed(right, "RT.CONSISTENCY READ ALL WRITE ALL");

        checkMerged();
        // Now the merges are stored.
        succeed(left, "LREM cut:list 0 none", "LREM cut:deleted 0 none", "ZREM cut:zset none", "XACK cut:log g 9");
        checkMerged();
        assertThat(left.ask("LPOP cut:two")).isEqualTo("nil");
        assertThat(right.ask("EXISTS cut:two")).isEqualTo(":0");
    }

    private void checkMerged() throws IOException {
        assertThat(left.ask("LRANGE cut:list 0 -1")).isEqualTo(right.ask("LRANGE cut:list 0 -1"))
                .startsWith("[\"600\" \"601\"")
                .containsPattern("\"1000\" \"[xy]\" \"[xy]\" \"1001\"")
                .containsSubsequence("\"1999\"", "\"l0\"", "\"l299\"")
                .containsSubsequence("\"1999\"", "\"r0\"", "\"r299\"");
        assertThat(right.ask("LLEN cut:list")).isEqualTo(":" + (ELEMENTS + 2));
        assertThat(left.ask("LRANGE cut:deleted 0 -1")).isEqualTo("[" + each(300, "\"r#\"").strip() + "]");
        assertThat(left.ask("ZMSCORE cut:zset m1 m2 m3 m4")).isEqualTo("[\"111\" \"8\" \"3\" nil]");
        assertThat(right.ask("ZCARD cut:zset")).isEqualTo(":1799").isEqualTo(left.ask("ZCOUNT cut:zset -inf +inf"));
        assertThat(right.ask("ZRANGEBYSCORE cut:zset 111 111")).isEqualTo("[\"m1\" \"m111\"]");
        assertThat(left.ask("XREAD COUNT 1 STREAMS cut:log 1"))
                .contains("[\"2-0\" [\"side\" \"left\"]]", "[\"2-0\" [\"side\" \"right\"]]");
        assertThat(right.ask("XPENDING cut:log g")).isEqualTo("[:1 \"1-0\" \"1-0\" [[\"b\" \"1\"]]]");
        assertThat(right.ask("XLEN cut:log")).isEqualTo(":3");
    }

    /** Each turn of the list frees pages that the reader is about to read. */
    @Test
    void aLongReadSeesOneMomentOfAListThatKeepsChanging() throws Exception {
        int count = 4000;
        succeed(left, "RPUSH turning" + each(count, "#:" + "x".repeat(300)));
        FutureTask<List<String>> turning = new FutureTask<>(
                () -> left.askAll(Collections.nCopies(1000, List.of("LMOVE", "turning", "turning", "RIGHT", "LEFT"))));
        Thread.ofPlatform().start(turning);
        do {
            String[] all = right.ask("LRANGE turning 0 -1").replaceAll("[\\[\\]\":x]+", "").split(" ", -1);
            assertThat(all).hasSize(count);
            assertThat(IntStream.range(0, count))
                    .allMatch(i -> Integer.parseInt(all[i]) == (Integer.parseInt(all[0]) + i) % count);
        } while (!turning.isDone());
        assertThat(turning.get()).noneMatch(reply -> reply.startsWith("-"));
    }

    @Test
    void aWriteOfAScriptThatAddsPagesDoesNotOvertakeTheClientsNextOne() throws IOException {
        String script = "redis.call('rpush', KEYS[1], ARGV[1]) redis.call('set', '{s}text', 'old')";
        for (int node = 0; node < 3; node++) {
            try (RespSocket client = new RespSocket(cluster.port(node))) {
                client.askAll(List.of(
                        List.of("EVAL", script, "1", "{s}list", "x".repeat(500)), List.of("SET", "{s}text", "new")));
                assertThat(client.ask("GET {s}text")).isEqualTo("\"new\"");
            }
        }
    }

    @Test
    void aLongListIsReadAndTrimmedThroughNodesThatLackIt() throws IOException {
        String padding = "x".repeat(400);
        for (RespSocket client : List.of(left, right)) {
            succeed(client, "DEL one:list", "RPUSH one:list" + each(ELEMENTS, padding + "#"));
            assertThat(client.ask("LRANGE one:list 0 -1").replace(padding, ""))
                    .isEqualTo("[" + each(ELEMENTS, "\"#\"").strip() + "]");
            succeed(client, "LTRIM one:list -1 -1");
            assertThat(client.ask("LRANGE one:list 0 -1").replace(padding, "")).isEqualTo("[\"1999\"]");
        }
    }

    @Test
    void aRefusedReadOfStreamsOfTwoSlotsChangesNeither() throws IOException {
        succeed(left, "XADD first 1 f v", "XGROUP CREATE first g 0");
        assertThat(left.ask("XREADGROUP GROUP g c STREAMS first second > >"))
                .isEqualTo("-NOGROUP No such key 'second' or consumer group 'g' in XREADGROUP with GROUP option");
        succeed(left, "XGROUP CREATE second g 0 MKSTREAM");
        for (String id : List.of("wrong", "$", "+")) {
            assertThat(left.ask("XREADGROUP GROUP g c STREAMS first second > " + id)).startsWith("-ERR");
        }
        assertThat(left.ask("XINFO CONSUMERS first g")).isEqualTo("[]");
    }

    @Test
    void aTransactionThatAddsPagesKeepsTheOrderOfItsOtherWrites() throws IOException {
        succeed(left, "MULTI", "SET {t}text " + "x".repeat(9000), "RPUSH {t}list" + each(ELEMENTS, "#"),
                "APPEND {t}text y", "LTRIM {t}list -2 -1", "EXEC");

        assertThat(right.ask("GETRANGE {t}text -2 -1")).isEqualTo("\"xy\"");
        assertThat(right.ask("LRANGE {t}list 0 -1")).isEqualTo("[\"1998\" \"1999\"]");
    }
}
