package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Loops;
import io.ringtail.server.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random commands of all types are answered as a real Redis answers them, and values move between the two as dumps.
 * Runs where Redis is on PATH. More of it: {@code -Dringtail.differential.commands=1000000}, with
 * {@code -Dringtail.seed=…} for other commands.
 */
class TypesDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("ringtail.differential.commands", 6000);
    private static final int BATCH = 100;

    /** Times, and the shape of Redis' memory. */
    private static final Pattern OWN_NUMBERS =
            Pattern.compile(
                    "(\"(?:idle|inactive|radix-tree-\\w+)\"|-\\d+\" \"(?!entries-)[\\w-]+\") :\\d+|:\\d{13}(?!\\d)");

    private interface Asked {
        List<String> askAll(List<List<String>> requests) throws IOException;
    }

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);
    private final Map<String, String> differences = new TreeMap<>();

    @TempDir
    Path directory;

    private RealRedis redis;
    private boolean isOtherVersion;
    private RandomCommands commands;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        redis = RealRedis.start(directory);
        isOtherVersion = !redis.ask(List.of("INFO", "server")).contains("redis_version:7.2.");
        commands = new RandomCommands(random, isOtherVersion);
    }

    @AfterEach
    void stop() throws IOException {
        if (redis != null) {
            redis.close();
        }
        assertThat(String.join("\n", differences.values())).as("differences with seed " + seed).isEmpty();
    }

    @Test
    void inTinyPagesThatAreReadFromTables() throws IOException {
        StoreOptions options = StoreOptions.of(directory.resolve("data"))
                .withCores(Loops.COUNT)
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        try (Store store = Store.open(options, StoreListener.NONE)) {
            WallClock time = System::currentTimeMillis;
            NodeClock clock = new NodeClock(time, 0, NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());
            for (int done = 0; done < COMMANDS; done += 5 * BATCH) {
                // A new coordinator has no pages in its cache.
                LocalCoordinator node = new LocalCoordinator(store, time, clock, _ -> false, Set.of(), 3);
                try (Execution execution = Execution.alone(node, true)) {
                    CommandTester tester = new CommandTester(execution);
                    compare(requests -> requests.stream().map(tester::run).toList(), 5 * BATCH);
                }
                store.flush();
                if (random.nextInt(3) == 0) {
                    store.compact();
                }
            }
        }
    }

    @Test
    void inResidentTreesWithATinyBudgetAndThroughPowerCuts() throws IOException {
        SimulatedFileSystem files = new SimulatedFileSystem();
        StoreOptions options = StoreOptions.of(Path.of("/data"))
                .withCores(Loops.COUNT)
                .withFileSystem(files)
                .withoutThreads()
                .withSizes(128 << 10, 8 << 10, 1 << 20, 64 << 10);
        int residentCount = 0;
        for (int done = 0; done < COMMANDS; done += 10 * BATCH) {
            Store store = Store.open(options, StoreListener.NONE);
            WallClock time = System::currentTimeMillis;
            NodeClock clock = new NodeClock(
                    time, store.maxHlc(), NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());
            LocalCoordinator node = new LocalCoordinator(store, time, clock, _ -> false, Set.of(), 3);
            try (Execution loop = Execution.alone(node, false); Execution worker = Execution.alone(node, true)) {
                CommandTester onLoop = new CommandTester(loop);
                CommandTester onWorker = new CommandTester(worker);
                compare(requests -> requests.stream().map(words -> run(words, store, onLoop, onWorker)).toList(),
                        10 * BATCH);
            }
            residentCount += store.residents().count();
            store.awaitDurable();
            store.abandon();
            files.powerCut(random);
        }
        assertThat(residentCount).isPositive();
    }

    private String run(List<String> words, Store store, CommandTester onLoop, CommandTester onWorker) {
        for (boolean isDue = random.nextInt(20) == 0; isDue || store.statistics().fullMemtables() > 2; isDue = false) {
            boolean ignored = store.runMaintenance();
        }
        try {
            return (random.nextInt(30) == 0 ? onWorker : onLoop).run(words);
        } catch (Restart e) {
            return onWorker.run(words);
        }
    }

    @Test
    void afterFailedTransactionsAndWhenASingleNodeGetsPeers() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("cluster"), 1, "partitions", "16")) {
            try (RespSocket first = new RespSocket(cluster.port(0))) {
                compare(requests -> afterFailure(first, requests), COMMANDS / 2);
                assertThat(cluster.store(0).residents().count()).isPositive();
            }
            cluster.add("warm-up-max", "0");
            cluster.add("warm-up-max", "0");
            cluster.awaitShared();
            cluster.stop(0);
            try (RespSocket second = new RespSocket(cluster.port(1))) {
                compare(second::askAll, BATCH);
            }
        }
    }

    /** Runs the first requests in a transaction that fails as a whole, which has to leave no trace. Then runs all. */
    private List<String> afterFailure(RespSocket socket, List<List<String>> requests) throws IOException {
        List<List<String>> failing = new ArrayList<>(List.of(List.of("MULTI")));
        failing.addAll(requests.subList(0, Math.min(requests.size(), 20)));
        failing.addAll(List.of(List.of("GET", "k".repeat(Key.MAX_USER_KEY_SIZE + 1)), List.of("EXEC")));
        assertThat(socket.askAll(failing).getLast()).startsWith("-");
        return socket.askAll(requests);
    }

    @Test
    void inResp3AndAfterTheServerWasKilled() throws IOException {
        int lives = 2 + COMMANDS / 200_000;
        redis.ask(List.of("HELLO", "3"));
        for (int life = 0; life < lives; life++) {
            try (ServerProcess server = ServerProcess.start(directory.resolve("data"));
                    RespSocket socket = new RespSocket(server.port())) {
                socket.ask("HELLO 3");
                compare(socket::askAll, COMMANDS / lives);
                server.kill();
            }
        }
    }

    @Test
    void onThreeNodesOfWhichOneStops() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("cluster"), 3);
                RespSocket first = new RespSocket(cluster.port(0));
                RespSocket second = new RespSocket(cluster.port(1))) {
            Asked any = requests -> (random.nextBoolean() ? first : second).askAll(requests);
            compare(any, COMMANDS / 4);
            cluster.stop(2);
            compare(any, COMMANDS / 4);
        }
    }

    private void compare(Asked here, int count) throws IOException {
        for (int done = 0; done < count && differences.size() < 10; done += BATCH) {
            compare(here, done % (10 * BATCH) == 0 ? contents() : List.of());
            compare(here, Stream.generate(commands::next).limit(BATCH).toList());
            exchange(here, List.of("list", "zset", "stream", "counter").get(random.nextInt(4)) + 0);
        }
    }

    private static List<List<String>> contents() {
        return Stream.of("LRANGE list# 0 -1", "ZRANGE zset# 0 -1 WITHSCORES", "XRANGE stream# - +", "PFCOUNT counter0 counter1")
                .flatMap(line -> Stream.of(line.replace("#", "0"), line.replace("#", "{1}")))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
    }

    private void compare(Asked here, List<List<String>> requests) throws IOException {
        List<String> theirs = redis.askAll(requests);
        List<String> ours = here.askAll(requests);
        for (int i = 0; i < requests.size(); i++) {
            String expected = comparable(theirs.get(i));
            String actual = comparable(ours.get(i));
            if (!actual.equals(expected) && !isOrderOfSet(requests.get(i))) {
                int from = Math.max(0, Arrays.mismatch(expected.toCharArray(), actual.toCharArray()) - 80);
                differences.put(requests.get(i).getFirst(), "%.200s%n  Redis %.160s%n  here  %.160s"
                        .formatted(requests.get(i), expected.substring(from), actual.substring(from)));
                compare(here, List.of(List.of("FLUSHALL")));
                return;
            }
        }
    }

    private boolean isOrderOfSet(List<String> request) throws IOException {
        return request.getFirst().startsWith("SORT") && request.contains("BY")
                && (request.get(1).startsWith("set") || redis.ask(List.of("TYPE", request.get(1))).equals("set"));
    }

    /** Versions differ in some texts. Whether Redis keeps the sign of a zero depends on a set's size. */
    private String comparable(String reply) {
        // Redis 7.2 does not name the id + in this error of XREAD.
        if (reply.startsWith(isOtherVersion ? "-ERR" : "-ERR Unbalanced")) {
            return "-ERR";
        }
        return OWN_NUMBERS.matcher(reply).replaceAll("$1").replaceAll("([\",])-0(?![.\\d])", "$10");
    }

    /** Each gets the other's dump of a key. */
    private void exchange(Asked here, String key) throws IOException {
        String theirs = redis.ask(List.of("DUMP", key));
        String ours = here.askAll(List.of(List.of("DUMP", key))).getFirst();
        if (theirs.startsWith("\"") && ours.startsWith("\"")) {
            boolean isTooNew = isOtherVersion && ours.charAt(1) == 21;
            assertThat(here.askAll(List.of(restore(key, theirs)))).as("seed " + seed).containsExactly("OK");
            assertThat(redis.ask(restore(key, isTooNew ? theirs : ours))).as("seed " + seed).isEqualTo("OK");
        }
    }

    private static List<String> restore(String key, String dumped) {
        return List.of("RESTORE", key, "0", dumped.substring(1, dumped.length() - 1), "REPLACE");
    }
}
