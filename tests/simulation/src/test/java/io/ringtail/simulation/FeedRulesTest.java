package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.engine.Store;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rare cases of feeds, played step by step. */
class FeedRulesTest {

    private static final String CREATE = "RT.FEED CREATE f PREFIX k STREAM s";
    private static final long FOR_EVER_MILLIS = 3_600_000;
    private static final int KEYS = 40;

    /** Each as its event and its key. */
    private static List<String> events(Stage stage, int node) {
        return Pattern.compile("event (\\w+)( key (\\S+))?")
                .matcher(stage.insist(node, "XRANGE s - +"))
                .results()
                .map(entry -> entry.group(1) + (entry.group(3) == null ? "" : " " + entry.group(3)))
                .toList();
    }

    private static List<String> setAll(Stage stage, int node, String prefix) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(stage.insist(node, "SET " + prefix + i + " 1")).isEqualTo("OK");
        }
        return IntStream.range(0, KEYS).mapToObj(i -> "set " + prefix + i).toList();
    }

    private static List<Integer> byId(Stage stage, int nodes) {
        return IntStream.range(0, nodes)
                .boxed()
                .sorted(Comparator.comparing(stage::memberId, Long::compareUnsigned))
                .toList();
    }

    private static void awaitGone(Stage stage, int asked, int leaving) {
        stage.node(asked).sendAway(stage.memberId(leaving));
        for (int i = 0; stage.node(asked).knows(stage.memberId(leaving)); i++) {
            assertThat(i).as("tenths of a second until the member has gone").isLessThan(600);
            stage.pass(100);
        }
    }

    @Test
    void anExpiryIsToldAlthoughItsNodeWasDownAtTheTime() {
        try (Stage stage = Stage.withSearch(1)) {
            assertThat(stage.ask(0, CREATE + ";SET k 1 PX 3000")).isEqualTo("OK");
            stage.pass(2_000);

            stage.crash(0, 5_000);
            stage.pass(7_000);

            assertThat(events(stage, 0)).containsExactly("reset", "set k", "expired k");
        }
    }

    @Test
    void aFieldThatReturnsWhenTheTimeStepsBackIsToldAgain() {
        try (Stage stage = Stage.withSearch(1)) {
            assertThat(stage.ask(0, CREATE)).isEqualTo("OK");
            assertThat(stage.ask(0, "HSETEX k PX 2000 FIELDS 1 f v")).isEqualTo("1");
            stage.pass(3_000);
            stage.setClockAhead(0, -8_000);
            stage.pass(9_000);

            assertThat(events(stage, 0)).containsExactly("reset", "set k", "expired k", "set k", "expired k");
        }
    }

    @Test
    void anOldClearingThatComesLateHidesNoExpiry() {
        try (Stage stage = Stage.withSearch(1)) {
            assertThat(stage.ask(0, CREATE + ";SET k 1 PX 3000")).isEqualTo("OK");
            stage.pass(1_000);
            Store store = stage.node(0).store();
            store.writeLock().runLocked(() -> store.clear(0, 1));
            stage.pass(4_000);

            assertThat(events(stage, 0)).endsWith("expired k");
        }
    }

    @Test
    void aReplacedRunPutsNoOlderStateBehindANewerOne() {
        assertThat(afterLateAppend()).endsWith("del k");
        assertThat(afterLateAppend(Flaw.FORMER_POSITION_UNCHECKED)).endsWith("del k", "set k");
    }

    /** The append of a run that has read the key before its deletion arrives after that of the next run. */
    private static List<String> afterLateAppend(Flaw... flaws) {
        try (Stage stage = Stage.withSearch(3, flaws)) {
            assertThat(stage.ask(0, CREATE + ";SET k 1")).isEqualTo("OK");
            stage.pass(2_000);
            assertThat(stage.ask(0, "DEL k")).isEqualTo("1");
            stage.pass(2_000);
            assertThat(stage.ask(1, "EXISTS s:position{s}")).isEqualTo("1");
            stage.ask(1, "RT.FEEDADD s s:position{s} NOMKSTREAM former next 4 event set key k");
            return events(stage, 0);
        }
    }

    @Test
    void theLossOfOneDiskIsNoReset() {
        try (Stage stage = Stage.withSearch(4)) {
            List<Integer> nodes = byId(stage, 4);
            int asked = nodes.getLast();
            assertThat(stage.ask(asked, CREATE)).isEqualTo("OK");
            stage.lose((_, _, type) -> type == MessageType.NAMES);
            List<String> written = setAll(stage, asked, "k");

            stage.crash(nodes.getFirst(), FOR_EVER_MILLIS);
            awaitGone(stage, asked, nodes.getFirst());
            stage.lose((_, _, _) -> false);
            stage.pass(5_000);

            assertThat(events(stage, asked)).containsAll(written).containsOnlyOnce("reset");
        }
    }

    @Test
    void theLossOfTwoListsIsAResetThatAllKeysFollow() {
        try (Stage stage = Stage.withSearch(5)) {
            List<Integer> nodes = byId(stage, 5);
            int asked = nodes.getFirst();
            assertThat(stage.ask(asked, CREATE)).isEqualTo("OK");
            stage.lose((_, _, type) -> type == MessageType.NAMES);
            List<String> written = setAll(stage, asked, "k");

            awaitGone(stage, asked, nodes.get(3));
            awaitGone(stage, asked, nodes.get(4));
            stage.lose((_, _, _) -> false);
            stage.pass(5_000);

            List<String> events = events(stage, asked);
            assertThat(events.lastIndexOf("reset")).isPositive();
            assertThat(events.subList(events.lastIndexOf("reset"), events.size()))
                    .containsAll(written);
        }
    }

    @Test
    void aHandOverRepeatsNoKey() {
        try (Stage stage = Stage.withSearch(4)) {
            List<String> before = setAll(stage, 0, "k");
            assertThat(stage.ask(0, CREATE + " FROM NOW")).isEqualTo("OK");

            awaitGone(stage, 0, 3);
            List<String> after = setAll(stage, 0, "kk");
            stage.pass(1_000);

            assertThat(events(stage, 0)).doesNotContainAnyElementsOf(before).containsExactlyInAnyOrderElementsOf(after);
        }
    }
}
