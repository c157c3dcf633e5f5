package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The types that Redis has as modules, in a cluster with a node that does not know them. */
class ModuleTypesInUpgradeTest {
    @Test
    void theyAreRefusedByNameUntilTheLastOldNodeIsUpgraded() {
        try (Stage stage = new Stage(Set.of(), List.of(ProtocolVersion.NEWEST, ProtocolVersion.NEWEST, 11))) {
            for (int i = 0; i < 8; i++) {
                assertThat(stage.ask(0, "BF.ADD key" + i + " a"))
                        .containsPattern("(?i)bf.add|MBbloom--")
                        .contains("needs version 12");
                assertThat(stage.ask(1, "MULTI;SET string 1;CF.ADD key" + i + " a;EXEC"))
                        .contains("needs version 12");
            }
            assertThat(stage.ask(0, "DBSIZE")).isEqualTo("0");
            stage.upgrade(2);
            assertThat(stage.insist(0, "BF.ADD key a")).isEqualTo("1");
            assertThat(stage.insist(2, "BF.EXISTS key a")).isEqualTo("1");
        }
    }
}
