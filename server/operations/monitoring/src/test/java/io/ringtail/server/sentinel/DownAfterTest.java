package io.ringtail.server.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownAfterTest {
    private static final long MEMBER = 1;
    private static final long SETTING_MILLIS = 250;

    private final DownAfter downAfter = new DownAfter(() -> SETTING_MILLIS);
    private long run = 1;
    private boolean wasGivenUp;
    private int changes;

    private void watch(long millis, boolean isReached) {
        for (long passed = 0; passed < millis; passed += Watch.LOOK_MILLIS) {
            downAfter.pass(Watch.LOOK_MILLIS);
            if (isReached) {
                downAfter.reached(MEMBER, run);
            }
            changes += downAfter.isGivenUp(MEMBER) == wasGivenUp ? 0 : 1;
            wasGivenUp = downAfter.isGivenUp(MEMBER);
        }
    }

    @Test
    void memberThatKeepsFallingSilentIsGivenUpTwiceAndTheLimitFallsBackAfterwards() {
        for (int round = 0; round < 100; round++) {
            watch(1_500, true);
            watch(1_500, false);
        }
        watch(100, true);
        assertThat(changes).isEqualTo(4);

        watch(2 * DownAfter.CALM_MILLIS, true);
        assertThat(downAfter.limitMillis()).isEqualTo(SETTING_MILLIS);
    }

    @Test
    void restartAndLongAbsenceAreNoFalseAlarms() {
        watch(100, true);
        watch(300, false);
        assertThat(wasGivenUp).isTrue();
        run++;
        watch(100, true);
        watch(DownAfter.RAISED_MILLIS_MAX, false);
        watch(100, true);
        assertThat(downAfter.limitMillis()).isEqualTo(SETTING_MILLIS);
    }

    @Test
    void sentinelThatHasNotRunGivesNobodyUp() {
        watch(100, true);
        downAfter.pass(5_000);
        assertThat(downAfter.isGivenUp(MEMBER)).isFalse();
    }

    @Test
    void deadMemberDoesNotReturnWhenTheLimitGrows() {
        watch(100, true);
        watch(300, false);
        downAfter.returnedAfter(400, SETTING_MILLIS);
        assertThat(downAfter.limitMillis()).isEqualTo(1_000);
        assertThat(downAfter.isGivenUp(MEMBER)).isTrue();
    }
}
