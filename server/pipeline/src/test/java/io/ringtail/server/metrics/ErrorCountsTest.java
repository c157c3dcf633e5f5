package io.ringtail.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.metrics.ErrorCounts.Access;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ErrorCountsTest {
    private final ErrorCounts counts = new ErrorCounts();

    @Test
    void textThatIsNoCodeIsCountedAsOther() {
        List<String> texts =
                List.of("alice@example.com is unknown", "A\"} 1\n", "A:B,c=d", "", "X".repeat(33), "\033[2J");
        texts.forEach(text -> counts.count(text, Access.NONE));
        assertThat(counts.occurred()).isEqualTo(Map.of("OTHER", 6L));
    }

    @Test
    void codesOfScriptsAreBoundedAndNeverCrowdOutThoseOfTheServer() {
        for (int i = 0; i < 1000; i++) {
            counts.count("ORDER_" + i + " failed", Access.NONE);
        }
        counts.count("TIMEOUT late", Access.NONE);
        assertThat(counts.occurred()).hasSize(130).containsEntry("ORDER_0", 1L).containsEntry("TIMEOUT", 1L);
        assertThat(counts.byOwnCode()).containsEntry("OTHER", 1000L).doesNotContainKey("ORDER_0");
        assertThat(counts.total()).isEqualTo(1001);
    }

    @Test
    void onlyFailuresOfTheServiceAreFailedReadsAndWrites() {
        counts.count("WRONGTYPE no", Access.WRITE);
        counts.count("TIMEOUT of an administrator's command", Access.NONE);
        counts.count("NOREPLICAS no", Access.READ);
        List.of("TIMEOUT", "NOREPLICAS", "CLUSTERDOWN", "MISCONF").forEach(code -> counts.count(code, Access.WRITE));
        assertThat(List.of(counts.failedReads(), counts.failedWrites())).containsExactly(1L, 4L);
        counts.reset();
        assertThat(counts.total() + counts.failedReads() + counts.failedWrites())
                .isZero();
    }
}
