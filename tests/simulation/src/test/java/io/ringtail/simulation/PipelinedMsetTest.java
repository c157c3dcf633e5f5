package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An {@code MSET} of a few keys waits for its locks in a queue, and its pipeline goes on. */
final class PipelinedMsetTest {
    private static final int A = 0;
    private static final int B = 1;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aLaterOneAsksForItsLocksBeforeTheFirstHasAny(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            List<String> keys = stage.keysLedBy(B);
            String requests = "MSET %s first %s first;MSET %s second %s second;GET %4$s".formatted(keys.toArray());
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, to, type) -> from == A && to == B && !sent.add(type));
            stage.cut(B, A, true);

            List<String> replies = stage.pipeline(A, requests);
            stage.passUntil(() -> sent.contains(MessageType.LOCK));
            stage.pass(2);
            assertThat(sent).filteredOn(MessageType.LOCK::equals).hasSize(2);
            stage.cut(B, A, false);
            stage.passUntil(() -> replies.size() == 3);

            assertThat(replies).containsExactly("OK", "OK", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void itIsRefusedInTimeWhileNoLeaderIsElected(int nodes) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            List<String> keys = stage.keysLedBy(B);
            stage.awaitSync();
            stage.holdUpElections(true);
            stage.cut(B, A, true);

            List<String> replies = stage.pipeline(A, "MSET %s first %s first".formatted(keys.toArray()));
            stage.pass(2);
            stage.crash(B, 600_000);
            stage.breakLinks(A, B);
            stage.pass(20_000);

            assertThat(replies).singleElement().asString().startsWith("NOREPLICAS");
        }
    }

    /** As a job in its leader's group, the {@code SET} would not outlive that leader. */
    @Test
    void aPlainWriteBehindItIsSubmitted() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(B);
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, _, type) -> from == A && !sent.add(type));

            List<String> replies =
                    stage.pipeline(A, "MSET %s first %s first;SET %1$s second".formatted(keys.toArray()));
            stage.passUntil(() -> replies.size() == 2);

            assertThat(sent).contains(MessageType.SUBMIT).doesNotContain(MessageType.JOBS);
            assertThat(stage.ask(B, "GET " + keys.get(0))).isEqualTo("second");
        }
    }
}
