package io.ringtail.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class AgreedClockTest {
    private static final long RIGHT = 1_700_000_000_000L;
    private static final long WRONG = RIGHT + 200_000;

    private long ownBase = RIGHT;
    private long passedMillis;
    private final AgreedClock clock = new AgreedClock(() -> ownBase + passedMillis, () -> passedMillis * 1_000_000);

    /** Agrees with all other members, which have only their own clocks. */
    private void agreeWith(long... peerBases) {
        clock.agreeWith(
                Arrays.stream(peerBases)
                        .mapToObj(base -> new ClockReading(base, base, ClockReading.Certainty.UNCOMPARED))
                        .toList(),
                0);
    }

    @Test
    void ownJumpIsIgnoredBeforeAnybodyIsAsked() {
        agreeWith(RIGHT, RIGHT);
        ownBase = WRONG;
        passedMillis = 5;
        assertThat(clock.millis()).isEqualTo(RIGHT + 5);
        agreeWith(RIGHT, RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT + 5);
        assertThat(clock.correctionMillis()).isEqualTo(RIGHT - WRONG);
    }

    @Test
    void jumpOfAPeerIsIgnored() {
        agreeWith(WRONG, RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void clockThatIsNearTheMedianIsNotCorrected() {
        agreeWith(RIGHT + 900, RIGHT + 950);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void mostClocksMayBeSetAnew() {
        agreeWith(RIGHT, RIGHT);
        agreeWith(WRONG, WRONG);
        assertThat(clock.millis()).isEqualTo(WRONG);
    }

    @Test
    void ofTwoClocksThatCountsWhichHasNotJumped() {
        agreeWith(RIGHT);
        agreeWith(WRONG);
        assertThat(clock.millis()).isEqualTo(RIGHT);
        ownBase = WRONG;
        agreeWith(RIGHT);
        assertThat(clock.millis()).isEqualTo(RIGHT);
    }

    @Test
    void nodeThatIsCutOffKeepsTheTimeAndANodeAloneDoesNot() {
        agreeWith(RIGHT, RIGHT);
        ownBase = WRONG;
        agreeWith();
        assertThat(clock.millis()).isEqualTo(RIGHT);
        clock.trustOwn(false);
        assertThat(clock.millis()).isEqualTo(WRONG);
    }
}
