package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rare cases of search, played step by step. */
class SearchRulesTest {
    private static final String CREATE = "FT.CREATE i SCHEMA n NUMERIC";
    private static final String SEARCH = "FT.SEARCH i * NOCONTENT";
    private static final long DAY_MILLIS = 86_400_000;

    /** Longer than it takes for indexes to be committed, and for positions to be saved. */
    private static final long SAVE_MILLIS = 6_000;

    @Test
    void aFlushThatIsOlderThanTheIndexReachesAReplicaAfterItsScan() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET old n 1")).isEqualTo("1");
            stage.pass(100);
            stage.crash(2, 2_000);
            stage.pass(500);
            assertThat(stage.insist(0, "FLUSHDB")).isEqualTo("OK");
            assertThat(stage.insist(0, CREATE)).isEqualTo("OK");
            stage.lose((from, to, type) -> (from == 2 || to == 2) && type != MessageType.DECIDED);
            stage.pass(3_000);
            assertThat(stage.node(2).documents("n").getFirst().indexed()).containsExactly("old 1");

            stage.lose((_, _, _) -> false);
            stage.breakLinks(0, 2);
            stage.breakLinks(1, 2);
            stage.pass(3_000);

            assertThat(stage.insist(2, SEARCH)).isEqualTo("0");
        }
    }

    @Test
    void manyIndexesAreCommittedInStepsAndLoseNoWriteFromBetweenThem() {
        try (Stage stage = Stage.withSearch(1)) {
            assertThat(stage.ask(0, "FT.CREATE first PREFIX 1 a SCHEMA n NUMERIC"))
                    .isEqualTo("OK");
            for (int i = 0; i < 40; i++) {
                assertThat(stage.ask(0, "FT.CREATE i" + i + " PREFIX 1 b SCHEMA n NUMERIC"))
                        .isEqualTo("OK");
            }
            // The next round falls among these writes. More of them would overrun the small list, and a scan would mend
            // all.
            stage.pass(950);
            assertThat(stage.ask(0, "HSET b n 7")).isEqualTo("1");
            int writes = 300;
            for (int i = 1; i < writes; i++) {
                var _ = stage.send(0, "HSET a" + i + " n 1");
                stage.pass(1);
            }
            assertThat(stage.ask(0, "HSET a0 n 1")).isEqualTo("1");

            stage.crash(0, 100);
            stage.pass(1_000);

            assertThat(stage.insist(0, "FT.SEARCH first * LIMIT 0 0")).isEqualTo("" + writes);
            assertThat(stage.insist(0, "FT.SEARCH i39 * RETURN 1 n")).isEqualTo("1 b n 7");
        }
    }

    @Test
    void anAlteredIndexAnswersAtOnceAndIsFinishedAfterACrash() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET k n 1 t a;" + CREATE)).isEqualTo("OK");
            stage.pass(SAVE_MILLIS);
            // A new index would wait for a comparison of the replicas.
            stage.lose((_, _, type) -> type == MessageType.COMPARE);
            assertThat(stage.ask(0, "FT.ALTER i SCHEMA ADD t TAG n AS m NUMERIC;" + SEARCH))
                    .isEqualTo("1 k");
            stage.crash(0, 100);
            stage.lose((_, _, _) -> false);
            stage.pass(SAVE_MILLIS);
            assertThat(stage.node(0).documents("m").getFirst().indexed()).containsExactly("k 1");
            assertThat(stage.insist(0, "FT.SEARCH i @t:{a} NOCONTENT")).isEqualTo("1 k");
        }
    }

    @Test
    void aSearchWaitsForAReadyReplicaAsLongAsItsOwnTimeoutSays() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET k n 1")).isEqualTo("1");
            assertThat(stage.ask(0, CREATE + ";" + SEARCH)).isEqualTo("1 k");
            stage.lose((_, _, type) -> type == MessageType.CHANGES);
            var usual = stage.send(0, SEARCH);
            var longer = stage.send(0, SEARCH + " TIMEOUT 9000");
            var longest = stage.send(0, SEARCH + " TIMEOUT 100000");
            stage.pass(8_000);
            assertThat(usual.getNow("")).contains("cannot be searched yet");
            assertThat(longer).isNotDone();
            stage.pass(4_000);
            assertThat(longer.getNow("")).contains("cannot be searched yet");
            stage.lose((_, _, _) -> false);
            stage.passUntil(longest::isDone);
            assertThat(longest).isCompletedWithValue("1 k");
        }
    }

    @Test
    void afterACrashANewFieldNeverAnswersForAPartOfTheKeys() {
        try (Stage stage = Stage.withSearch(1)) {
            int keys = 3_000;
            for (int i = 0; i < keys; i++) {
                assertThat(stage.ask(0, "HSET k" + i + " n 1 t a")).isEqualTo("2");
            }
            assertThat(stage.ask(0, CREATE)).isEqualTo("OK");
            stage.pass(SAVE_MILLIS);
            assertThat(stage.ask(0, "FT.ALTER i SCHEMA ADD t TAG")).isEqualTo("OK");

            // The node is down for longer than searches wait for a young definition.
            stage.crash(0, SAVE_MILLIS);
            stage.pass(SAVE_MILLIS + 1);

            assertThat(stage.insist(0, "FT.SEARCH i @t:{a} LIMIT 0 0")).isEqualTo("" + keys);
        }
    }

    @Test
    void aKeyIsFoundAgainWhenAWrongClockIsSetBack() {
        try (Stage stage = Stage.withSearch(1)) {
            assertThat(stage.ask(0, CREATE + ";HSET k n 1;EXPIRE k 3600;" + SEARCH))
                    .isEqualTo("1 k");
            stage.setClockAhead(0, DAY_MILLIS);
            assertThat(stage.ask(0, SEARCH)).isEqualTo("0");

            stage.setClockAhead(0, -DAY_MILLIS);
            stage.pass(200);

            assertThat(stage.ask(0, "EXISTS k")).isEqualTo("1");
            assertThat(stage.ask(0, SEARCH)).isEqualTo("1 k");
        }
    }

    @Test
    void aRestartedReplicaCatchesUpFromItsSavedPositionsWithoutARepair() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, CREATE)).isEqualTo("OK");
            stage.pass(SAVE_MILLIS);
            stage.holdUpComparisons(true);
            stage.crash(2, 1_000);
            stage.pass(500);
            assertThat(stage.insist(0, "HSET k n 1")).isEqualTo("1");
            // Its hint is lost with it, and it cannot answer in the place of the restarted replica.
            stage.crash(0, DAY_MILLIS);
            stage.lose((_, _, type) -> type == MessageType.COMPARE || type == MessageType.SEARCH);
            stage.pass(1_500);

            assertThat(stage.insist(2, SEARCH)).isEqualTo("1 k");
        }
    }

    @Test
    void aSearchBeginsAgainWhenTheHeaderOfAHashOvertakesItsFields() {
        assertThat(searchWhileAHeaderArrives(200, "", "EXISTS KEY")).startsWith("1 key");
        assertThat(searchWhileAHeaderArrives(200, "", "EXISTS KEY", Flaw.PARTIAL_KEY_BELIEVED))
                .isEqualTo("0");
    }

    @Test
    void aHashWithoutACountIsNotMissedWhileItIsReplaced() {
        String expiry = ";HPEXPIRE KEY 1 FIELDS 1 f0";
        assertThat(searchWhileAHeaderArrives(200, expiry, "EXISTS KEY")).startsWith("1 key");
        assertThat(searchWhileAHeaderArrives(1100, expiry, "EXISTS KEY")).startsWith("1 key");
        assertThat(searchWhileAHeaderArrives(200, expiry, "HGET KEY f1")).startsWith("1 key");
    }

    @Test
    void aHashIsNotMissedWhileMostOfItsManyFieldsHaveArrived() {
        String most = IntStream.range(0, 1100).mapToObj(i -> " f" + i).collect(Collectors.joining("", "HMGET KEY", ""));
        assertThat(searchWhileAHeaderArrives(1100, "", most)).startsWith("1 key");
        assertThat(searchWhileAHeaderArrives(1100, "", most, Flaw.PARTIAL_KEY_BELIEVED))
                .isEqualTo("0");
    }

    private static String searchWhileAHeaderArrives(int fields, String then, String repair, Flaw... flaws) {
        try (Stage stage = Stage.withSearch(3, flaws)) {
            IntStream.range(0, 3)
                    .forEach(node -> stage.node(node).store().changeList().bytesMax(16 << 20));
            String key = stage.keysLedBy(0).getFirst();
            String write = IntStream.range(0, fields)
                    .mapToObj(i -> " f" + i + " " + "x".repeat(100))
                    .collect(Collectors.joining("", "HSET " + key + " n 1", ""));
            assertThat(stage.insist(0, write + ";" + CREATE)).isEqualTo("OK");
            stage.pass(SAVE_MILLIS);

            // The answer with which node 2 catches up is older than the next write, and waits on its way.
            stage.lose((_, to, type) -> type == MessageType.CHANGES && to == 1);
            stage.cut(0, 2, true);
            CompletableFuture<String> found = stage.send(2, SEARCH + " FILTER n 1 1");
            stage.pass(10);
            assertThat(stage.ask(0, "MULTI;DEL " + key + ";" + write + then.replace("KEY", key) + ";EXEC"))
                    .startsWith("1 " + (fields + 1));
            stage.pass(5);

            // This read has to ask node 2, and repairs the header there.
            stage.lose((_, to, type) -> type == MessageType.CHANGES ? to == 1 : to == 0);
            assertThat(stage.ask(1, repair.replace("KEY", key))).matches("[1x ]+");
            stage.pass(250);

            stage.lose((_, to, type) -> to == 2 && (type == MessageType.PROPOSE || type == MessageType.WRITE));
            stage.cut(0, 2, false);
            stage.passUntil(found::isDone);
            stage.lose((_, _, _) -> false);
            stage.pass(SAVE_MILLIS);
            assertThat(stage.insist(2, "HLEN " + key)).isEqualTo(stage.insist(0, "HLEN " + key));
            return found.join();
        }
    }
}
