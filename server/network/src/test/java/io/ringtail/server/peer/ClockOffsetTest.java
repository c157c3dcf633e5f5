package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockOffsetTest {
    @Test
    void theTimeThatAMessageTakesIsNoDifferenceOfClocks() {
        assertThat(ClockOffset.ofAnswer(50_001, 54_000, 4000)).isZero();
        assertThat(ClockOffset.ofAnswer(53_999, 54_000, 4000)).isZero();
        assertThat(ClockOffset.ofGreeting(50_000, 54_000)).isZero();
    }

    @Test
    void whatNoDelayExplainsIsADifference() {
        assertThat(ClockOffset.ofAnswer(48_000, 54_000, 4000)).isEqualTo(-2000);
        assertThat(ClockOffset.ofAnswer(56_000, 54_000, 4000)).isEqualTo(2000);
        assertThat(ClockOffset.ofGreeting(56_000, 54_000)).isEqualTo(2000);
    }
}
