package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Count-min sketches, top-k sketches and t-digests in servers: alone, with leaders, and on two sides of a cut. */
class CountingSketchesTest {
    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster single;

    @AutoClose
    private static LocalCluster three;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        single = LocalCluster.start(directory.resolve("single"), 1, "warm-up-max", "0");
        three = LocalCluster.start(
                directory.resolve("three"),
                3,
                "partitions",
                "16",
                "warm-up-max",
                "0",
                "keyspace",
                "cut: quorum sloppy");
        three.awaitLeaders();
    }

    private static String each(int count, String template) {
        return IntStream.range(0, count)
                .mapToObj(i -> " " + template.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    private static void succeed(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command)).as("%.60s", command).doesNotStartWith("-");
        }
    }

    /** A client of the single node for the prefix {@code alone:}, and otherwise of the cluster. */
    private RespSocket clientFor(String prefix) throws IOException {
        RespSocket client = clients.open(prefix.equals("alone:") ? single.port(0) : three.port(1));
        if (prefix.equals("cut:")) {
            succeed(client, "RT.CONSISTENCY READ ALL WRITE ALL");
        }
        return client;
    }

    @Test
    void commandsForAnyTypeWorkAndDamagedDumpsDoNoHarm() throws IOException {
        RespSocket client = clients.open(single.port(0));
        succeed(client, "CMS.INITBYDIM cms 20 3", "CMS.INCRBY cms" + each(9, "i# #"));
        ModuleTypeChecks.check(
                client, "cms", CollectionType.COUNT_MIN, "CMS.INCRBY %s i1 1 new 2", "CMS.MERGE %1$s 1 %1$s");
        succeed(client, "TOPK.RESERVE topk 5 4 2 0.9", "TOPK.INCRBY topk" + each(9, "i# #"));
        ModuleTypeChecks.check(
                client, "topk", CollectionType.TOP_K, "TOPK.INCRBY %s i6 50 new 900 i8 9", "TOPK.LIST %s");
        succeed(client, "TDIGEST.CREATE td COMPRESSION 2", "TDIGEST.ADD td" + each(30, "#"), "TDIGEST.ADD td 1 2");
        ModuleTypeChecks.check(
                client,
                "td",
                CollectionType.T_DIGEST,
                "TDIGEST.QUANTILE %s 0 0.5 1",
                "TDIGEST.TRIMMED_MEAN %s 0.1 1",
                "TDIGEST.ADD %s 5",
                "TDIGEST.ADD %s" + each(20, "#"));
    }

    @Test
    void anAdditionLogsLittleOfALargeSketch() throws IOException {
        RespSocket client = clients.open(single.port(0));
        succeed(client, "CMS.INITBYDIM large:cms 5000 5", "CMS.INCRBY large:cms" + each(1000, "i# 1"));
        succeed(client, "TOPK.RESERVE large:topk 500 2000 5 0.9", "TOPK.ADD large:topk" + each(1000, "i#"));
        succeed(client, "TDIGEST.CREATE large:td COMPRESSION 500", "TDIGEST.ADD large:td" + each(3000, "#"));
        for (String add : List.of("CMS.INCRBY large:cms n# 1", "TOPK.ADD large:topk n#", "TDIGEST.ADD large:td #")) {
            for (int i = 0; i < 60; i++) {
                succeed(client, add.replace("#", "" + i));
            }
            long before = single.store(0).statistics().logBytesWritten();
            succeed(client, add.replace("#", "60"));
            assertThat(single.store(0).statistics().logBytesWritten() - before)
                    .as(add)
                    .isLessThan(1000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone:", "led:", "cut:"})
    void mergesReadKeysOfOtherSlots(String prefix) throws IOException {
        RespSocket client = clientFor(prefix);
        // Together they have enough blocks for the merge to run in the background.
        for (String key : List.of(prefix + "a", prefix + "b", prefix + "sum")) {
            succeed(client, "CMS.INITBYDIM " + key + " 100000 4", "CMS.INCRBY " + key + each(400, "i# 1#"));
            succeed(client, "TDIGEST.CREATE " + key + ":td", "TDIGEST.ADD " + key + ":td" + each(500, "#"));
        }
        succeed(client, "EXPIREAT @sum 4000000000".replace("@", prefix));
        succeed(client, "CMS.MERGE @sum 3 @a @b @sum WEIGHTS 1 10 100".replace("@", prefix));
        assertThat(client.ask("CMS.QUERY " + prefix + "sum i0 i399 none")).isEqualTo("[:1110 :155289 :0]");
        assertThat(client.ask("EXPIRETIME " + prefix + "sum")).isEqualTo(":4000000000");
        succeed(client, "TDIGEST.MERGE @sum:td 2 @a:td @b:td".replace("@", prefix));
        assertThat(client.ask("TDIGEST.RANK " + prefix + "sum:td 500")).isEqualTo("[:1500]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone:", "led:"})
    void anAdditionThatBeginsAgainInTheBackgroundCountsOnce(String prefix) throws IOException {
        RespSocket client = clientFor(prefix);
        succeed(client, "TOPK.RESERVE " + prefix + "slow 1 1 7 0.9999999", "TOPK.INCRBY " + prefix + "slow a 30000");
        assertThat(client.ask("TOPK.INCRBY " + prefix + "slow a 1 b 10000 a 1")).isEqualTo("[nil nil nil]");
        assertThat(client.ask("TOPK.LIST " + prefix + "slow WITHCOUNT")).isEqualTo("[\"a\" :30001]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone:", "led:", "cut:"})
    void transactionsAndScriptsSeeTheirOwnChanges(String prefix) throws IOException {
        RespSocket client = clientFor(prefix);
        String commands = """
            MULTI
            CMS.INITBYDIM @cms 1000 3
            CMS.INCRBY @cms a 2%s
            CMS.MERGE @cms 2 @cms @cms
            CMS.MERGE @cms 1 @cms WEIGHTS -1
            CMS.INCRBY @cms a 1
            TDIGEST.CREATE @td
            TDIGEST.ADD @td 1 2
            TDIGEST.ADD @td 3 wrong
            TDIGEST.MERGE @td 1 @td
            TOPK.RESERVE @topk 1
            TOPK.ADD @topk a b
            EXEC\
            """.formatted(each(200, "i# 1"));
        List<String> replies = client.askAll(commands.replace("@", prefix + "{t}")
                .lines()
                .map(CommandTester::words)
                .toList());
        assertThat(replies.getLast())
                .endsWith("OK -CMS: MERGE overflow [:5] OK OK -ERR T-Digest: error parsing val parameter OK OK"
                        + " [nil \"a\"]]");
        String script = "redis.call('tdigest.add', KEYS[1], 9) redis.call('topk.add', KEYS[2], 'b')"
                + " return {redis.call('tdigest.rank', KEYS[1], 10), redis.call('topk.list', KEYS[2], 'withcount')}";
        assertThat(client.ask(List.of("EVAL", script, "2", prefix + "{t}td", prefix + "{t}topk")))
                .isEqualTo("[[:5] [\"b\" :2]]");
    }

    @Test
    void changesAreAnnouncedAndCategoriesGuardTheCommands() throws IOException {
        RespSocket listener = clients.open(single.port(0));
        RespSocket client = clients.open(single.port(0));
        succeed(client, "CONFIG SET notify-keyspace-events Kd", "ACL SETUSER counter on nopass ~* +@cms +@topk");
        succeed(listener, "PSUBSCRIBE __keyspace@0__:heard:*");
        String commands = "CMS.INITBYDIM heard:c 9 2,CMS.INCRBY heard:c a 1,CMS.MERGE heard:c 1 heard:c,"
                + "TOPK.RESERVE heard:k 1,TOPK.ADD heard:k a,TOPK.INCRBY heard:k a 2,"
                + "TDIGEST.CREATE heard:t,TDIGEST.ADD heard:t 1,TDIGEST.MERGE heard:t 1 heard:t,TDIGEST.RESET heard:t";
        for (String command : commands.split(",", -1)) {
            succeed(client, command);
            assertThat(listener.read()).endsWithIgnoringCase('"' + command.split(" ", -1)[0] + "\"]");
        }
        succeed(client, "ACL SETUSER merger on nopass %W~w %R~r +@all");
        succeed(client, "TDIGEST.CREATE r", "AUTH merger any", "TDIGEST.MERGE w 1 r");
        assertThat(client.ask("TDIGEST.MERGE r 1 w")).startsWith("-NOPERM");
        succeed(client, "AUTH counter any", "CMS.INFO heard:c", "TOPK.INFO heard:k");
        assertThat(client.ask("TDIGEST.INFO heard:t")).startsWith("-NOPERM");
    }

    // ---- a cut

    @Test
    void whatTwoSidesOfACutHaveCountedAddsUp() throws IOException {
        RespSocket both = clientFor("cut:");
        RespSocket left = clients.open(three.port(0));
        RespSocket right = clients.open(three.port(2));
        for (String key : List.of("cut:", "cut:deleted:")) {
            succeed(both, "CMS.INITBYDIM " + key + "cms 5000 4", "CMS.INCRBY " + key + "cms" + each(300, "i# 1"));
            succeed(both, "TOPK.RESERVE " + key + "topk 3 1000 4 0.9", "TOPK.INCRBY " + key + "topk a 10 b 8 c 6");
            succeed(both, "TDIGEST.CREATE " + key + "td", "TDIGEST.ADD " + key + "td" + each(500, "#"));
        }
        three.cutOff(2);
        try {
            succeed(left, "CMS.INCRBY cut:cms" + each(200, "i# 10"), "TOPK.INCRBY cut:topk a 5 d 9");
            succeed(left, "TDIGEST.ADD cut:td" + each(600, "-#"), "TDIGEST.ADD cut:td 1 2 3");
            succeed(left, "DEL cut:deleted:cms", "DEL cut:deleted:topk", "TDIGEST.RESET cut:deleted:td");
            succeed(left, "CMS.INITBYDIM cut:same 50 3", "CMS.INCRBY cut:same a 1");
            succeed(left, "CMS.INITBYDIM cut:other 50 3", "CMS.INCRBY cut:other" + each(100, "i# 1"));
            succeed(left, "TOPK.RESERVE cut:k 5 100 3 0.9", "TOPK.INCRBY cut:k a 9 b 1 c 2 d 3");

            succeed(right, "CMS.INCRBY cut:cms" + each(100, "i# 100"), "TOPK.INCRBY cut:topk a 1 d 7 e 12");
            succeed(right, "TDIGEST.ADD cut:td" + each(450, "1#"), "TDIGEST.ADD cut:td 9999");
            succeed(right, "CMS.INCRBY cut:deleted:cms new 5", "TOPK.INCRBY cut:deleted:topk new 20");
            succeed(right, "TDIGEST.ADD cut:deleted:td 7");
            succeed(right, "CMS.INITBYDIM cut:same 50 3", "CMS.INCRBY cut:same a 2");
            succeed(right, "CMS.INITBYDIM cut:other 60 2", "CMS.INCRBY cut:other a 2");
            succeed(right, "TOPK.RESERVE cut:k 2 50 2 0.9", "TOPK.INCRBY cut:k e 4");
        } finally {
            three.mend();
        }
        checkMerged(both);
        // Now the merges are stored, and have to be as well formed as a dump.
        succeed(both, "CMS.INCRBY cut:cms a 0", "CMS.INCRBY cut:other a 0", "TOPK.INCRBY cut:topk a 0");
        for (String key : "cms,topk,td,other,k,deleted:cms,deleted:topk,deleted:td".split(",", -1)) {
            String quoted = both.ask("DUMP cut:" + key);
            assertThat(both.ask(List.of("RESTORE", "restored:" + key, "0", quoted.substring(1, quoted.length() - 1))))
                    .as(key)
                    .isEqualTo("OK");
        }
        succeed(right, "RT.CONSISTENCY READ ALL WRITE ALL");
        checkMerged(right);
        assertThat(right.ask("TOPK.INCRBY cut:topk b 5")).isEqualTo("[\"e\"]");
        assertThat(right.ask("CMS.INCRBY cut:cms i0 1")).isEqualTo("[:112]");
    }

    private static void checkMerged(RespSocket client) throws IOException {
        assertThat(client.ask("CMS.QUERY cut:cms i0 i150 i250")).isEqualTo("[:111 :11 :1]");
        assertThat(client.ask("CMS.INFO cut:cms")).endsWith("count :12300]");
        assertThat(client.ask("CMS.QUERY cut:same a")).isEqualTo("[:3]");
        assertThat(client.ask("CMS.INFO cut:other")).isEqualTo("[width :60 depth :2 count :2]");
        assertThat(client.ask("CMS.QUERY cut:deleted:cms new i0")).isEqualTo("[:5 :0]");

        assertThat(client.ask("TOPK.LIST cut:topk WITHCOUNT")).isEqualTo("[\"a\" :16 \"d\" :16 \"e\" :12]");
        assertThat(client.ask("TOPK.LIST cut:k WITHCOUNT")).isEqualTo("[\"a\" :9 \"e\" :4]");
        assertThat(client.ask("TOPK.LIST cut:deleted:topk WITHCOUNT")).startsWith("[\"new\" :20");

        assertThat(client.ask("TDIGEST.BYRANK cut:td 0 1553 1554")).isEqualTo("[\"-599\" \"9999\" \"inf\"]");
        assertThat(client.ask("TDIGEST.BYRANK cut:deleted:td 0 1")).isEqualTo("[\"7\" \"inf\"]");
    }
}
