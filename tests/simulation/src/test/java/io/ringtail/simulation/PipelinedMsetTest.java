package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.topology.ConsistencyLevel;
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
            List<List<String>> requests = List.of(
                    List.of("MSET", keys.get(0), "first", keys.get(1), "first"),
                    List.of("MSET", keys.get(2), "second", keys.get(3), "second"),
                    List.of("GET", keys.get(3)));
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, to, type) -> from == A && to == B && !sent.add(type));
            stage.cut(B, A, true);

            List<String> replies = pipeline(stage, requests);
            stage.passUntil(() -> sent.contains(MessageType.LOCK));
            stage.pass(2);
            assertThat(sent).filteredOn(MessageType.LOCK::equals).hasSize(2);
            stage.cut(B, A, false);
            stage.passUntil(() -> replies.size() == requests.size());

            assertThat(replies).containsExactly("OK", "OK", "second");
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

            List<String> replies = pipeline(
                    stage,
                    List.of(
                            List.of("MSET", keys.get(0), "first", keys.get(1), "first"),
                            List.of("SET", keys.get(0), "second")));
            stage.passUntil(() -> replies.size() == 2);

            assertThat(sent).contains(MessageType.SUBMIT).doesNotContain(MessageType.JOBS);
            assertThat(stage.ask(B, "GET " + keys.get(0))).isEqualTo("second");
        }
    }

    /** Returns the list to which the replies will be added. */
    private static List<String> pipeline(Stage stage, List<List<String>> requests) {
        List<String> replies = new ArrayList<>();
        Entrance entrance = stage.node(A).entrance(0);
        entrance.loop()
                .execute(() ->
                        entrance.pipeline(ConsistencyLevel.QUORUM, requests, reply -> replies.add(Result.text(reply))));
        return replies;
    }
}
