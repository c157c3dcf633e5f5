package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Commands and options that came with protocol version 12, for a key whose leader is older. */
class OlderLeaderTest {
    @Test
    void areRefusedByNameUntilItIsUpgraded() {
        try (Stage stage =
                new Stage(Set.of(), List.of(ProtocolVersion.LEADERS, ProtocolVersion.JOBS, ProtocolVersion.JOBS))) {
            String key = stage.keysLedBy(0).getFirst();
            assertThat(stage.ask(1, "INCREX " + key)).startsWith("ERR INCREX needs version 12");
            assertThat(stage.ask(1, "HSETEX " + key + " NX FIELDS 1 a b")).startsWith("ERR HSETEX with NX needs");
            assertThat(stage.ask(1, "MULTI;INCR " + key + ";MSETEX 1 " + key + " 7;EXEC"))
                    .contains("EXECABORT", "MSETEX needs version 12");
            assertThat(stage.ask(1, "INCR " + key)).isEqualTo("1");

            stage.upgrade(0);
            assertThat(stage.insist(1, "MSETEX 1 " + key + " 7 XX")).isEqualTo("1");
        }
    }
}
