package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plain {@code SET} outlives its leader, whatever its pipeline has before and behind it. */
final class PipelinedSetTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    /** The leader dies when the first message of that type has left for it. The key is {@code K}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        3 | JOBS   | INCR K;SET K 7                    | TIMEOUT OK        | 7
        5 | JOBS   | INCR K;SET K 7                    | TIMEOUT OK        | 7
        3 | JOBS   | DEL K;SET K 7 EX 100;INCR K       | TIMEOUT OK 8      | 8
        3 | JOBS   | INCR K;SETEX K 100 6;SET K 7      | TIMEOUT OK OK     | 7
        3 | SUBMIT | INCR K;SET K 7;INCR K             | 1 OK 8            | 8
        5 | SUBMIT | INCR K;SET K 7;INCR K             | 1 OK 8            | 8
        3 | SUBMIT | SET K 5;INCR K;SET K 7;GET K      | OK 6 OK 7         | 7
        """)
    void whenTheLeaderGetsNothing(int nodes, MessageType last, String lines, String expected, String value) {
        try (Stage stage = new Stage(Set.of(), nodes)) {
            String key = stage.keysLedBy(B).getFirst();
            stage.awaitSync();
            List<MessageType> lost = new ArrayList<>();
            stage.lose((from, to, type) -> from == A && to == B && type == last && lost.add(type));

            List<String> replies = stage.pipeline(A, lines.replace("K", key));
            stage.passUntil(() -> !lost.isEmpty());
            stage.crash(B, 60_000);
            stage.passUntil(() -> replies.size() == expected.split(" ").length);

            assertThat(replies).map(reply -> reply.split(" ", 2)[0]).containsExactly(expected.split(" "));
            assertThat(stage.ask(A, "GET " + key)).isEqualTo(value);
        }
    }

    @Test
    void whenItsOwnNextWriteHasReplacedIt() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(B).getFirst();
            stage.awaitSync();
            stage.cut(B, A, true);

            List<String> replies = stage.pipeline(A, "SET K 6;SET K 7".replace("K", key));
            stage.pass(20);
            assertThat(stage.ask(C, "GET " + key)).isEqualTo("7");
            stage.crash(B, 60_000);
            stage.breakLinks(A, B);
            stage.passUntil(() -> replies.size() == 2);

            assertThat(replies).containsExactly("OK", "OK");
        }
    }

    /** A switch-over pauses the clients, and then waits for the jobs that have left their pipelines. */
    @Test
    void aPauseDoesNotHoldItOnceItHasLeftItsPipeline() {
        try (Stage stage = new Stage(Set.of())) {
            String key = stage.keysLedBy(B).getFirst();
            stage.awaitSync();
            stage.cut(A, B, true);

            List<String> replies = stage.pipeline(A, "INCR K;SET K 7".replace("K", key));
            stage.pass(20);
            assertThat(stage.ask(A, "CLIENT PAUSE 3600000 WRITE")).isEqualTo("OK");
            stage.cut(A, B, false);
            stage.pass(100);

            assertThat(replies).containsExactly("1", "OK");
        }
    }

    @Test
    void itsPipelineGoesOnWhileItWaits() {
        try (Stage stage = new Stage(Set.of())) {
            String waiting = stage.keysLedBy(B).getFirst();
            String later = stage.keysLedBy(C).getFirst();
            stage.awaitSync();
            stage.cut(A, B, true);

            List<String> replies = stage.pipeline(A, "DEL K;SET K v;SET ".replace("K", waiting) + later + " later");
            stage.pass(20);
            assertThat(stage.ask(C, "GET " + later)).isEqualTo("later");
            stage.cut(A, B, false);
            stage.passUntil(() -> replies.size() == 3);

            assertThat(replies).containsExactly("0", "OK", "OK");
        }
    }
}
