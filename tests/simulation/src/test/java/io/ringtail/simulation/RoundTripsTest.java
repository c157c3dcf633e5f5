package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands of a pipeline share their proposal wherever their order allows it. Node 0 leads the keys. */
final class RoundTripsTest {
    @ParameterizedTest
    @CsvSource({"RPUSH # x;BLMOVE # {#}other LEFT RIGHT 1, x", "RPUSH # 1 2;SORT # STORE {#}sorted;INCR @, 1"})
    void aPipelineTakesOneProposal(String pipeline, String lastReply) {
        try (Stage stage = new Stage(Set.of())) {
            List<String> keys = stage.keysLedBy(0);
            stage.awaitSync();
            List<MessageType> sent = new ArrayList<>();
            stage.lose((from, to, type) -> to == 1 && !sent.add(type));
            assertThat(stage.ask(0, pipeline.replace("#", keys.get(0)).replace("@", keys.get(1))))
                    .isEqualTo(lastReply);
            stage.pass(30);
            assertThat(sent).containsOnlyOnce(MessageType.PROPOSE);
        }
    }

    @Test
    void aSortByAPatternSeesTheEarlierWritesOfOtherSlots() {
        try (Stage stage = new Stage(Set.of())) {
            String list = stage.keysLedBy(0).getFirst();
            String far = stage.keysLedBy(1).getFirst();
            stage.awaitSync();
            assertThat(stage.ask(0, "RPUSH " + list + " " + far)).isEqualTo("1");
            assertThat(stage.ask(0, "INCRBY " + far + " 42;SORT_RO " + list + " ALPHA GET *"))
                    .contains("42");
        }
    }
}
