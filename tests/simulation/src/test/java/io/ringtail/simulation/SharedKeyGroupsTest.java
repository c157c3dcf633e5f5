package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.LOCK;
import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static io.ringtail.cluster.message.MessageType.READ;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that each change a key of their own, and one key that they all share. */
final class SharedKeyGroupsTest {
    private static final int JOBS = 120;
    private static final String SHARED_LAST = "MULTI;INCR own%s;INCR shared;EXEC";
    private static final String SHARED_FIRST = "MULTI;INCR shared;INCR own%s;EXEC";

    private final List<MessageType> requests = new ArrayList<>();

    private void noteRequests(Stage stage) {
        stage.awaitSync();
        stage.lose((_, _, type) -> {
            requests.add(type);
            return false;
        });
    }

    private static List<String> await(Stage stage, List<CompletableFuture<String>> replies) {
        stage.passUntil(() -> replies.stream().allMatch(CompletableFuture::isDone));
        return replies.stream().map(CompletableFuture::join).toList();
    }

    private static List<CompletableFuture<String>> sendAll(Stage stage, int nodes, String transaction) {
        return IntStream.range(0, JOBS)
                .mapToObj(i -> stage.send(i % nodes, transaction.formatted(i)))
                .toList();
    }

    /** Each transaction has seen another count of the shared key, and none is missing. */
    private static void assertOneAfterTheOther(List<String> replies, String reply) {
        assertThat(replies)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, JOBS)
                        .mapToObj(reply::formatted)
                        .toList());
    }

    /** By itself, a transaction is proposed to two nodes or more. */
    @ParameterizedTest
    @CsvSource({"3, true", "3, false", "6, true", "6, false"})
    void theyShareProposalsWhereverTheyNameTheKey(int nodes, boolean isSharedFirst) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            noteRequests(stage);

            List<String> replies = await(stage, sendAll(stage, nodes, isSharedFirst ? SHARED_FIRST : SHARED_LAST));

            assertOneAfterTheOther(replies, isSharedFirst ? "%s 1" : "1 %s");
            assertThat(Collections.frequency(requests, PROPOSE)).isLessThanOrEqualTo(JOBS / 2);
        }
    }

    @Test
    void scriptsShareProposalsToo() {
        String script = "EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 own%s shared";
        try (Stage stage = new Stage(Set.of())) {
            noteRequests(stage);

            assertOneAfterTheOther(await(stage, sendAll(stage, 3, script)), "1 %s");

            assertThat(Collections.frequency(requests, PROPOSE)).isLessThanOrEqualTo(JOBS / 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void thoseOfOnePipelineShareProposalsAndKeepTheirOrder(int node) {
        try (Stage stage = new Stage(Set.of())) {
            noteRequests(stage);
            String pipeline = IntStream.range(0, JOBS)
                    .mapToObj(i -> "MULTI;APPEND own%s %s.;APPEND shared %s.;EXEC".formatted(i % 50, i, i))
                    .collect(joining(";"));

            assertThat(stage.ask(node, pipeline + ";GET shared"))
                    .isEqualTo(IntStream.range(0, JOBS).mapToObj(i -> i + ".").collect(joining()));

            assertThat(Collections.frequency(requests, PROPOSE)).isLessThanOrEqualTo(JOBS / 2);
            assertThat(stage.ask(node, "GET own7")).isEqualTo("7.57.107.");
        }
    }

    /** The locks that a group tries for its later jobs are often taken. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void otherWritersOfTheirOwnKeysLoseNothing(int nodes) {
        int keys = 8;
        try (Stage stage = new Stage(Set.of(), nodes)) {
            stage.awaitSync();
            List<CompletableFuture<String>> replies = new ArrayList<>();
            for (int i = 0; i < 3 * JOBS; i++) {
                replies.add(stage.send(i % nodes, SHARED_LAST.formatted(i % keys)));
                replies.add(stage.send((i + 1) % nodes, "INCR own" + (i + 3) % keys));
                stage.pass(i % 4 == 0 ? 1 : 0);
            }
            List<String> ignored = await(stage, replies);

            assertThat(stage.ask(0, "GET shared")).isEqualTo(String.valueOf(3 * JOBS));
            for (int i = 0; i < keys; i++) {
                assertThat(stage.ask(i % nodes, "GET own" + i)).isEqualTo(String.valueOf(6 * JOBS / keys));
            }
        }
    }

    /** Whatever fails, a transaction that is answered has changed both of its keys, and no other has changed one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aLenderThatCrashesTearsNoTransaction(int crashed) {
        try (Stage stage = new Stage(Set.of())) {
            noteRequests(stage);
            List<CompletableFuture<String>> replies = IntStream.range(0, JOBS)
                    .mapToObj(i -> stage.send((crashed + 1 + i % 2) % 3, SHARED_LAST.formatted(i)))
                    .toList();
            stage.passUntil(() -> Collections.frequency(requests, LOCK) >= 20);
            stage.crash(crashed, 3000);
            List<String> texts = await(stage, replies);
            stage.pass(6000);

            List<Integer> changed = IntStream.range(0, JOBS)
                    .filter(i -> stage.insist(i % 3, "EXISTS own" + i).equals("1"))
                    .boxed()
                    .toList();
            assertThat(stage.ask(0, "GET shared")).isEqualTo(String.valueOf(changed.size()));
            assertThat(IntStream.range(0, JOBS).filter(i -> texts.get(i).startsWith("1 ")))
                    .isNotEmpty()
                    .isSubsetOf(changed);
        }
    }

    @Test
    void aTransactionDoesNotReadAKeyWhoseLockWasNotLent() {
        try (Stage stage = new Stage(Set.of())) {
            String shared = stage.keysLedBy(0).getFirst();
            List<String> lent = stage.keysLedBy(1);
            String withheld = stage.keysLedBy(2).getFirst();
            stage.awaitSync();
            stage.lose((_, to, type) -> to == 2 && type == LOCK);

            List<CompletableFuture<String>> replies = Stream.of(lent.get(0), lent.get(1), withheld)
                    .map(key -> stage.send(0, Requests.transaction("INCR " + shared, "GET " + key)))
                    .toList();

            assertThat(await(stage, replies).subList(0, 2)).containsExactly("1 nil", "2 nil");
            assertThat(replies.getLast().join()).startsWith("NOREPLICAS");
            assertThat(stage.ask(1, "GET " + shared)).isEqualTo("2");
        }
    }

    @Test
    void aTransactionDoesNotFailBecauseALaterOneHasNoMajority() {
        int node = 2;
        try (Stage stage = new Stage(Set.of(), 6)) {
            stage.awaitSync();
            stage.crash(0, 600_000);
            stage.crash(1, 600_000);
            stage.pass(5000);
            List<String> keys = IntStream.range(0, 40).mapToObj(i -> "own" + i).toList();
            List<String> served = keys.stream()
                    .filter(key -> stage.ask(node, "INCR " + key).equals("1"))
                    .toList();
            assertThat(served).hasSizeBetween(2, keys.size() - 1);

            List<String> replies = await(
                    stage,
                    keys.stream()
                            .map(key ->
                                    stage.send(node, Requests.transaction("GET " + key, "INCR " + served.getFirst())))
                            .toList());

            assertThat(keys.stream()
                            .filter(key -> replies.get(keys.indexOf(key)).matches("\\d+ \\d+")))
                    .containsExactlyElementsOf(served);
        }
    }

    @Test
    void aTransactionDoesNotFailBecauseTheDisksOfALaterOneAreFull() {
        int node = 2;
        try (Stage stage = new Stage(Set.of(), 6)) {
            stage.fillDisk(0);
            stage.fillDisk(1);
            stage.pass(6000);
            List<String> keys = IntStream.range(0, 40).mapToObj(i -> "own" + i).toList();
            List<String> served = keys.stream()
                    .filter(key -> stage.ask(node, "INCR " + key).equals("1"))
                    .toList();
            assertThat(served).hasSizeBetween(2, keys.size() - 1);

            List<String> replies = await(
                    stage,
                    keys.stream()
                            .map(key ->
                                    stage.send(node, Requests.transaction("INCR " + key, "INCR " + served.getFirst())))
                            .toList());

            assertThat(served).allMatch(key -> replies.get(keys.indexOf(key)).matches("\\d+ \\d+"));
        }
    }

    @Test
    void aLongScriptKeepsNoLockOfALaterTransaction() {
        try (Stage stage = new Stage(Set.of())) {
            String shared = stage.keysLedBy(0).getFirst();
            List<String> own = stage.keysLedBy(1);
            stage.awaitSync();
            Set<String> keys = new LinkedHashSet<>(List.of(shared, own.get(0)));
            CompletableFuture<String> script = stage.send(0, Requests.longScript(keys, List.of("INCR " + shared), 500));
            CompletableFuture<String> later =
                    stage.send(0, Requests.transaction("INCR " + shared, "INCR " + own.get(1)));
            stage.pass(50);

            assertThat(stage.ask(1, "INCR " + own.get(1))).isEqualTo("1");

            assertThat(script).isNotDone();
            assertThat(await(stage, List.of(script, later))).containsExactly("1", "2 2");
        }
    }

    @Test
    void aTransactionDoesNotWaitForTheLargeValueOfALaterOne() {
        try (Stage stage = new Stage(Set.of())) {
            String shared = stage.keysLedBy(0).getFirst();
            List<String> own = stage.keysLedBy(1);
            String ignored = stage.ask(1, "SET " + own.get(1) + " " + "x".repeat(20_000));
            noteRequests(stage);

            CompletableFuture<String> first =
                    stage.send(0, Requests.transaction("INCR " + shared, "INCR " + own.get(0)));
            CompletableFuture<String> later = stage.send(0, "DEL " + shared + " " + own.get(1));
            stage.passUntil(first::isDone);

            assertThat(requests).doesNotContain(READ);
            assertThat(await(stage, List.of(first, later))).containsExactly("1 1", "2");
        }
    }
}
