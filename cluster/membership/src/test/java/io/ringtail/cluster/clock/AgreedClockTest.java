package io.ringtail.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AgreedClockTest {
    private static final long RIGHT = 1_700_000_000_000L;
    private static final long WRONG = RIGHT + 200_000;

    private long ownBase = RIGHT;
    private long passedMillis;
    private final AgreedClock clock = new AgreedClock(() -> ownBase + passedMillis, () -> passedMillis * 1_000_000);

    @Test
    void ownJumpIsIgnoredBeforeAnybodyIsAsked() {
        clock.agreeWith(RIGHT, RIGHT);
        ownBase = WRONG;
        passedMillis = 5;
        assertThat(clock.millis()).isEqualTo(RIGHT + 5);
        clock.agreeWith(RIGHT, RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT + 5);
        assertThat(clock.correctionMillis()).isEqualTo(RIGHT - WRONG);
    }

    @Test
    void jumpOfAPeerIsIgnored() {
        clock.agreeWith(WRONG, RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void clockThatIsNearTheMedianIsNotCorrected() {
        clock.agreeWith(RIGHT + 900, RIGHT + 950);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void mostClocksMayBeSetAnew() {
        clock.agreeWith(RIGHT, RIGHT);
        clock.agreeWith(WRONG, WRONG);
        assertThat(clock.millis()).isEqualTo(WRONG);
    }

    @Test
    void ofTwoClocksThatCountsWhichHasNotJumped() {
        clock.agreeWith(RIGHT);
        clock.agreeWith(WRONG);
        assertThat(clock.millis()).isEqualTo(RIGHT);
        ownBase = WRONG;
        clock.agreeWith(RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void nodeThatIsCutOffKeepsTheTimeAndANodeAloneDoesNot() {
        clock.agreeWith(RIGHT, RIGHT);
        ownBase = WRONG;
        clock.agreeWith();
        assertThat(clock.millis()).isEqualTo(RIGHT);
        clock.trustOwn();
        assertThat(clock.millis()).isEqualTo(WRONG);
    }
}
