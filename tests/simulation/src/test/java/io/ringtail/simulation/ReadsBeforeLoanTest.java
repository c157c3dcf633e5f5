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
            holdUpRequestsOfB(stage, keys.get(2));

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

    /** What B sends to A waits. A read that meets this has C confirm the later ones. */
    private static void holdUpRequestsOfB(Stage stage, String unusedKey) {
        stage.cut(B, A, true);
        assertThat(stage.ask(B, "GET " + unusedKey)).isEqualTo("nil");
    }

    @Test
    void aReadThatAWriteHasOvertakenLeavesTheStampFitForTheElements() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(A);
            assertThat(stage.ask(A, "SADD " + keys.get(0) + " a b c d e f g h i"))
                    .isEqualTo("9");
            stage.awaitSync();
            holdUpRequestsOfB(stage, keys.get(2));
            stage.cut(A, B, true);
            assertThat(stage.ask(A, "SADD " + keys.get(0) + " j")).isEqualTo("1");

            // Nothing tells beforehand which elements a script reads.
            String script = "return(redis.call('SMOVE',KEYS[1],KEYS[2],'a'))";
            CompletableFuture<String> moved = stage.send(B, "EVAL " + script + " 2 " + keys.get(0) + " " + keys.get(1));
            stage.pass(2);
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, _, type) -> from == B && !sent.add(type));
            stage.cut(A, B, false);
            stage.cut(B, A, false);
            stage.passUntil(moved::isDone);

            assertThat(moved).isCompletedWithValue("1");
            assertThat(sent)
                    .as("for the read that was held up, and for the keys")
                    .filteredOn(CONFIRM::equals)
                    .hasSize(2);
            assertThat(sent).doesNotContain(READ);
        }
    }

    @Test
    void aLostConfirmationIsAskedForAgainUnderTheLocks() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(A);
            assertThat(stage.ask(A, "INCR " + keys.get(0))).isEqualTo("1");
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, _, type) -> {
                boolean isFirstConfirmation = type == CONFIRM && !sent.contains(CONFIRM);
                return from == B && sent.add(type) && isFirstConfirmation;
            });

            assertThat(stage.ask(B, "RENAME " + keys.get(0) + " " + keys.get(1)))
                    .isEqualTo("OK");

            assertThat(sent).filteredOn(CONFIRM::equals).hasSize(2);
            assertThat(sent).doesNotContain(READ);
            assertThat(stage.ask(A, "GET " + keys.get(1))).isEqualTo("1");
        }
    }
}
