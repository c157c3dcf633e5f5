package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.collection.OpenCollection;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.session.WatchedKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Many commands in one exclusive section, over trees with tiny pages. The model is a second store that gets each
 * command that has counted, in a section of its own.
 */
class GroupedChangesTest {
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final int ROUNDS = Integer.getInteger("rounds", 250);

    /** More lists than stay open at a time. */
    private static final int LISTS = 24;

    private static final List<String> READS = List.of(
            "LRANGE %s 0 -1",
            "ZRANGE %s 0 -1 WITHSCORES",
            "XINFO STREAM %s FULL COUNT 0",
            "GET %s",
            "HLEN %s",
            "HMGET %s m1 m2 m3",
            "PTTL %s");

    /** L, Z, X, H and K are keys, mostly of their type. N is a number, M a member, V a value. */
    private static final List<String> COMMANDS = List.of(
            "RPUSH L V V V",
            "LPUSH L V",
            "RPUSH L V",
            "LPOP L",
            "RPOP L 3",
            "LLEN L",
            "LRANGE L 0 N",
            "LSET L N V",
            "LTRIM L 1 40",
            "LMOVE L L LEFT RIGHT",
            "LINSERT L BEFORE v1 V",
            "LREM L 1 v2",
            "ZADD Z N M N M N M",
            "ZADD Z N M",
            "ZINCRBY Z N M",
            "ZREM Z M M",
            "ZPOPMIN Z 2",
            "ZCARD Z",
            "ZRANGE Z 0 -1 WITHSCORES",
            "ZREMRANGEBYSCORE Z 0 N",
            "XADD X * f V",
            "XADD X MAXLEN 30 * f V",
            "XLEN X",
            "XRANGE X - + COUNT 3",
            "XGROUP CREATE X g 0 MKSTREAM",
            "XREADGROUP GROUP g c COUNT 2 STREAMS X >",
            "HSET H M V",
            "HDEL H M",
            "HINCRBY H n N",
            "INCR n",
            "PEXPIRE n 9N",
            "EXISTS K",
            "TYPE K");

    private static final List<String> RARE_COMMANDS = List.of(
            "DEL K",
            "SET K V",
            "PEXPIRE K 9N",
            "PEXPIRE L 9N",
            "PERSIST K",
            "RENAME K K",
            "COPY K K REPLACE",
            "DBSIZE",
            "ZRANGESTORE Z Z 0 -2",
            "ZUNIONSTORE Z 2 Z Z",
            "SORT L ALPHA STORE L",
            "LTRIM L 1 0",
            "INCR K",
            "SET n N");

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final MemoryStore data = new MemoryStore(NOW_MILLIS);
    private final CommandTester model = new CommandTester();
    private final NodeClock clock = new NodeClock(() -> NOW_MILLIS, 0, NodeClock.DEFAULT_MAX_DRIFT_MILLIS, Set.of());

    /** What has reached the store: the user's key, or "page" or "tombstones" for pages. */
    private final List<String> written = new ArrayList<>();

    private final AtomicBoolean readsFail = new AtomicBoolean();
    private CommandTester tester;
    private Execution execution;

    private record Ran(String line, String reply) {}

    /** The new node has no pages in its cache. */
    @BeforeEach
    void restart() {
        if (execution != null) {
            execution.close();
        }
        LocalCoordinator node = new LocalCoordinator(data.store, () -> NOW_MILLIS, clock, _ -> false, Set.of(), 4);
        execution = Execution.alone(node, false);
        MemoryStore.intercept(
                execution,
                MemoryStore.around(Source.class, (_, _, original) -> {
                    if (readsFail.get() && !execution.overlay.hasCommitted() && random.nextInt(12) == 0) {
                        throw Pause.LATER.restart();
                    }
                    return original.call();
                }),
                MemoryStore.around(Commit.class, (method, arguments, original) -> {
                    if (method.equals("write")) {
                        Key key = (Key) arguments[0];
                        written.add(key.hasSubkey() ? "page" : new String(key.userKey(), StandardCharsets.UTF_8));
                    } else if (method.equals("bury")) {
                        written.add("tombstones");
                    }
                    return original.call();
                }));
        tester = new CommandTester(execution);
    }

    @AfterEach
    void close() throws IOException {
        execution.close();
        data.close();
        model.close();
    }

    /** Runs a handler and nothing else. */
    private String handle(String line) throws IOException {
        List<String> words = CommandTester.words(line);
        Command command = tester.commands.get(words.getFirst().toLowerCase(Locale.ROOT));
        if (!command.subcommands().isEmpty()) {
            command = command.subcommands().get(words.get(1).toLowerCase(Locale.ROOT));
        }
        Request request = Request.of(words.stream()
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new));
        ReplyWriter reply = new ReplyWriter();
        try {
            command.handler().run(tester.call.begin(command, request, reply, 0));
            try (ByteBufInputStream in = new ByteBufInputStream(reply.drain(UnpooledByteBufAllocator.DEFAULT), true)) {
                return RespText.read(in);
            }
        } finally {
            reply.release();
        }
    }

    /** Each line is a job of one group. */
    private void group(int times, String... lines) throws IOException {
        written.clear();
        execution.enter(Stripes.ALL);
        execution.admit(false);
        for (int i = 0; i < times; i++) {
            for (String line : lines) {
                handle(line.replace("#", Integer.toString(i)));
                execution.overlay.keep(Savepoint.JOB);
            }
        }
        execution.commit();
        execution.exit();
        execution.endTurn();
    }

    @Test
    void aGroupCommitsOneRecordOfEachKey() throws IOException {
        group(50, "INCR n", "PEXPIRE n 1000", "HINCRBY h f 1", "PEXPIRE h 1000", "ZADD z # m", "PEXPIRE z 1000");
        assertThat(written).filteredOn(key -> !key.equals("page")).containsExactlyInAnyOrder("n", "h", "z");
        tester.expect("GET n", "\"50\"", "PTTL n", ":1000", "HGET h f", "\"50\"", "ZSCORE z m", "\"49\"");
    }

    @Test
    void aPageThatIsFreedInItsOwnCommitIsNeitherWrittenNorBuried() throws IOException {
        String value = "v".repeat(100);
        group(1, "RPUSH l " + value, "TYPE l", "LSET l 0 a", "TYPE l");
        assertThat(written).containsExactly("l");
    }

    @Test
    void aTreeStaysOpenUntilTheSectionEnds() throws IOException {
        execution.enter(Stripes.ALL);
        for (String line : List.of("RPUSH l a", "RPUSH l b", "LPOP l")) {
            execution.admit(true);
            handle(line);
            execution.commit();
            assertThat(execution.overlay.hasCommitted()).isTrue();
            execution.next();
        }
        assertThat(handle("LLEN l")).isEqualTo(":1");
        assertThat(execution.overlay.hasDeferred()).isTrue();
        assertThat(written).isEmpty();
        assertThat(execution.exit()).isTrue();
        assertThat(written).containsExactly("l");
        tester.expect("LRANGE l 0 -1", "[\"b\"]");
    }

    @Test
    void theNextCommandTakesBackWhatAFailedOneHasLeftInAnOpenTree() throws IOException {
        execution.enter(Stripes.ALL);
        execution.admit(false);
        handle("RPUSH l a");
        execution.commit();
        execution.next();

        execution.admit(false);
        OpenList list = tester.call.trees().list();
        assertThat(list.open(new Key().set(0, new byte[] {'l'}), OpenTree.Purpose.CHANGE))
                .isEqualTo(OpenCollection.Found.COLLECTION);
        list.push(false, new byte[] {'b'}, 0, 1);
        execution.next();

        assertThat(handle("LRANGE l 0 -1")).isEqualTo("[\"a\"]");
        execution.exit();
    }

    @Test
    void stagedBytesCountAnOpenTreeAndNoSupersededRecord() throws IOException {
        execution.enter(Stripes.ALL);
        for (int i = 0; i < 10; i++) {
            handle("SET s " + "v".repeat(1000));
            handle("RPUSH l " + "v".repeat(1000));
            execution.overlay.keep(Savepoint.JOB);
        }
        assertThat(execution.overlay.encodedBytes()).isBetween(11_000L, 14_000L);
        execution.exit();
    }

    @Test
    void watchSeesAListThatCameAndWentUnsaved() throws IOException {
        Call call = tester.call;
        WatchedKey watched =
                WatchedKey.read(call.data(), 0, new byte[] {'l'}, new Record(), call.collection(), _ -> List.of());
        group(1, "RPUSH l a", "LPOP l");
        assertThat(watched.isUnchanged(call.data(), new Record(), _ -> List.of()))
                .isFalse();
    }

    @Test
    void commandsInOneSectionDoWhatTheyDoOneByOne() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            List<Ran> counted = new ArrayList<>();
            readsFail.set(random.nextBoolean());
            execution.enter(Stripes.ALL);
            for (int commits = random.nextInt(6); commits >= 0; commits--) {
                counted.addAll(random.nextInt(3) == 0 ? unstagedCommand() : jobs());
                execution.next();
            }
            execution.exit();
            execution.endTurn();
            readsFail.set(false);
            for (Ran ran : counted) {
                assertThat(ran.reply)
                        .as("%s, round %d, seed %d", ran.line, round, seed)
                        .isEqualTo(model.run(ran.line));
            }
            if (round % 10 == 9) {
                restart();
                compareAll();
            }
        }
    }

    private List<Ran> unstagedCommand() throws IOException {
        String line = fill(List.of("RPUSH L V", "LPOP L", "ZADD Z N M", "INCR K", "HSET K M V")
                .get(random.nextInt(5)));
        execution.admit(true);
        try {
            String reply = handle(line);
            execution.commit();
            return List.of(new Ran(line, reply));
        } catch (CommandException | Restart e) {
            return List.of();
        }
    }

    private List<Ran> jobs() throws IOException {
        List<Ran> kept = new ArrayList<>();
        execution.admit(false);
        for (int jobs = random.nextInt(random.nextInt(8) == 0 ? 40 : 5); jobs >= 0; jobs--) {
            List<Ran> job = new ArrayList<>();
            for (int commands = random.nextInt(5); commands >= 0; commands--) {
                command(job);
            }
            if (random.nextInt(4) == 0) {
                execution.overlay.rollBack(Savepoint.JOB);
            } else {
                execution.overlay.keep(Savepoint.JOB);
                kept.addAll(job);
            }
        }
        if (random.nextInt(5) == 0) {
            return List.of();
        }
        execution.commit();
        return kept;
    }

    private void command(List<Ran> job) throws IOException {
        List<String> choice = random.nextInt(10) == 0 ? RARE_COMMANDS : COMMANDS;
        String line = random.nextInt(2000) == 0 ? "FLUSHDB" : fill(choice.get(random.nextInt(choice.size())));
        try {
            String reply = handle(line);
            if (random.nextInt(30) == 0) {
                execution.overlay.saveDeferred();
            }
            if (random.nextInt(5) > 0) {
                execution.overlay.keep(Savepoint.COMMAND);
                job.add(new Ran(line, reply));
                return;
            }
        } catch (CommandException | Restart e) {
            // It is rolled back.
        }
        execution.overlay.rollBack(Savepoint.COMMAND);
    }

    private String fill(String template) {
        List<String> words = new ArrayList<>();
        for (String word : CommandTester.words(template)) {
            words.add(
                    switch (word) {
                        case "L", "Z", "X", "H" -> key(random.nextInt(100) == 0 ? anyType() : word);
                        case "K" -> key(anyType());
                        case "N", "9N" -> word.replace("N", Integer.toString(random.nextInt(20)));
                        case "M" -> "m" + random.nextInt(40);
                        case "V" -> "v" + random.nextInt(9) + (random.nextInt(5) == 0 ? "x".repeat(40) : "");
                        default -> word;
                    });
        }
        return String.join(" ", words);
    }

    private String anyType() {
        return List.of("L", "Z", "X", "H").get(random.nextInt(4));
    }

    private String key(String type) {
        return type + random.nextInt(type.equals("L") && random.nextBoolean() ? LISTS : 2);
    }

    private void compareAll() throws IOException {
        List<String> keys = new ArrayList<>(List.of("n", "Z0", "Z1", "X0", "X1", "H0", "H1"));
        for (int i = 0; i < LISTS; i++) {
            keys.add("L" + i);
        }
        try (Execution reader = Execution.alone(
                new LocalCoordinator(data.store, () -> NOW_MILLIS, clock, _ -> false, Set.of(), 4), true)) {
            CommandTester cold = new CommandTester(reader);
            for (String key : keys) {
                for (String read : READS) {
                    String line = read.replace("%s", key);
                    assertThat(cold.run(line)).as("%s, seed %d", line, seed).isEqualTo(model.run(line));
                }
            }
        }
    }
}
