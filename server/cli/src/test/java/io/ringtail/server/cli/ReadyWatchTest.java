package io.ringtail.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadyWatchTest {
    private long millis;
    private final List<String> said = new ArrayList<>();

    /**
     * What is waited for changes at given times, the last time to nothing; each look takes no time, and each wait as
     * long as it may.
     */
    private boolean watch(long stopMillis, long[] from, String... awaited) throws InterruptedException {
        ReadyWatch watch = new ReadyWatch(
                () -> {
                    for (int i = from.length - 1; i >= 0; i--) {
                        if (millis >= from[i]) {
                            return i < awaited.length ? awaited[i] : null;
                        }
                    }
                    return null;
                },
                () -> TimeUnit.MILLISECONDS.toNanos(millis),
                line -> said.add(millis + " " + line));
        return watch.await(waited -> {
            millis += waited;
            return millis >= stopMillis;
        });
    }

    @Test
    void whatTakesAMomentIsNotSpokenOf() throws InterruptedException {
        assertThat(watch(60_000, new long[] {0, 1_500}, "a member")).isTrue();
        assertThat(said).isEmpty();
        assertThat(millis).isEqualTo(1_500);
    }

    @Test
    void whatTakesLongerIsSaidOnceAndAgainWhenItIsSomethingElse() throws InterruptedException {
        assertThat(watch(60_000, new long[] {0, 3_000, 30_000, 40_000}, "a", "b", "c")).isTrue();
        assertThat(said).containsExactly("2000 Waiting for a", "7000 Waiting for b", "30000 Waiting for c");
    }

    @Test
    void aStopEndsIt() throws InterruptedException {
        assertThat(watch(4_000, new long[] {0}, "a")).isFalse();
        assertThat(said).containsExactly("2000 Waiting for a");
    }
}
