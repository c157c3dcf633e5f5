package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.protocol.Request;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A command reads its own changes and commits all of them or none, on one node and on three. More of the comparison
 * with Redis: {@code -Dringtail.differential.commands=100000 -Dringtail.seed=…}.
 */
@ParameterizedClass(name = "{0} nodes")
@ValueSource(ints = {1, 3})
class StagedChangesTest {
    private static final int COMMANDS = Integer.getInteger("ringtail.differential.commands", 3000);
    private static final List<RespSocket> CLIENTS = new ArrayList<>();
    private static final AtomicInteger ATTEMPTS = new AtomicInteger();
    private static LocalCluster cluster;

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Parameter
    int nodes;

    @TempDir
    static Path directory;

    @BeforeParameterizedClassInvocation
    static void start(int nodes) throws IOException {
        Consumer<CommandTable> more =
                table -> table.add("each", -3, call -> each(table, call)).flags(CommandFlag.WRITE).keys(1, 1, 1);
        // No node fails here, however busy the machine is.
        cluster = LocalCluster.start(directory.resolve("of" + nodes), nodes, more,
                "read-timeout", "60000", "write-timeout", "60000", "peer-timeout", "60000");
        for (int i = 0; i < nodes; i++) {
            CLIENTS.add(new RespSocket(cluster.port(i)));
        }
    }

    /** {@code EACH key a,b,c …} runs commands as a script would: it names one key, and ends at the first error. */
    private static void each(CommandTable table, Call call) {
        ATTEMPTS.incrementAndGet();
        List<String> lines = IntStream.range(2, call.count()).mapToObj(call::text).toList();
        call.reply().arrayHeader(lines.size());
        for (String line : lines) {
            Request request = Request.of(
                    Arrays.stream(line.split(",")).map(word -> word.getBytes(StandardCharsets.UTF_8))
                            .toArray(byte[][]::new));
            Command command = table.require(request);
            command.handler().run(call.begin(command, request, call.reply(), call.database()));
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() throws IOException {
        for (RespSocket client : CLIENTS) {
            client.close();
        }
        CLIENTS.clear();
        cluster.close();
    }

    @BeforeEach
    void empty() throws IOException {
        assertThat(ask("FLUSHALL")).isEqualTo("OK");
    }

    private String ask(String line) throws IOException {
        return CLIENTS.getLast().ask(line);
    }

    @Test
    void aCommandReadsWhatItHasChangedAndKeysThatItDidNotName() throws IOException {
        ask("MSET {t}b 10 elsewhere far");
        assertThat(ask(
                "EACH {t}a INCR,{t}a INCR,{t}b INCR,{t}a GET,elsewhere HSET,{t}h,f,v HGET,{t}h,f DEL,{t}b GET,{t}b"))
                .isEqualTo("[:1 :11 :2 \"far\" :1 \"v\" :1 nil]");
        assertThat(CLIENTS.getFirst().ask("MGET {t}a {t}b")).isEqualTo("[\"2\" nil]");
    }

    @Test
    void aCommandThatFailsAfterItsChangesLeavesNothing() throws IOException {
        ask("MSET {t}word x {t}large " + "x".repeat(10_000));
        assertThat(ask("EACH {t}a SET,{t}a,1 SADD,{t}s,m APPEND,{t}large,y INCR,{t}word")).startsWith("-ERR value");
        assertThat(ask("EACH {t}a FLUSHDB SET,{t}a,x INCR,{t}a")).startsWith("-ERR value");
        assertThat(ask("EXISTS {t}a {t}s")).isEqualTo(":0");
        assertThat(ask("STRLEN {t}large")).isEqualTo(":10000");
    }

    @Test
    void aTransactionKeepsAllButTheChangesOfTheCommandThatFails() throws IOException {
        ask("SET {t}large " + "x".repeat(10_000));
        ask("MULTI");
        ask("SETRANGE {t}large 0 ab");
        ask("EACH {t}a SETRANGE,{t}large,1,CD SET,{t}a,word INCR,{t}a");
        ask("GETRANGE {t}large 0 3");
        ask("INCR {t}a");
        assertThat(ask("EXEC")).startsWith("[:10000 -ERR value").endsWith("\"abxx\" :1]");
        assertThat(ask("GETRANGE {t}large 0 3")).isEqualTo("\"abxx\"");
    }

    @Test
    void aLongTransactionThatMakesACollectionLargeStartsOnlyTwice() throws IOException {
        List<List<String>> pipeline = new ArrayList<>(List.of(List.of("MULTI"), List.of("EACH", "h", "DEL,h")));
        IntStream.range(0, 300).forEach(i -> pipeline.add(List.of("HSET", "h", "field" + i, "v" + i)));
        pipeline.add(List.of("EXEC"));
        ATTEMPTS.set(0);
        assertThat(CLIENTS.getFirst().askAll(pipeline).getLast()).isEqualTo("[[:0]" + " :1".repeat(300) + "]");
        assertThat(ATTEMPTS).hasValueBetween(1, 2);
        assertThat(ask("HLEN h")).isEqualTo(":300");
        assertThat(ask("HMGET h field0 field299")).isEqualTo("[\"v0\" \"v299\"]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHDB;SET k v", "MULTI;FLUSHDB;SET k v;EXEC"})
    void aClearingThatIsRepeatedSparesWhatItsClientWritesNext(String pipeline) throws IOException {
        for (int i = 0; i < nodes; i++) {
            // A member that knows of a later time has the clearing repeated above that.
            NodeClock clock = cluster.node(i).clock();
            clock.observe(clock.tick() + (1000L << 16));
            CLIENTS.getLast().askAll(Arrays.stream(pipeline.split(";")).map(line -> List.of(line.split(" "))).toList());
            assertThat(ask("GET k")).isEqualTo("\"v\"");
        }
    }

    @Test
    void aClearingDoesNotOvertakeTheWritesBeforeIt() throws IOException {
        for (RespSocket client : CLIENTS) {
            client.askAll(List.of(List.of("SET", "k", "v"), List.of("FLUSHDB")));
            assertThat(ask("GET k")).isEqualTo("nil");
        }
    }

    @Test
    void aWalkOverALargeCollectionMeetsWhatIsStaged() throws IOException {
        ask("SADD {t}s" + IntStream.range(0, 300).mapToObj(i -> " m" + i).collect(Collectors.joining()));
        ask("SADD {t}few m1 m2 new");
        assertThat(ask("EACH {t}s SREM,{t}s,m1,m5 SADD,{t}s,new SINTERCARD,1,{t}s SDIFF,{t}few,{t}s"))
                .isEqualTo("[:2 :1 :299 [\"m1\"]]");
    }

    @Test
    void transactionsOnLargeValuesAndCollectionsAreAnsweredAsByRedis(@TempDir Path own) throws Exception {
        try (RealRedis redis = RealRedis.start(own)) {
            for (int sent = 0; sent < COMMANDS; ) {
                List<List<String>> pipeline = new ArrayList<>();
                for (int count = 1 + random.nextInt(random.nextInt(5) == 0 ? 60 : 8); count > 0; count--) {
                    pipeline.add(List.of(command().split(" ", -1)));
                }
                sent += pipeline.size();
                if (random.nextInt(4) != 0) {
                    pipeline.addFirst(List.of("MULTI"));
                    pipeline.addLast(List.of("EXEC"));
                }
                RespSocket client = CLIENTS.get(random.nextInt(nodes));
                assertThat(client.askAll(pipeline))
                        .as(() -> "seed " + seed + ", " + pipeline.stream().map(StagedChangesTest::beginning).toList())
                        .isEqualTo(redis.askAll(pipeline));
                if (random.nextInt(40) == 0) {
                    assertThat(client.ask("SAVE")).isEqualTo("OK");
                }
            }
        }
    }

    private static String beginning(List<String> words) {
        String line = String.join(" ", words);
        return line.substring(0, Math.min(line.length(), 40));
    }

    /** Mostly a key that is meant for the type. */
    private String key(char type) {
        return " {t}" + (random.nextInt(12) == 0 ? "vsh".charAt(random.nextInt(3)) : type) + random.nextInt(2);
    }

    private String numbers(int each) {
        int count = random.nextInt(5) == 0 ? 100 + random.nextInt(200) : 1 + random.nextInt(3);
        return random.ints((long) count * each, 0, 200).mapToObj(i -> " " + i).collect(Collectors.joining());
    }

    private String command() {
        char any = "vsh".charAt(random.nextInt(3));
        int offset = List.of(0, 4090, 70_000, 300_000).get(random.nextInt(4)) + random.nextInt(12);
        return switch (random.nextInt(30)) {
            case 0 -> "SET" + key('v') + " " + Character.toString('a' + random.nextInt(26)).repeat(offset + 1);
            case 1 -> "APPEND" + key('v') + " " + random.nextInt(1000);
            case 2, 3 -> "SETRANGE" + key('v') + " " + offset + " " + random.nextInt(100_000);
            case 4 -> "BITFIELD" + key('v') + " INCRBY u8 #" + offset + " 1 INCRBY u8 #3 1 GET u8 #" + offset;
            case 5, 6 -> "GETRANGE" + key('v') + " " + offset + " " + (offset + 9);
            case 7 -> "BITCOUNT" + key('v');
            case 8 -> "STRLEN" + key('v');
            case 9, 10 -> "SADD" + key('s') + numbers(1);
            case 11 -> "SREM" + key('s') + numbers(1);
            case 12 -> "SMISMEMBER" + key('s') + numbers(1);
            case 13 -> "SCARD" + key('s');
            case 14 -> "SDIFFSTORE" + key('s') + key('s') + key('s');
            case 15, 16 -> "HSET" + key('h') + numbers(2);
            case 17 -> "HDEL" + key('h') + numbers(1);
            case 18 -> "HINCRBY" + key('h') + " " + random.nextInt(5) + " 3";
            case 19 -> "HMGET" + key('h') + " 0 1 2" + numbers(1);
            case 20 -> "HLEN" + key('h');
            case 21 -> "EXPIREAT" + key(any) + " " + (40_000_000_000L + random.nextInt(100));
            case 22 -> "EXPIRETIME" + key(any);
            case 23 -> "PERSIST" + key(any);
            case 24 -> "COPY" + key(any) + key(any) + " REPLACE";
            case 25 -> "RENAME" + key(any) + key(any);
            case 26 -> "DEL" + key(any) + key(any);
            case 27 -> random.nextInt(8) == 0 ? "FLUSHDB" : "SMOVE" + key('s') + key('s') + " " + random.nextInt(200);
            case 28 -> nodes == 1 ? "DBSIZE" : "MOVE" + key(any) + " 1";
            default -> "TYPE" + key(any);
        };
    }
}
