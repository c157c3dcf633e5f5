package io.ringtail.server.job.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When forwarded reads begin. */
final class ReadWavesTest {
    private final ArrayDeque<Runnable> soon = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timed = new ArrayDeque<>();
    private final ReadWaves<String> waves = new ReadWaves<>(soon::add, (step, _) -> timed.add(step));
    private final List<Integer> begun = new ArrayList<>();

    private void arrive(int... reads) {
        IntStream.of(reads).forEach(read -> waves.begin(() -> begun.add(read)));
    }

    @Test
    void readsWaitOnlyWhileAWaveIsUnderWay() {
        arrive(1, 2);
        waves.underWay("first");
        arrive(3, 4);
        assertThat(begun).containsExactly(1, 2);

        waves.ended("first");
        soon.remove().run();
        assertThat(begun).containsExactly(1, 2, 3, 4);
    }

    @Test
    void aWaveThatHangsHoldsUpOthersOnce() {
        waves.underWay("hanging");
        arrive(1);
        timed.remove().run();
        arrive(2);

        assertThat(begun).containsExactly(1, 2);
    }

    @Test
    void manyReadsDoNotWait() {
        waves.underWay("first");
        arrive(IntStream.range(0, ReadWaves.WAITING_MAX).toArray());

        assertThat(begun).hasSize(ReadWaves.WAITING_MAX);
    }
}
