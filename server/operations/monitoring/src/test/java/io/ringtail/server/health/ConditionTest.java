package io.ringtail.server.health;

import static io.ringtail.server.health.Condition.CATCHING_UP;
import static io.ringtail.server.health.Condition.FILLING;
import static io.ringtail.server.health.Condition.READY;
import static io.ringtail.server.health.Condition.REFUSING_WRITES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ConditionTest {
    @Test
    void ofAnyThreeNodesOneIsReadyIfOneServes() {
        for (Condition a : Condition.values()) {
            for (Condition b : Condition.values()) {
                for (Condition c : Condition.values()) {
                    List<Condition> told =
                            List.of(a.among(List.of(b, c), 3), b.among(List.of(a, c), 3), c.among(List.of(a, b), 3));
                    assertThat(told.contains(READY))
                            .as("%s, %s and %s", a, b, c)
                            .isEqualTo(a.serves() || b.serves() || c.serves());
                }
            }
        }
    }

    @Test
    void whatAllSufferTakesNoneOutAndWhatOneSuffersTakesItOut() {
        for (Condition each : Condition.values()) {
            Condition whenAllSuffer = each.serves() ? READY : each;
            assertThat(each.among(List.of(each, each), 3)).isEqualTo(whenAllSuffer);
            assertThat(each.among(List.of(), 1)).isEqualTo(whenAllSuffer);
            assertThat(each.among(List.of(READY, READY), 3)).isEqualTo(each);
        }
    }

    @Test
    void fullNodesStayWhenTheyAreMostAndOthersDoNot() {
        assertThat(REFUSING_WRITES.among(List.of(REFUSING_WRITES, READY), 3)).isEqualTo(READY);
        assertThat(REFUSING_WRITES.among(List.of(REFUSING_WRITES, READY, READY), 4))
                .isEqualTo(REFUSING_WRITES);
        assertThat(CATCHING_UP.among(List.of(CATCHING_UP, READY), 3)).isEqualTo(CATCHING_UP);
    }

    @Test
    void fullNodeServesWhileTheNodesThatAreToRelieveItFill() {
        assertThat(REFUSING_WRITES.among(List.of(FILLING, FILLING), 3)).isEqualTo(READY);
        assertThat(FILLING.among(List.of(REFUSING_WRITES, FILLING), 3)).isEqualTo(FILLING);
    }
}
