package io.ringtail.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ForeignFiguresTest {
    @Test
    void redisBenchmarksFiguresAreRead() throws IOException {
        String output = """
            "test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms","p99_latency_ms","max_latency_ms"
            "SET","50000.00","0.262","0.080","0.255","0.375","0.519","1.039"
            """;
        LoadResult result = RedisBenchmark.parse(output, 100_000);
        assertThat(result.requestsPerSecond()).isEqualTo(50_000);
        assertThat(result.p50Micros()).isEqualTo(255);
        assertThat(result.p99Micros()).isEqualTo(519);
        assertThatThrownBy(() -> RedisBenchmark.parse("Could not connect", 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Could not connect");
    }

    @Test
    void cpuTimeIsReadBehindANameThatHoldsAnything() {
        String stat = "77 (a) b (c) S 1 2 3 4 5 6 7 8 9 10 150 50 0 0 20 0 12 0 100 200";
        assertThat(ServerUnderTest.cpuSeconds(stat)).isEqualTo(2.0);
    }
}
