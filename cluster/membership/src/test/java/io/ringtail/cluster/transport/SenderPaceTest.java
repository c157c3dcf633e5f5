package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SenderPaceTest {
    private static final int UNPACED_PER_SECOND = 10_000;

    private final SenderPace pace = new SenderPace(UNPACED_PER_SECOND, 0);
    private long nowNanos;

    /** Senders keep the pace for three seconds. Returns their messages in a second at the end. */
    private double load(int senders, double wishedPerSecond, int sendersPerSecond) {
        double gapNanos = 0;
        for (long endNanos = nowNanos + 3_000_000_000L; nowNanos < endNanos; nowNanos += (long) gapNanos) {
            // A request and its answer are two messages.
            pace.reported(2 * sendersPerSecond);
            pace.countMessage();
            pace.countMessage();
            boolean ignored = pace.countForwarded(senders, nowNanos);
            gapNanos = Math.max(1e9 / wishedPerSecond, pace.millis() * 1e6 / senders);
        }
        return 1e9 / gapNanos;
    }

    @Test
    void aPopularLoopComesDownToItsSendersAndRecovers() {
        assertThat(load(400, 100_000, 20_000)).isBetween(20_000.0, 23_000.0);
        assertThat(load(400, 5000, 20_000)).isEqualTo(5000);
        assertThat(pace.millis()).isZero();
    }

    @Test
    void anEvenLoadIsNotHeldBack() {
        assertThat(load(400, 100_000, 100_000)).isEqualTo(100_000);
    }

    @Test
    void aLoopThatIsForwardedNothingReportsItsPresentRate() {
        assertThat(2 * load(9, 100_000, 100)).isEqualTo(pace.messagesPerSecond(nowNanos));
        int ignored = pace.messagesPerSecond(nowNanos + 1_000_000_000);
        pace.countMessage();
        assertThat(pace.messagesPerSecond(nowNanos + 2_000_000_000)).isEqualTo(1);
    }

    @Test
    void fewSendersNeverWait() {
        assertThat(load(9, 100_000, 100)).isEqualTo(100_000);
    }

    @Test
    void idleSendersLeaveTheUnpacedRate() {
        assertThat(load(400, 100_000, 100)).isBetween(10_000.0, 10_500.0);
    }
}
