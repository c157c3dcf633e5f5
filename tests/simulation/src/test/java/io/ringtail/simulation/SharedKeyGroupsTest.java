package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.LOCK;
import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.Collections;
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
    private static final String SHARED_LAST = "MULTI;INCR own%d;INCR shared;EXEC";
    private static final String SHARED_FIRST = "MULTI;INCR shared;INCR own%d;EXEC";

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

            assertOneAfterTheOther(replies, isSharedFirst ? "%d 1" : "1 %d");
            assertThat(Collections.frequency(requests, PROPOSE)).isLessThanOrEqualTo(JOBS / 2);
        }
    }

    @Test
    void scriptsShareProposalsToo() {
        String script = "EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 own%d shared";
        try (Stage stage = new Stage(Set.of())) {
            noteRequests(stage);

            assertOneAfterTheOther(await(stage, sendAll(stage, 3, script)), "1 %d");

            assertThat(Collections.frequency(requests, PROPOSE)).isLessThanOrEqualTo(JOBS / 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void thoseOfOnePipelineShareProposalsAndKeepTheirOrder(int node) {
        try (Stage stage = new Stage(Set.of())) {
            noteRequests(stage);
            String pipeline = IntStream.range(0, JOBS)
                    .mapToObj(i -> "MULTI;APPEND own%d %d.;APPEND shared %d.;EXEC".formatted(i % 50, i, i))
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
}
