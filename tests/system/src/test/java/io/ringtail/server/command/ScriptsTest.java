package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringtail.lua.Script;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts and functions on a node alone and on three nodes. The module {@code lua} tests the language. */
class ScriptsTest {
    /** Takes more steps than an event loop allows. */
    private static final String LONG = "for i = 1, 150000 do end ";

    private static final String LIBRARY = "#!lua name=lib\nredis.register_function('f', function(k) return %s end)";

    /** Keys are not declared, and lie in several slots. */
    private static final String LIKE_REDIS =
            """
            R('set', 'a', 1) R('incr', 'a') R('pexpire', 'a', 90000) return {R('get', 'a'), R('ttl', 'a')}
            R('set', 'b', 'x') return {redis.pcall('incr', 'b'), R('get', 'b'), R('get', 'none')}
            R('set', 'c', 'kept') R('hget', 'c', 'f')
            return R('mget', 'a', 'b', 'c')
            R('select', 1) R('set', 'a', 'other') return R('get', 'a')
            R('rename', 'a', 'd') R('hset', 'h', 'f', R('get', 'd')) redis.setresp(3) return R('hgetall', 'h')
            for i = 1, 300 do R('sadd', 's', i) end R('srem', 's', 7) return {R('scard', 's'), #R('smembers', 's')}
            R('srem', 's', 8) R('sadd', 's', 'x') R('spop', 's') return {R('scard', 's'), #R('smembers', 's')}
            R('del', 'b') R('set', 'e', 1) local k = R('keys', '*') table.sort(k) return {k, R('dbsize')}
            return {redis.pcall('multi'), redis.pcall('nothing'), redis.pcall('get'), R('publish', 'c', 'm')}
            for i = 1, 99 do R('zadd', 'z', -i, ('m'):rep(200) .. i) end return {R('zpopmin', 'z'), R('zcard', 'z')}
            R('xadd', 'x', 1, 'f', #R('zrange', 'z', 0, -1)) R('rename', 'z', 'y') return R('xrange', 'x', '-', '+')
            local k = {} for i = 1, 200 do k[i] = 'm' .. i end R('mset', unpack(k)) return R('del', unpack(k))
            R('del', unpack(R('keys', '*'))) return {R('scan', 0), R('randomkey')}""";

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster alone;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        alone = LocalCluster.start(directory.resolve("alone"), 1, "warm-up-max", "0", "script-memory-limit", "4mb");
        cluster = LocalCluster.start(directory.resolve("cluster"), 3, "warm-up-max", "0", "io-threads", "2");
    }

    private static int port(int nodes, int index) {
        return nodes == 1 ? alone.port(0) : cluster.port(index % 3);
    }

    private static List<String> eval(String script, String... keys) {
        Stream<String> head = Stream.of("EVAL", "local R = redis.call " + script, "" + keys.length);
        return Stream.concat(head, Stream.of(keys)).toList();
    }

    @Test
    void quickAndLongScriptsAnswerAsRedisDoes() throws Exception {
        List<List<String>> requests = new ArrayList<>(List.of(List.of("FLUSHALL")));
        for (String prefix : List.of("", LONG)) {
            LIKE_REDIS.lines().forEach(script -> requests.add(eval(prefix + script)));
            requests.addAll(List.of(
                    List.of("WATCH", "t"),
                    List.of("MULTI"),
                    List.of("INCR", "t"),
                    eval("R('incr', 't') R('incr', 'u') " + prefix + "return R('incr', 't')", "t"),
                    List.of("EVALSHA", "none", "0"),
                    eval(prefix + "return R('getdel', 'u')", "t"),
                    List.of("GETDEL", "t"),
                    List.of("EXEC"),
                    List.of("EVAL_RO", prefix + "return redis.call('del', 't')", "1", "t")));
        }
        try (RealRedis redis = RealRedis.start(directory)) {
            List<String> expected = redis.askAll(requests);
            for (int port : List.of(alone.port(0), cluster.port(0), cluster.port(1))) {
                List<String> replies = clients.open(port).askAll(requests);
                for (int i = 0; i < requests.size(); i++) {
                    assertThat(replies.get(i)).as("%s", requests.get(i)).isEqualTo(expected.get(i));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void transfersBetweenSlotsLoseNothingBesideOtherCommands(int nodes) throws Exception {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        int rounds = Integer.getInteger("transfers", 40);
        System.out.println("ScriptsTest: -Dringtail.seed=" + seed);
        RespSocket reader = clients.open(port(nodes, 0), "MSET k0 0 k1 0 k2 0 k3 0 k4 0");
        reader.ask(eval("for i = 0, 99 do R('rpush', 'list:k' .. i % 5, ('e'):rep(500)) end"));
        List<Callable<Boolean>> writers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            RespSocket client = clients.open(port(nodes, i));
            Random random = new Random(seed + i);
            writers.add(() -> transfer(client, random, rounds));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> done : threads.invokeAll(writers)) {
                assertThat(done.get()).isTrue();
            }
        }
        assertThat(reader.ask(eval("local n = 0 for i = 0, 4 do n = n + R('get', 'k' .. i) end return n")))
                .isEqualTo(":" + 6 * rounds);
        String listed = "local n = 0 for i = 0, 4 do n = n + #R('lrange', 'list:k' .. i, 0, -1) end return n";
        assertThat(reader.ask(eval(listed))).isEqualTo(":" + (100 + 6 * rounds));
        cluster.await("all locks to be free", () -> IntStream.range(0, 3).allMatch(ScriptsTest::locksNothing));
    }

    private static boolean locksNothing(int node) {
        return cluster.node(node).lockedSlots() == 0;
    }

    private static boolean transfer(RespSocket client, Random random, int rounds) throws IOException {
        for (int i = 0; i < rounds; i++) {
            int first = random.nextInt(5);
            String[] keys = {"k" + first, "k" + (first + 1 + random.nextInt(4)) % 5};
            String script = "local a, b = R('get', '%s'), R('get', '%s') ".formatted(keys[0], keys[1])
                    + "R('brpoplpush', 'list:%s', 'list:%s', 0) ".formatted(keys[0], keys[1])
                    + (random.nextInt(4) == 0 ? LONG : "")
                    + "R('set', '%s', a - 7) return R('set', '%s', b + 7)".formatted(keys[0], keys[1]);
            assertThat(client.ask(eval(script, Arrays.copyOf(keys, random.nextInt(3))))).isEqualTo("OK");
            assertThat(client.ask("INCR k" + random.nextInt(5))).startsWith(":");
            assertThat(client.ask("RPUSH list:k" + random.nextInt(5) + " " + "e".repeat(500))).startsWith(":");
        }
        return true;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anEndlessScriptHoldsUpOnlyWritersOfItsKeysAndIsKilledWithoutATrace(int nodes) throws IOException {
        RespSocket other = clients.open(port(nodes, 1), "SET held 1");
        RespSocket listener = clients.open(port(nodes, 2), "SUBSCRIBE told");
        RespSocket endless = clients.open(port(nodes, 0), "MULTI", "INCR held");
        endless.ask(eval("R('incr', 'held') R('publish', 'told', 'no') while true do end", "held"));
        endless.send("EXEC");
        List<RespSocket> all = List.of(clients.open(port(nodes, 0)), other, clients.open(port(nodes, 2)));
        int running = 0;
        while (!all.get(running % 3).ask("INFO clients").contains("long_scripts:1")) {
            assertThat(++running).isLessThan(100_000);
        }
        RespSocket waiting = clients.open(port(nodes, 2));
        waiting.send("INCR held");
        assertThat(other.ask(eval(LONG + "return R('set', 'free', 1)")) + other.ask("GET held")).isEqualTo("OK\"1\"");
        assertThat(all.get((running + 1) % 3).ask("SCRIPT KILL")).isEqualTo("OK");
        assertThat(endless.read()).startsWith("-ERR Script killed by user");
        assertThat(waiting.read()).isEqualTo(":2");
        assertThat(other.ask("SCRIPT KILL")).startsWith("-NOTBUSY");
        other.ask(eval("R('publish', 'told', 'yes') " + LONG + "R('publish', 'told', 'last')", "held"));
        assertThat(listener.read() + listener.read()).containsSubsequence("yes", "last");
    }

    @Test
    void longScriptsShareAKeyThatTheyReadUntilAWriterWaits() throws IOException {
        RespSocket other = clients.open(port(1, 0), "SET shared 1");
        RespSocket endless = clients.open(port(1, 0), "MULTI", "GET shared");
        endless.ask(eval("while true do end"));
        endless.send("EXEC");
        Clients.await(other, "INFO clients", "long_scripts:1");
        List<String> longRead = eval(LONG + "return R('get', 'shared')");
        assertThat(other.ask(longRead)).isEqualTo("\"1\"");

        RespSocket writer = clients.open(port(1, 0));
        writer.send("INCR shared");
        Clients.await(other, "INFO clients", "blocked_clients:1");
        RespSocket reader = clients.open(port(1, 0), "MULTI");
        reader.ask(longRead);
        reader.send("EXEC");
        Clients.await(other, "INFO clients", "blocked_clients:2");
        assertThat(other.ask("SCRIPT KILL")).isEqualTo("OK");

        assertThat(writer.read() + reader.read()).isEqualTo(":2[\"2\"]");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aBlockedClientIsServedAfterTheWholeScriptAndBeforeItsInvalidation(int nodes) throws IOException {
        RespSocket other = clients.open(port(nodes, 0));
        RespSocket blocked = clients.open(port(nodes, 0), "HELLO 3", "CLIENT TRACKING ON", "LLEN {jobs}taken");
        blocked.send("BLMOVE jobs {jobs}taken LEFT LEFT 0");
        Clients.await(other, "INFO clients", "blocked_clients:1");
        other.ask(eval("R('lpush', 'jobs', 'first') " + LONG + "R('lpush', 'jobs', 'last')", "elsewhere"));
        assertThat(blocked.read() + blocked.read()).isEqualTo("\"last\">[\"invalidate\" [\"{jobs}taken\"]]");
    }

    @Test
    void everyLimitEndsAScriptWithAnError() throws IOException {
        RespSocket client = clients.open(alone.port(0), "SETRANGE large 5000000 x");
        assertThat(client.ask(eval("return ('x'):rep(2^30)"))).contains("not enough memory");
        assertThat(client.ask(eval("return #R('get', 'large')"))).contains("the reply is too large");
        assertThat(client.ask(eval(" ".repeat(5 << 20)))).contains("the code is too long");
        client.ask("CONFIG SET script-time-limit 20");
        String reply = client.ask(eval("R('del', 'large') while true do end"));
        client.ask("CONFIG SET script-time-limit 60000");
        assertThat(reply).contains("script-time-limit");
        assertThat(client.ask("DEL large")).isEqualTo(":1");
    }

    @Test
    void othersAreToldBusyOnlyIfAThresholdIsSet() throws IOException {
        RespSocket other = clients.open(alone.port(0), "CONFIG SET lua-time-limit 1");
        RespSocket endless = clients.open(alone.port(0));
        endless.send("EVAL \"while true do end\" 0");
        Clients.await(other, "PING", "-BUSY");
        assertThat(other.ask("FUNCTION KILL")).startsWith("-BUSY");
        assertThat(other.ask("SCRIPT KILL") + endless.read()).startsWith("OK-ERR Script killed");
        assertThat(other.ask("CONFIG SET busy-reply-threshold 0")).isEqualTo("OK");
    }

    @Test
    void whatOneNodeLoadsOrFlushesCountsAtAll() throws IOException {
        List<RespSocket> all = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            all.add(clients.open(cluster.port(node)));
        }
        for (int i = 0; i < 12; i++) {
            RespSocket one = all.get(i % 3);
            RespSocket other = all.get((i + 1) % 3);
            String code = "return " + i;
            String digest = Script.of(code.getBytes(StandardCharsets.US_ASCII)).sha();
            List<String> run = List.of("EVALSHA", digest, "1", "key" + i);
            List<String> load = i % 2 == 0 ? List.of("SCRIPT", "LOAD", code) : List.of("EVAL", code, "1", "x" + i);
            assertThat(one.askAll(List.of(load, run)).getLast()).isEqualTo(":" + i);
            assertThat(other.ask("SCRIPT EXISTS " + digest) + other.ask("SCRIPT FLUSH")).isEqualTo("[:1]OK");
            assertThat(one.ask(run)).startsWith("-NOSCRIPT");
            one.ask(List.of("FUNCTION", "LOAD", "REPLACE", LIBRARY.formatted(i)));
            assertThat(other.ask("FCALL f 1 key" + i)).isEqualTo(":" + i);
        }
        assertThat(all.get(0).ask("FUNCTION DELETE lib") + all.get(1).ask("FUNCTION LIST")).isEqualTo("OK[]");
    }

    @Test
    void functionsSurviveARestartAndReachANewNodeAndRedis() throws Exception {
        Path data = directory.resolve("restarted");
        long epoch;
        try (LocalCluster first = LocalCluster.start(data, 1, "warm-up-max", "0")) {
            clients.open(first.port(0)).ask(List.of("FUNCTION", "LOAD", LIBRARY.formatted(42)));
            epoch = first.node(0).ring().epoch();
        }
        try (LocalCluster again = LocalCluster.start(data, 1, "warm-up-max", "0");
                RealRedis redis = RealRedis.start(directory)) {
            String digest = unquoted(clients.open(again.port(0)).ask("SCRIPT LOAD return(7)"));
            again.await("the new port in the topology", () -> again.node(0).ring().epoch() > epoch);
            again.add("warm-up-max", "0");
            again.await("the new node", () -> again.node(1).isMember());
            RespSocket client = clients.open(again.port(1));
            assertThat(client.ask("FCALL f 0") + client.ask("EVALSHA " + digest + " 0")).isEqualTo(":42:7");
            redis.ask(List.of("FUNCTION", "RESTORE", unquoted(client.ask("FUNCTION DUMP"))));
            String dump = unquoted(redis.ask(List.of("FUNCTION", "DUMP")));
            assertThat(client.ask(List.of("FUNCTION", "RESTORE", dump))).contains("already exists");
            assertThat(client.ask(List.of("FUNCTION", "RESTORE", dump, "FLUSH"))).isEqualTo("OK");
            List<String> list = List.of("FUNCTION", "LIST", "WITHCODE");
            assertThat(client.ask(list)).contains("42").isEqualTo(redis.ask(list));
        }
        Path file = data.resolve("node0/functions");
        byte[] bytes = Files.readAllBytes(file);
        bytes[60] ^= 1;
        Files.write(file, bytes);
        assertThatIOException().isThrownBy(() -> LocalCluster.start(data, 1)).withMessageContaining("functions");
    }

    private static String unquoted(String bulk) {
        return bulk.substring(1, bulk.length() - 1);
    }
}
