package io.ringtail.simulation;

import static io.ringtail.cluster.message.MessageType.CONFIRM;
import static io.ringtail.cluster.message.MessageType.LOCK;
import static io.ringtail.cluster.message.MessageType.PROPOSE;
import static io.ringtail.cluster.message.MessageType.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write of several slots reads its keys while it asks for their locks. */
final class ReadsBeforeLoanTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 1", "1, 2"})
    void locksAndConfirmationsShareOneRoundTrip(int leaderOfSource, int leaderOfTarget) {
        try (Stage stage = new Stage(Set.of())) {
            String source = stage.keysLedBy(leaderOfSource).getFirst();
            String target = stage.keysLedBy(leaderOfTarget).getLast();
            assertThat(stage.ask(A, "RPUSH " + source + " first second")).isEqualTo("2");
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, _, type) -> from == A && !sent.add(type));

            holdUpAnswersToA(stage, true);
            CompletableFuture<String> moved = stage.send(A, "RPOPLPUSH " + source + " " + target);
            stage.pass(2);
            assertThat(sent).as("before any answer").contains(LOCK, CONFIRM);
            sent.clear();
            holdUpAnswersToA(stage, false);
            stage.passUntil(moved::isDone);

            assertThat(sent).contains(PROPOSE).doesNotContain(CONFIRM, READ);
            assertThat(moved).isCompletedWithValue("second");
            assertThat(stage.ask(B, "LINDEX " + target + " 0")).isEqualTo("second");
        }
    }

    private static void holdUpAnswersToA(Stage stage, boolean isSo) {
        stage.cut(B, A, isSo);
        stage.cut(C, A, isSo);
    }

    @Test
    void aRecordIsReadAgainIfItsSlotHasChangedBeforeTheLoan() {
        assertThat(renameAfterIncrement(Set.of())).isEqualTo("2");
        assertThat(renameAfterIncrement(Set.of(Flaw.READ_BEFORE_LOAN_KEPT))).isEqualTo("1");
    }

    /** B reads the key, and its question for the locks reaches A only after an increment. */
    private static String renameAfterIncrement(Set<Flaw> flaws) {
        try (Stage stage = new Stage(flaws)) {
            List<String> keys = stage.keysLedBy(A);
            assertThat(stage.ask(A, "INCR " + keys.get(0))).isEqualTo("1");
            stage.awaitSync();
            stage.cut(B, A, true);
            // After this read B has its reads confirmed by the third node.
            assertThat(stage.ask(B, "GET " + keys.get(2))).isEqualTo("nil");

            CompletableFuture<String> renamed = stage.send(B, "RENAME " + keys.get(0) + " " + keys.get(1));
            stage.pass(10);
            assertThat(stage.ask(A, "INCR " + keys.get(0))).isEqualTo("2");
            stage.pass(10);
            stage.cut(B, A, false);
            stage.passUntil(renamed::isDone);

            assertThat(renamed).isCompletedWithValue("OK");
            return stage.ask(A, "GET " + keys.get(1));
        }
    }
}
