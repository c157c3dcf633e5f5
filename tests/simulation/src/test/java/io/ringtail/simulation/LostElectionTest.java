package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A candidate has promised itself a term and has lost. The old leader goes on, and has not heard of that term. */
class LostElectionTest {
    private static final int LEADER = 0;

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 2", "2, 1", "2, 2"})
    void theCandidateCanStillWriteUnderBorrowedLocks(int requestsThatArrive, int node) {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(LEADER);
            stage.breakOffElections(requestsThatArrive);
            stage.cut(LEADER, 1, true);
            stage.cut(LEADER, 2, true);
            stage.pause(LEADER, 900);
            stage.pass(890);
            stage.cut(LEADER, 1, false);
            stage.cut(LEADER, 2, false);
            stage.pass(3000);
            stage.holdUpElections(false);
            String write = "MSET " + String.join(" 1 ", keys) + " 1";
            assertThat(stage.ask(node, write)).isEqualTo("OK");
        }
    }
}
