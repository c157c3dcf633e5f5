package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas get headers as differences if they can take them, and else whole. Node A leads. */
class AbridgedProposalsTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    private static String filledHash(Stage stage) {
        String key = stage.keysLedBy(A).getFirst();
        // The header of a simulated node holds three fields.
        stage.ask(A, "HSET " + key + " large " + "value".repeat(200));
        stage.pass(200);
        return key;
    }

    private static long bytesOfAChange(Stage stage, String key) {
        long before = stage.sentBytes();
        for (int i = 0; i < 20; i++) {
            assertThat(stage.ask(A, "HSET " + key + " field3 " + i + ";WAIT 2 100"))
                    .isEqualTo("2");
        }
        return (stage.sentBytes() - before) / 20;
    }

    @Test
    void aChangedFieldGoesWithoutTheOthersAndSurvivesTheCrashOfAllNodes() {
        try (Stage stage = new Stage(Set.of())) {
            String key = filledHash(stage);
            assertThat(bytesOfAChange(stage, key)).isLessThan(600);
            for (int node = A; node <= C; node++) {
                stage.crash(node, 10);
            }
            stage.pass(3000);
            assertThat(stage.insist(B, "HGET " + key + " field3")).isEqualTo("19");
        }
    }

    @Test
    void anOlderNodeGetsWholeHeaders() {
        try (Stage stage = new Stage(Set.of(), List.of(12, 12, 11))) {
            assertThat(bytesOfAChange(stage, filledHash(stage))).isBetween(1000L, 1800L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplicaWithoutTheBaseGetsTheWholeProposal(boolean isNeededForTheMajority) {
        try (Stage stage = new Stage(Set.of())) {
            String key = filledHash(stage);
            stage.loseProposal(1);
            assertThat(stage.ask(A, "HSET " + key + " missed 1")).isEqualTo("1");
            if (isNeededForTheMajority) {
                stage.loseProposal(0);
            }
            String replicas = isNeededForTheMajority ? "1" : "2";
            assertThat(stage.ask(A, "HSET " + key + " next 2;WAIT " + replicas + " 50"))
                    .isEqualTo(replicas);
            for (int node = A; node <= C; node++) {
                assertThat(stage.ask(node, "RT.CONSISTENCY READ ONE;HGET " + key + " missed"))
                        .isEqualTo("1");
            }
        }
    }
}
