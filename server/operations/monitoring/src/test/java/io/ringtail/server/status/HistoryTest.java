package io.ringtail.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HistoryTest {
    private final History history = new History();

    @Test
    void aMinuteHasTheMeanRateAndTheWorstOfAllElse() {
        history.add(new Status.Second(700, 3, 20, 900, 33, 8000));
        for (int i = 0; i < 60; i++) {
            history.add(new Status.Second(100, 0, 10, 50, 0, 5000));
        }
        assertThat(history.minutes())
                .containsExactly(
                        new Status.Second(110, 3, 20, 900, 33, 8000), new Status.Second(100, 0, 10, 50, 0, 5000));
    }

    @Test
    void anHourAndTwoMinutesAreKept() {
        for (int second = 0; second < 7200; second++) {
            history.add(new Status.Second(second / 60, 0, 0, 0, 0, 0));
        }
        assertThat(history.seconds()).hasSize(120).first().returns(118L, Status.Second::commands);
        assertThat(history.minutes()).hasSize(60).first().returns(60L, Status.Second::commands);
    }
}
