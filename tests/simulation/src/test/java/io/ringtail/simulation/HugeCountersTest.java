package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One node adds what another subtracts, so each node's own sum leaves 64 bits while the number stays small. */
final class HugeCountersTest {
    private static final long HUGE = 4_000_000_000_000_000_000L;

    @Test
    void aFieldOfASmallOrLargeHashDoesNotWrap() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.ask(0, "HSET large a 1 b 2 c 3 d 4 e 5")).isEqualTo("5");
            for (String key : List.of("small", "large")) {
                for (int round = 0; round < 8; round++) {
                    // A transaction on two slots runs at the client's node.
                    int node = round % 2;
                    stage.ask(node, "MULTI;HINCRBY " + key + " n " + (node == 0 ? HUGE : -HUGE) + ";SET other 1;EXEC");

                    assertThat(stage.ask(2, "HGET " + key + " n"))
                            .as("%s in round %d", key, round)
                            .isEqualTo(node == 0 ? Long.toString(HUGE) : "0");
                }
            }
        }
    }
}
