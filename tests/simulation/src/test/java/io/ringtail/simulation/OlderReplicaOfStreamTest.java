package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A replica before protocol version 12 would misread producers and released entries, even if another node leads. */
class OlderReplicaOfStreamTest {
    private static final Map<String, String> REFUSED = Map.of(
            "XADD # IDMP p a * f v", "XADD with IDMP",
            "XADD # IDMPAUTO p * f v", "XADD with IDMPAUTO",
            "XTRIM # MAXLEN 9 ACKED", "XTRIM with ACKED",
            "XREADGROUP GROUP g c CLAIM 0 STREAMS # >", "XREADGROUP with CLAIM",
            "XNACK # g FAIL IDS 1 1", "XNACK",
            "XDELEX # IDS 1 9", "XDELEX",
            "XCFGSET # IDMP-MAXSIZE 5", "XCFGSET",
            "XIDMPRECORD # p i 1", "XIDMPRECORD");

    @Test
    void theNewerFeaturesAreRefusedByNameUntilItIsUpgraded() {
        int newer = ProtocolVersion.STREAMS_OF_REDIS_8;
        try (Stage stage = new Stage(Set.of(), List.of(newer - 1, newer, newer))) {
            String key = stage.keysLedBy(1).getFirst();
            assertThat(stage.ask(1, "XADD " + key + " 1 f v")).isEqualTo("1-0");
            assertThat(stage.ask(1, "XGROUP CREATE " + key + " g 0")).isEqualTo("OK");
            REFUSED.forEach((command, feature) -> assertThat(stage.ask(2, command.replace("#", key)))
                    .startsWith("ERR " + feature + " cannot be used: ")
                    .endsWith("upgrade it first"));
            assertThat(stage.ask(0, "XLEN " + key)).isEqualTo("1");

            stage.upgrade(0);
            String id = stage.insist(1, "XADD " + key + " IDMP p a * f v");
            assertThat(stage.insist(0, "XADD " + key + " IDMP p a * f v"))
                    .isEqualTo(id)
                    .contains("-0");
        }
    }
}
