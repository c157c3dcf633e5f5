package io.ringtail.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestPacingTest {
    private static final long SECOND = 1_000_000_000;

    private long nanos;

    /** Every sleep ends early, as that of a parked thread may. */
    private final RequestPacing pacing =
            new RequestPacing(Duration.ofMinutes(1), () -> nanos, wanted -> nanos += wanted / 2 + 1);

    @Test
    void oneNameIsWrittenAtMostOnceASecond() {
        assertThat(pacing.write("a", () -> nanos)).isZero();
        assertThat(pacing.write("b", () -> nanos)).isZero();
        assertThat(pacing.write("a", () -> nanos)).isBetween(SECOND, 2 * SECOND);
    }

    @Test
    void aThrottledRequestIsRepeatedUntilPatienceIsOver() {
        List<Long> attempts = new ArrayList<>();
        assertThatThrownBy(() -> pacing.repeat(() -> fail(attempts), _ -> true)).hasMessage("slow down");
        assertThat(attempts).hasSizeBetween(15, 32).endsWith(60 * SECOND);
    }

    @Test
    void aLastingFailureIsNotRepeated() {
        List<Long> attempts = new ArrayList<>();
        assertThatThrownBy(() -> pacing.repeat(() -> fail(attempts), _ -> false))
                .hasMessage("slow down");
        assertThat(attempts).hasSize(1);
    }

    private Object fail(List<Long> attempts) {
        attempts.add(nanos);
        throw new IllegalStateException("slow down");
    }
}
