package io.ringtail.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.simulation.check.Linearizability.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {

    private static Step set(String value, long atNanos) {
        return new Step("SET " + value, values -> {
            values.put("k", value);
            return "OK";
        }, atNanos);
    }

    private static Step got(String value, long atNanos) {
        return new Step("GET", values -> values.getOrDefault("k", "nil"), atNanos).replied(value, atNanos + 1);
    }

    private static boolean holds(Step... history) {
        return Linearizability.check("k", List.of(history)).isEmpty();
    }

    @Test
    void aWriteTakesEffectBetweenItsCallAndItsReply() {
        assertThat(holds(set("a", 0).replied("OK", 9), got("nil", 2), got("a", 4))).isTrue();
        assertThat(holds(set("a", 0).replied("OK", 9), got("a", 2), got("nil", 4))).isFalse();
        assertThat(holds(set("a", 0).replied("OK", 1), got("nil", 2))).isFalse();
        assertThat(holds(got("a", 0), set("a", 2).replied("OK", 3))).isFalse();
    }

    @Test
    void aWriteWithoutAReplyTakesEffectAtMostOnce() {
        assertThat(holds(set("a", 0), got("nil", 2))).isTrue();
        assertThat(holds(set("a", 0), set("b", 2).replied("OK", 3), got("b", 4), got("a", 6))).isTrue();
        assertThat(holds(set("a", 0), got("a", 2), set("b", 4).replied("OK", 5), got("a", 6))).isFalse();
    }

    @Test
    void aCommandFollowsAnEarlierOneOfItsPipelineUnlessThatOutcomeIsUnknown() {
        Step first = set("a", 0).replied("OK", 1);
        assertThat(holds(first, set("b", 0).replied("OK", 1), got("a", 2))).isTrue();
        assertThat(holds(first, set("b", 0).replied("OK", 1).follows(first), got("a", 2))).isFalse();
        assertThat(holds(first, got("nil", 0).follows(first))).isFalse();
        Step unknown = set("a", 0);
        assertThat(holds(unknown, set("b", 0).replied("OK", 1).follows(unknown), got("a", 2))).isTrue();
    }

    @Test
    void whatHasExpiredStaysAway() {
        assertThat(holds(set("a~", 0).replied("OK", 1), got("a~", 2), got("nil", 4))).isTrue();
        assertThat(holds(set("a~", 0).replied("OK", 1), got("nil", 2), got("a~", 4))).isFalse();
    }
}
