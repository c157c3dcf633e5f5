package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first try of a blocking pop follows its client's writes. The client is at the leader A, or at its follower B. */
final class PipelinedPopTest {
    private static final int A = 0;
    private static final int B = 1;

    @ParameterizedTest
    @ValueSource(ints = {A, B})
    void whatItFindsGoesOutWithTheRepliesBeforeIt(int node) {
        try (Stage stage = new Stage(Set.of())) {
            String key = syncedKey(stage);

            List<String> replies = stage.pipeline(node, "RPUSH K a b;BLMOVE K K LEFT RIGHT 0".replace("K", key));
            stage.passUntil(() -> !replies.isEmpty());

            assertThat(replies).containsExactly("2", "a");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {A, B})
    void theRepliesBeforeItDoNotWaitForAnElement(int node) {
        try (Stage stage = new Stage(Set.of())) {
            String key = syncedKey(stage);

            List<String> replies = stage.pipeline(node, "DEL K;BLMOVE K K LEFT RIGHT 0;LLEN K".replace("K", key));
            stage.pass(100);
            assertThat(replies).containsExactly("0");
            assertThat(stage.ask(A, "RPUSH " + key + " late")).isEqualTo("1");
            stage.passUntil(() -> replies.size() == 3);

            assertThat(replies).containsExactly("0", "late", "1");
        }
    }

    private static String syncedKey(Stage stage) {
        String key = stage.keysLedBy(A).getFirst();
        stage.awaitSync();
        return key;
    }
}
