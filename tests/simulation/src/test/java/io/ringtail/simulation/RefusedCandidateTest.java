package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A leader gives its shards up. One voter has not heard of that yet, and refuses the successor. */
class RefusedCandidateTest {
    private static final int LEADER = 0;
    private static final int SUCCESSOR = 1;
    private static final int VOTER = 2;

    @Test
    void itAsksAgainInsteadOfWaitingForABusyReplica() {
        try (Stage stage = new Stage(Set.of())) {
            List<String> writes = stage.keysLedBy(LEADER).stream()
                    .map(key -> "SET " + key + " value")
                    .toList();
            stage.lose((_, to, type) -> type == MessageType.ELECT && to == LEADER);
            stage.cut(LEADER, VOTER, true);
            stage.node(LEADER).leadership().retire();
            stage.pass(50);
            stage.cut(LEADER, VOTER, false);

            List<String> replies = stage.sendInOneTurn(SUCCESSOR, writes);
            stage.pass(300);

            assertThat(replies).isNotEmpty().hasSameSizeAs(writes).containsOnly("OK");
        }
    }

    @Test
    void itWaitsForAFarReplicaIfTheVoterKeepsRefusing() {
        try (Stage stage = new Stage(Set.of())) {
            int ledBefore = countLedBySuccessor(stage);
            stage.lose((from, to, type) -> type == MessageType.LEAD && from == LEADER && to == VOTER);
            stage.moveAway(LEADER, 125);
            stage.node(LEADER).leadership().retire();

            stage.pass(2000);

            assertThat(countLedBySuccessor(stage)).isGreaterThan(ledBefore);
        }
    }

    private static int countLedBySuccessor(Stage stage) {
        return stage.node(SUCCESSOR)
                .leadership()
                .routes()
                .of(stage.memberId(SUCCESSOR))
                .size();
    }
}
