package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sets through which far more members have passed than they have. */
class QueueLikeSetTest {
    private static final int PASSED = 2_000;

    private long nowMillis = 1_700_000_000_000L;
    private Store store;
    private LocalCoordinator coordinator;
    private Execution worker;
    private Execution loop;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store")).withFileSystem(new SimulatedFileSystem()).withSizes(8 << 20, 1 << 20, 1 << 20, 8 << 20),
                StoreListener.NONE);
        coordinator = new LocalCoordinator(store, () -> nowMillis);
        worker = Execution.alone(coordinator, true);
        loop = Execution.alone(coordinator, false);
    }

    @AfterEach
    void close() throws IOException {
        loop.close();
        worker.close();
        store.close();
    }

    private String ask(Execution execution, String line) {
        return new CommandTester(execution).run(line);
    }

    private String ask(String line) {
        return ask(worker, line);
    }

    /** Has a million elements pass, more or less. */
    private void pass(String key) {
        for (int i = 0; i < PASSED; i++) {
            ask("SADD " + key + " passed" + i);
            ask("SREM " + key + " passed" + i);
        }
    }

    @Test
    void anEventLoopTakesMembersWithoutWalkingPastThoseThatWere() {
        pass("queue");
        ask("SADD queue first second");
        assertThat(ask("SCARD queue")).isEqualTo(":2");
        // An execution that may not block refuses to walk.
        assertThat(ask(loop, "SPOP queue")).isIn("\"first\"", "\"second\"");
        assertThat(ask(loop, "SADD queue third")).isEqualTo(":1");
        assertThat(ask(loop, "SPOP queue 5")).contains("third");
        assertThat(ask(loop, "EXISTS queue")).isEqualTo(":0");
        assertThat(ask(loop, "SADD queue fourth")).isEqualTo(":1");
        assertThat(ask(loop, "SPOP queue")).isEqualTo("\"fourth\"");
    }

    @Test
    void aSetFilledAgainIsReadAsANewOne() {
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 100; i++) {
                ask("SADD set round" + round + "member" + i);
            }
            assertThat(ask("SCARD set")).isEqualTo(":100");
            if (round < 9) {
                ask("DEL set");
            }
        }
        assertThat(ask(loop, "SPOP set")).startsWith("\"round9");
    }

    @Test
    void whatBecomesOfSuchSetsIsSeenAtOnce() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        String[] keys = {"a", "b"};
        TreeSet<?>[] expected = {new TreeSet<String>(), new TreeSet<String>()};
        for (String key : keys) {
            pass(key);
        }
        for (int step = 0; step < 4_000; step++) {
            int at = random.nextInt(2);
            String key = keys[at];
            @SuppressWarnings("unchecked")
            TreeSet<String> members = (TreeSet<String>) expected[at];
            String member = "m" + random.nextInt(30);
            String what = "step " + step + " of seed " + seed;
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3 -> assertThat(ask("SADD " + key + " " + member)).as(what).isEqualTo(members.add(member) ? ":1" : ":0");
                case 4, 5, 6 -> assertThat(ask("SREM " + key + " " + member)).as(what).isEqualTo(members.remove(member) ? ":1" : ":0");
                case 7, 8 -> {
                    String popped = ask("SPOP " + key);
                    assertThat(members.isEmpty() ? popped.equals("nil") : members.remove(popped.replace("\"", ""))).as(what).isTrue();
                }
                case 9 -> {
                    if (random.nextInt(10) == 0) {
                        ask("DEL " + key);
                        members.clear();
                    }
                }
                case 10 -> {
                    if (random.nextInt(10) == 0) {
                        ask("SET " + key + " string");
                        ask("DEL " + key);
                        members.clear();
                    }
                }
                case 11 -> {
                    if (random.nextInt(10) == 0) {
                        ask("PEXPIRE " + key + " 5");
                        nowMillis += 5;
                        members.clear();
                    }
                }
                case 12 -> {
                    if (random.nextInt(10) == 0) {
                        ask("SUNIONSTORE " + key + " a b");
                        @SuppressWarnings("unchecked")
                        TreeSet<String> others = (TreeSet<String>) expected[1 - at];
                        members.addAll(others);
                    }
                }
                case 13 -> {
                    if (random.nextInt(50) == 0) {
                        ask("FLUSHDB");
                        expected[0].clear();
                        expected[1].clear();
                    }
                }
                case 14 -> assertThat(ask("SISMEMBER " + key + " " + member)).as(what).isEqualTo(members.contains(member) ? ":1" : ":0");
                default -> assertThat(ask("SCARD " + key)).as(what).isEqualTo(":" + members.size());
            }
            String held = ask("SMEMBERS " + key);
            assertThat(held.equals("[]") ? new TreeSet<>() : new TreeSet<>(Arrays.asList(held.replaceAll("[\\[\\]\"]", "").split(" "))))
                    .as(what)
                    .isEqualTo(members);
        }
    }
}
