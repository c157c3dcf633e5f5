package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The orders that {@code docs/messages.md} promises, heard on both event loops of three nodes. Keys that begin with
 * {@code sloppy:} have no leader.
 */
class MessageOrderTest {
    private static final String[] SETTINGS = {
        "io-threads", "2", "partitions", "16", "warm-up-max", "0", "peer-timeout", "20000", "write-timeout", "40000"
    };
    private static final long SEED = Long.getLong("ringtail.seed", System.nanoTime());
    private static final int STEPS = 120;
    private static final String COUNT = "return(redis.call('publish','count',redis.call('incr',KEYS[1])))";
    private static final String TELL = "return(redis.call('publish','told',ARGV[1]))";

    /** Commands with a space between words, and what they cause: a channel, a space and a body for each message. */
    private record Step(List<String> commands, List<String> messages) {
        Step(String commands, String messages) {
            this(List.of(commands.split("; ", -1)), List.of(messages.split("; ", -1)));
        }
    }

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        System.out.println("MessageOrderTest: -Dringtail.seed=" + SEED);
        cluster = LocalCluster.start(directory.resolve("cluster"), 3, SETTINGS);
        try (Clients setUp = new Clients()) {
            setUp.open(cluster.port(0), "RT.KEYSPACE SET sloppy: quorum sloppy FORCE");
            for (int node = 0; node < 3; node++) {
                Clients.await(setUp.open(cluster.port(node)), "RT.KEYSPACE", "sloppy:");
            }
        }
        cluster.awaitLeaders();
    }

    /** Connections take turns at a node's loops, so each loop gets one. */
    private List<RespSocket> onEachLoop(LocalCluster nodes, int nodeCount, String... commands) throws IOException {
        List<RespSocket> all = new ArrayList<>();
        for (int i = 0; i < 2 * nodeCount; i++) {
            all.add(clients.open(nodes.port(i / 2), commands));
        }
        return all;
    }

    private List<RespSocket> listeners(String flags) throws IOException {
        clients.open(cluster.port(0), "CONFIG SET notify-keyspace-events " + flags);
        return onEachLoop(cluster, 3, "PSUBSCRIBE *", "SSUBSCRIBE shard");
    }

    /** The next message as a {@link Step} has it. The channel of an event is its key. */
    private static String next(RespSocket listener) throws IOException {
        String[] words = listener.read().replace("__keyspace@0__:", "").split("\"", -1);
        return words[words.length - 4] + " " + words[words.length - 2];
    }

    private static List<String> next(RespSocket listener, int count) throws IOException {
        List<String> heard = new ArrayList<>();
        while (heard.size() < count) {
            heard.add(next(listener));
        }
        return heard;
    }

    private static List<String> untilEnd(RespSocket listener) throws IOException {
        List<String> heard = new ArrayList<>();
        for (String next = next(listener); !next.equals("the end"); next = next(listener)) {
            heard.add(next);
        }
        return heard;
    }

    private static void pipeline(RespSocket client, Stream<String> commands) throws IOException {
        List<String> replies =
                client.askAll(commands.map(each -> List.of(each.split(" ", -1))).toList());
        assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
    }

    /** Every way by which a message comes about. In the templates, {@code A} and {@code B} are two new keys. */
    private static List<Step> steps(String prefix) {
        List<List<String>> ways = List.of(
                List.of("PUBLISH plain A", "plain A"),
                List.of("SPUBLISH shard A", "shard A"),
                List.of("SET A 1", "A set"),
                List.of("SET A 1; DEL A; SET A 2", "A set; A del; A set"),
                List.of("INCR A; INCR B", "A incrby; B incrby"),
                List.of("RPUSH A x; BLPOP A 1", "A rpush; A lpop; A del"),
                List.of("MSET A 1 B 2; DEL B A", "A set; B set; B del; A del"),
                List.of("MULTI; PUBLISH queued A; EXEC", "queued A"),
                List.of("MULTI; INCR A; PUBLISH queued A; EXEC", "A incrby; queued A"),
                List.of("MULTI; SADD A x; SET B 1; PUBLISH queued A; EXEC", "A sadd; B set; queued A"),
                List.of("EVAL " + TELL + " 0 A", "told A"),
                List.of("EVAL " + TELL + " 1 A A", "told A"),
                List.of("EVAL " + COUNT + " 2 A B", "A incrby; count 1"));
        Random random = new Random(SEED);
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < STEPS; i++) {
            String a = prefix + "a" + i;
            String b = prefix + "b" + i;
            List<String> way = ways.get(random.nextInt(ways.size())).stream()
                    .map(text -> text.replaceAll("\\bA\\b", a).replaceAll("\\bB\\b", b))
                    .toList();
            steps.add(new Step(way.get(0), way.get(1)));
        }
        return steps;
    }

    private static void assertHeard(List<RespSocket> listeners, List<Step> steps) throws IOException {
        List<String> caused =
                steps.stream().flatMap(step -> step.messages.stream()).toList();
        for (RespSocket listener : listeners) {
            assertThat(next(listener, caused.size())).isEqualTo(caused);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void messagesOfAPipelineComeInItsOrderWhicheverWayTheyTake(String keyspace) throws IOException {
        List<RespSocket> listeners = listeners("KA");
        List<Step> steps = steps(keyspace + "pipeline:");
        pipeline(clients.open(cluster.port(1)), steps.stream().flatMap(step -> step.commands.stream()));
        assertHeard(listeners, steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void whatIsSentAfterAReplyIsHeardLaterAlsoOnAnotherConnection(String keyspace) throws IOException {
        List<RespSocket> listeners = listeners("KA");
        List<RespSocket> pool = onEachLoop(cluster, 3);
        List<Step> steps = steps(keyspace + "pool:");
        for (int i = 0; i < steps.size(); i++) {
            pipeline(pool.get(i * 5 % pool.size()), steps.get(i).commands.stream());
        }
        assertHeard(listeners, steps);
    }

    @Test
    void eventsKeepTheOrderOfAPipelineThatAsksForNoRepliesOnTheChannelOfTheEvent() throws IOException {
        clients.open(cluster.port(0), "CONFIG SET notify-keyspace-events E$");
        List<RespSocket> listeners = onEachLoop(cluster, 3, "SUBSCRIBE __keyevent@0__:incrby");
        List<Step> steps = IntStream.range(0, 60)
                .mapToObj(i -> new Step("INCR quiet" + i, "__keyevent@0__:incrby quiet" + i))
                .toList();
        List<String> commands =
                steps.stream().map(step -> step.commands.getFirst()).toList();
        RespSocket writer = clients.open(cluster.port(2));
        pipeline(writer, commands.stream().limit(30));
        writer.send("CLIENT REPLY OFF\r\n" + String.join("\r\n", commands.subList(30, 60)));
        assertHeard(listeners, steps);
    }

    @Test
    void aReplyWaitsForTheNodeOfASubscriberButNotWhenThatIsGone() throws IOException {
        try (LocalCluster pair = LocalCluster.start(directory.resolve("pair"), 2, SETTINGS)) {
            RespSocket near = clients.open(pair.port(0), "SUBSCRIBE c");
            clients.open(pair.port(1), "SUBSCRIBE c");
            RespSocket publisher = clients.open(pair.port(0), "DEBUG PEER DROP-TO " + pair.id(1));
            publisher.send("PUBLISH c first");
            assertThat(next(near)).isEqualTo("c first");
            RespSocket other = clients.open(pair.port(0));
            assertThat(other.ask("PUBLISH elsewhere m")).isEqualTo(":0");
            assertThat(publisher.hasInput()).isFalse();
            pair.stop(1);
            assertThat(publisher.read()).isEqualTo(":2");
            assertThat(publisher.ask("PUBLISH c second")).startsWith(":");
            assertThat(next(near)).isEqualTo("c second");
        }
    }

    /** Has all writers send their pipelines at the same time. Then the channel {@code the} gets {@code end}. */
    private static void race(List<RespSocket> writers, int count, IntFunction<String> command) throws Exception {
        List<Callable<RespSocket>> runs = new ArrayList<>();
        for (RespSocket writer : writers) {
            int first = runs.size();
            runs.add(() -> {
                pipeline(writer, IntStream.range(first, first + count).mapToObj(command));
                return writer;
            });
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<RespSocket> run : threads.invokeAll(runs)) {
                assertThat(run.get()).isNotNull();
            }
        }
        writers.getFirst().ask("PUBLISH the end");
    }

    private static void assertEventsOfAKeyInOrder(
            List<RespSocket> writers, List<RespSocket> listeners, String key, int count) throws Exception {
        List<String> ways = List.of(
                "SET # 1", "DEL #", "INCR #", "DEL # #other", "MSET # 1 #other 1", "EVAL " + COUNT + " 2 # #other");
        race(writers, count, i -> ways.get(i % ways.size()).replace("#", key));
        List<List<String>> heard = new ArrayList<>();
        for (RespSocket listener : listeners) {
            heard.add(untilEnd(listener).stream()
                    .filter(each -> each.startsWith(key + " "))
                    .map(each -> each.substring(key.length() + 1))
                    .toList());
        }
        // A key is new exactly when it has been deleted.
        assertThat(String.join(" ", heard.getFirst()).replace("del new", "set").split(" ", -1))
                .startsWith("new")
                .containsOnlyOnce("new");
        assertThat(heard).allMatch(heard.getFirst()::equals);
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void eventsOfAKeyComeInTheOrderOfItsChangesWhoeverWritesIt(String keyspace) throws Exception {
        assertEventsOfAKeyInOrder(onEachLoop(cluster, 3), listeners("KAn"), keyspace + "contested", 30);
    }

    @Test
    void eventsOfAKeyComeInOrderOnTheLoopsOfASingleNode() throws Exception {
        try (LocalCluster alone = LocalCluster.start(directory.resolve("alone"), 1, SETTINGS)) {
            List<RespSocket> listeners = onEachLoop(alone, 1, "CONFIG SET notify-keyspace-events KAn", "PSUBSCRIBE *");
            assertEventsOfAKeyInOrder(onEachLoop(alone, 1), listeners, "contested", 3000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void scriptsThatShareAKeyPublishInTheOrderInWhichTheyRan(String keyspace) throws Exception {
        List<RespSocket> listeners = listeners("x");
        String key = keyspace + "counter";
        race(onEachLoop(cluster, 3), 20, i -> "EVAL " + COUNT + " 2 " + key + " " + key + i % 3);
        for (RespSocket listener : listeners) {
            assertThat(untilEnd(listener))
                    .isEqualTo(IntStream.rangeClosed(1, 120)
                            .mapToObj(i -> "count " + i)
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void anExpiryIsHeardBetweenTheWritesAroundIt(String keyspace) throws IOException {
        List<RespSocket> listeners = listeners("K$x");
        List<RespSocket> pool = onEachLoop(cluster, 3);
        List<String> caused = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            String key = keyspace + "brief" + i;
            RespSocket second = pool.get((i + 3) % pool.size());
            pool.get(i % pool.size()).ask("SET " + key + " 1 PX 1");
            Clients.await(second, "SET " + key + " 2 NX", "OK");
            caused.addAll(List.of(key + " set", key + " expired", key + " set"));
        }
        for (RespSocket listener : listeners) {
            assertThat(next(listener, caused.size())).isEqualTo(caused);
        }
    }

    @Test
    void aHashThatEndsWithItsLastFieldIsDeletedBeforeItsKeyIsWrittenAgain() throws IOException {
        List<RespSocket> listeners = listeners("K$g");
        List<RespSocket> pool = onEachLoop(cluster, 3);
        List<Step> steps = new ArrayList<>();
        // Nobody hears the first write, and only few rounds let the second overtake it on the link of another loop.
        for (int i = 0; i < 400; i++) {
            String key = "emptied" + i;
            String commands = "MULTI; HSET # f v; HPEXPIRE # 1 FIELDS 1 f; EXEC";
            Step step = new Step(commands.replace("#", key), key + " del; " + key + " set");
            pipeline(pool.get(i % pool.size()), step.commands.stream());
            Clients.await(pool.get((i + 3) % pool.size()), "SET " + key + " 1 NX", "OK");
            steps.add(step);
        }
        assertHeard(listeners, steps);
    }

    /** Only under the key's lock is a write ahead of the next one at the node that reports the expiry. */
    @Test
    void anUnheardWriteThatSetsAnExpiryIsOrdered() throws IOException {
        listeners("Kxl");
        RespSocket writer = clients.open(cluster.port(1));

        assertThat(writer.ask("RT.TRACE SET sloppy:lasting v"))
                .startsWith("[OK")
                .doesNotContain("read ended", "forward");
        assertThat(writer.ask("RT.TRACE SET sloppy:lasting v EX 600"))
                .as("a write under the lock goes to the primary, which reads the key first")
                .startsWith("[OK")
                .containsAnyOf("read ended", "forward");
    }

    @ParameterizedTest
    @ValueSource(strings = {"strict:", "sloppy:"})
    void anInvalidationIsAheadOfAllThatFollowsTheReplyToItsWrite(String keyspace) throws IOException {
        clients.open(cluster.port(0), "CONFIG SET notify-keyspace-events x");
        // A write of this keyspace is answered before the other replicas have it.
        List<RespSocket> writers =
                onEachLoop(cluster, 3, keyspace.equals("sloppy:") ? "RT.CONSISTENCY WRITE ONE" : "PING");
        List<RespSocket> caches = onEachLoop(cluster, 3, "HELLO 3", "CLIENT TRACKING ON");
        for (int i = 0; i < 100; i++) {
            String key = keyspace + "cached" + i;
            for (RespSocket cache : caches) {
                assertThat(cache.ask("GET " + key)).isEqualTo("nil");
            }
            writers.get(i % writers.size()).ask((i % 4 == 0 ? "INCRBY " : "SET ") + key + " 1");
            for (RespSocket cache : caches) {
                cache.send("PING");
            }
            for (RespSocket cache : caches) {
                assertThat(cache.read() + cache.read()).isEqualTo(">[\"invalidate\" [\"%s\"]]PONG", key);
            }
        }
    }
}
