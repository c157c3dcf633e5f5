package io.ringtail.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CollectorOptionsTest {
    private static final List<String> USUAL = List.of("-XX:+UseSerialGC", "-Xmn48m", "-XX:SurvivorRatio=4", "-Xmx1g");

    @Test
    void anotherCollectorReplacesSerialAndItsTuning() {
        assertThat(CollectorOptions.combine(USUAL, List.of("-XX:+UseZGC", "-Xmn9m")))
                .containsExactly("-Xmx1g", "-XX:+UseZGC", "-Xmn9m");
    }

    @Test
    void anInheritedCollectorGetsNoTuningOfSerial() {
        assertThat(CollectorOptions.combine(List.of("-XX:+UseG1GC", "-Xmn48m"), List.of()))
                .containsExactly("-XX:+UseG1GC");
    }

    @Test
    void otherOptionsOnlyFollow() {
        assertThat(CollectorOptions.combine(USUAL, List.of("-Xmx2g")))
                .startsWith(USUAL.toArray(String[]::new))
                .endsWith("-Xmx2g");
    }
}
