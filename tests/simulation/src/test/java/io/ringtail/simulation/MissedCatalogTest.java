package io.ringtail.simulation;

import static io.ringtail.cluster.topology.ConsistencyLevel.ONE;
import static io.ringtail.cluster.topology.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that has missed a change of the indexes, played step by step. */
class MissedCatalogTest {
    private static final String CREATE = "FT.CREATE i SCHEMA n NUMERIC";
    private static final String SEARCH = "FT.SEARCH i * NOCONTENT";
    private static final String AT_DEFAULT_LEVELS = "RT.CONSISTENCY DEFAULT;";
    private static final long DOWN_MILLIS = 600_000;

    private static Keyspace readAt(String prefix, ConsistencyLevel level) {
        return new Keyspace(prefix, 3, level, QUORUM, false);
    }

    /** Has node 0 change the catalog without the last node, which then hears of that only after some commands. */
    private static List<String> askOneThatMissed(Stage stage, int last, String change, String... commands) {
        stage.lose((from, to, _) -> from == last || to == last);
        assertThat(stage.insist(0, change)).isEqualTo("OK");
        stage.lose((from, to, type) -> (from == last || to == last) && type == MessageType.DECIDED);
        IntStream.range(0, last).forEach(other -> stage.breakLinks(other, last));
        stage.pass(1_000);

        var replies = Stream.of(commands).map(each -> stage.send(last, each)).toList();
        stage.pass(100);
        stage.lose((_, _, _) -> false);
        stage.passUntil(() -> replies.stream().allMatch(CompletableFuture::isDone));
        return replies.stream().map(CompletableFuture::join).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aNodeThatMissedANewIndexDoesNotCallItUnknown(int nodes) {
        try (Stage stage = Stage.withSearch(nodes)) {
            assertThat(stage.insist(0, "HSET k n 1")).isEqualTo("1");

            assertThat(askOneThatMissed(stage, nodes - 1, CREATE, SEARCH, "FT._LIST", "FT.ALIASADD a i"))
                    .containsExactly("1 k", "i", "OK");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aNodeThatMissedTheMoveOfAnAliasDoesNotUseTheOldIndex(int nodes) {
        try (Stage stage = Stage.withSearch(nodes)) {
            assertThat(stage.insist(0, "HSET old n 1;HSET new n 1")).isEqualTo("1");
            assertThat(stage.ask(0, "FT.CREATE i PREFIX 1 old SCHEMA n NUMERIC;FT.ALIASADD a i"))
                    .isEqualTo("OK");
            assertThat(stage.ask(0, "FT.CREATE j PREFIX 1 new SCHEMA n NUMERIC"))
                    .isEqualTo("OK");

            assertThat(askOneThatMissed(stage, nodes - 1, "FT.ALIASUPDATE a j", "FT.SEARCH a * NOCONTENT"))
                    .containsExactly("1 new");
            assertThat(askOneThatMissed(stage, nodes - 1, "FT.ALIASUPDATE a i", "FT.DROPINDEX a DD"))
                    .containsExactly("OK");

            assertThat(stage.insist(0, "KEYS *")).isEqualTo("new");
        }
    }

    @Test
    void aNodeThatMissedTheReplacementOfAnIndexSearchesTheNewOne() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET k n 1;FT.CREATE i PREFIX 1 other SCHEMA n NUMERIC"))
                    .isEqualTo("OK");

            assertThat(askOneThatMissed(stage, 2, "FT.DROPINDEX i;" + CREATE, SEARCH))
                    .containsExactly("1 k");
        }
    }

    @Test
    void aMinorityCallsAnIndexUnknownOnlyAtAWeakLevel() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(2, SEARCH)).isEqualTo(Result.NO_SUCH_INDEX);
            stage.lose((from, to, _) -> from == 2 || to == 2);
            assertThat(stage.insist(0, CREATE)).isEqualTo("OK");

            assertThat(stage.ask(2, SEARCH)).startsWith("NOREPLICAS");
            assertThat(stage.ask(2, "RT.CONSISTENCY READ ONE;" + SEARCH)).isEqualTo(Result.NO_SUCH_INDEX);
        }
    }

    @Test
    void aNodeThatCannotLearnAChangeSaysSo() {
        try (Stage stage = Stage.withSearch(3)) {
            stage.lose((from, to, type) -> (from == 2 || to == 2) && type == MessageType.DECIDED);
            assertThat(stage.insist(0, CREATE)).isEqualTo("OK");

            assertThat(stage.ask(2, SEARCH)).startsWith("TRYAGAIN the indexes have changed");
        }
    }

    @Test
    void aChangeThatOnlyItsProposerHasLearnedIsNotAcknowledged() {
        try (Stage stage = Stage.withSearch(3)) {
            stage.lose((_, _, type) -> type == MessageType.DECIDED);

            assertThat(stage.ask(0, CREATE)).startsWith("NOREPLICAS the outcome is unknown");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aTransactionDropsTheKeysOfAMissedIndexBeforeItsLaterWrites(int nodes) {
        try (Stage stage = Stage.withSearch(nodes)) {
            assertThat(stage.insist(0, "HSET earlier n 1")).isEqualTo("1");

            assertThat(askOneThatMissed(stage, nodes - 1, CREATE, "MULTI;FT.DROPINDEX i DD;HSET later n 2;EXEC"))
                    .containsExactly("OK 1");

            assertThat(stage.insist(0, "KEYS *")).isEqualTo("later");
        }
    }

    @Test
    void aSearchInATransactionSeesNoLaterWriteUnderTheNewPrefixOfItsIndex() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET earlier n 1;FT.CREATE i PREFIX 1 other SCHEMA n NUMERIC"))
                    .isEqualTo("OK");

            assertThat(askOneThatMissed(
                            stage, 2, "FT.DROPINDEX i;" + CREATE, "MULTI;" + SEARCH + ";HSET later n 2;EXEC"))
                    .containsExactly("1 earlier 1");
        }
    }

    @Test
    void aTransactionWhoseOrderIsUnknownDoesNothing() {
        try (Stage stage = Stage.withSearch(3)) {
            stage.lose((from, to, type) -> (from == 2 || to == 2) && type == MessageType.DECIDED);
            assertThat(stage.insist(0, CREATE)).isEqualTo("OK");

            List<String> replies = stage.pipeline(2, "MULTI;FT.DROPINDEX i DD;HSET later n 2;EXEC;PING");
            stage.passUntil(() -> replies.size() == 5);

            assertThat(replies.get(3)).startsWith("TRYAGAIN the indexes have changed");
            assertThat(replies.get(4)).isEqualTo("PONG");
            assertThat(stage.insist(0, "EXISTS later")).isEqualTo("0");
            assertThat(stage.insist(0, "FT._LIST")).isEqualTo("i");
        }
    }

    @Test
    void aMinorityRunsATransactionWithASearchAtWeakLevels() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET earlier n 1;" + CREATE)).isEqualTo("OK");
            assertThat(stage.insist(2, SEARCH)).isEqualTo("1 earlier");
            stage.crash(0, DOWN_MILLIS);
            stage.crash(1, DOWN_MILLIS);
            stage.pass(10_000);

            assertThat(stage.ask(2, "RT.CONSISTENCY READ ONE WRITE ONE;MULTI;" + SEARCH + ";HSET later n 2;EXEC"))
                    .isEqualTo("1 earlier 1");
        }
    }

    @Test
    void aMissedIndexOfAStrictKeyspaceIsKnownThoughTheDefaultKeyspaceIsWeak() {
        try (Stage stage = Stage.withSearch(List.of(readAt("", ONE), readAt("strict:", QUORUM)), 3)) {
            assertThat(stage.insist(0, "HSET strict:k n 1")).isEqualTo("1");

            assertThat(askOneThatMissed(
                            stage,
                            2,
                            "FT.CREATE i PREFIX 1 strict: SCHEMA n NUMERIC",
                            AT_DEFAULT_LEVELS + SEARCH,
                            AT_DEFAULT_LEVELS + "FT._LIST"))
                    .containsExactly("1 strict:k", "i");
        }
    }

    @Test
    void anAliasIsConfirmedIfAnyKeyspaceOfItsIndexIsStrict() {
        try (Stage stage = Stage.withSearch(List.of(Keyspace.DEFAULT, readAt("weak:", ONE)), 3)) {
            assertThat(stage.insist(0, "HSET old n 1;HSET new n 1")).isEqualTo("1");
            assertThat(stage.ask(0, "FT.CREATE i PREFIX 2 weak: old SCHEMA n NUMERIC;FT.ALIASADD a i"))
                    .isEqualTo("OK");
            assertThat(stage.ask(0, "FT.CREATE j PREFIX 1 new SCHEMA n NUMERIC"))
                    .isEqualTo("OK");

            assertThat(askOneThatMissed(stage, 2, "FT.ALIASUPDATE a j", AT_DEFAULT_LEVELS + "FT.SEARCH a * NOCONTENT"))
                    .containsExactly("1 new");
        }
    }

    /** The search needs only two of the tag's three replicas, which are no majority of the five members. */
    @ParameterizedTest
    @CsvSource({"1, OK", "2, NOREPLICAS the outcome is unknown"})
    void theDropOfAnIndexWithOneHashTagIsNotAcknowledgedWhileItCanBeSearched(int cutOffCount, String reply) {
        try (Stage stage = Stage.withSearch(5)) {
            assertThat(stage.insist(0, "HSET {t}k n 1;FT.CREATE i PREFIX 1 {t} SCHEMA n NUMERIC"))
                    .isEqualTo("OK");
            List<Integer> replicas = stage.replicasOf("{t}k");
            List<Integer> cutOff = replicas.subList(0, cutOffCount);
            assertThat(stage.insist(cutOff.getFirst(), SEARCH)).isEqualTo("1 {t}k");
            stage.lose((from, to, _) -> cutOff.contains(from) != cutOff.contains(to));

            String dropped = stage.ask(replicas.getLast(), "FT.DROPINDEX i");
            String found = stage.ask(cutOff.getFirst(), SEARCH);

            assertThat(dropped).as("while a search answers %s", found).startsWith(reply);
            assertThat(found.equals("1 {t}k")).isNotEqualTo(dropped.equals("OK"));
        }
    }

    @Test
    void aMinorityDescribesAnIndexOfAWeakKeyspace() {
        try (Stage stage = Stage.withSearch(List.of(Keyspace.DEFAULT, readAt("weak:", ONE)), 3)) {
            assertThat(stage.insist(0, "FT.CREATE i PREFIX 1 weak: SCHEMA n NUMERIC;FT.ALIASADD a i"))
                    .isEqualTo("OK");
            stage.lose((from, to, _) -> from == 2 || to == 2);

            assertThat(stage.ask(2, AT_DEFAULT_LEVELS + "FT.ALIASLIST i")).isEqualTo("a");
        }
    }

    @Test
    void aNodeThatMissedTheReplacementOfAnIndexReadsACursorOfTheNewOne() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET a n 1;HSET b n 1;HSET c n 1;" + CREATE))
                    .isEqualTo("OK");
            stage.lose((from, to, type) -> (from == 2 || to == 2) && type == MessageType.DECIDED);
            assertThat(stage.insist(0, "FT.DROPINDEX i;" + CREATE)).isEqualTo("OK");

            CompletableFuture<String> reply = stage.send(2, openCursor(stage, 0));
            stage.pass(100);
            stage.lose((_, _, _) -> false);
            stage.passUntil(reply::isDone);

            assertThat(reply.join()).startsWith("1 n 1");
        }
    }

    @Test
    void aNodeThatMissedTheDropOfAnIndexDoesNotReadItsCursor() {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(0, "HSET a n 1;HSET b n 1;HSET c n 1;" + CREATE))
                    .isEqualTo("OK");

            assertThat(askOneThatMissed(stage, 2, "FT.DROPINDEX i", openCursor(stage, 2)))
                    .containsExactly(Result.NO_SUCH_INDEX);
        }
    }

    /** Returns the command that reads the next row. */
    private static String openCursor(Stage stage, int node) {
        String reply = stage.insist(node, "FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1");
        return "FT.CURSOR READ i " + reply.substring(reply.lastIndexOf(' ') + 1);
    }

    /** Once a second the first member takes the indexes that a flush has voided out of the catalog. */
    @ParameterizedTest
    @CsvSource({"0, 5000", "0, 5300", "0, 5600", "2, 5000", "2, 5300", "2, 5600"})
    void aNodeThatMissedAFlushDoesNotListItsIndexes(int missing, int cutMillis) {
        try (Stage stage = Stage.withSearch(3)) {
            assertThat(stage.insist(1, CREATE)).isEqualTo("OK");
            stage.lose((from, to, _) -> from == missing || to == missing);
            stage.pass(cutMillis);
            assertThat(stage.insist(1, "FLUSHDB")).isEqualTo("OK");
            stage.lose((_, _, _) -> false);

            var replies = List.of(stage.send(missing, "FT._LIST"), stage.send(missing, CREATE));
            stage.passUntil(() -> replies.stream().allMatch(CompletableFuture::isDone));

            assertThat(replies).map(CompletableFuture::join).containsExactly("", "OK");
        }
    }
}
