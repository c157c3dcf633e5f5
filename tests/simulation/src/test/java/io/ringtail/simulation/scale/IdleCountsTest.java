package io.ringtail.simulation.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What idle nodes of eight loops send. Fewer loops have a part of the same links. */
final class IdleCountsTest {
    /** Every link is pinged in that time. */
    private static final int SECONDS = 30;

    @Test
    void noIdleNodeSendsOver350MessagesInAnySecond() {
        try (GrownCluster cluster = new GrownCluster(8)) {
            for (int size : List.of(3, 9)) {
                cluster.growTo(size);

                IdleCounts idle = IdleCounts.of(cluster, SECONDS);

                assertThat(idle.busiestSecond()).as(size + " nodes: " + idle).isLessThanOrEqualTo(350);
                assertThat(idle.pingsAndPongs()).isStrictlyBetween(0.0, idle.mean());
            }
        }
    }
}
