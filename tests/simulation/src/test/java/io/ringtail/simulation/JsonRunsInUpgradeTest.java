package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node of 0.3.0 would misread an array in runs. */
class JsonRunsInUpgradeTest {
    private static final String NUMBERS = "[" + "1234,".repeat(600) + "5]";

    @Test
    void arraysGetRunsOnlyWhenTheLastOldNodeIsUpgraded() {
        int newer = ProtocolVersion.JSON_RUNS;
        try (Stage stage = new Stage(Set.of(), List.of(newer - 1, newer, newer))) {
            String key = stage.keysLedBy(1).getFirst();
            assertThat(sizeAfterSetting(stage, key)).isGreaterThan(4 * NUMBERS.length());

            stage.upgrade(0);
            assertThat(stage.insist(0, "JSON.ARRPOP " + key)).isEqualTo("5");
            assertThat(sizeAfterSetting(stage, key)).isLessThan(2 * NUMBERS.length());
            assertThat(stage.insist(0, "JSON.GET " + key)).isEqualTo(NUMBERS);
        }
    }

    private static int sizeAfterSetting(Stage stage, String key) {
        assertThat(stage.insist(1, "JSON.SET " + key + " $ " + NUMBERS)).isEqualTo("OK");
        return Integer.parseInt(stage.insist(1, "JSON.DEBUG MEMORY " + key));
    }
}
