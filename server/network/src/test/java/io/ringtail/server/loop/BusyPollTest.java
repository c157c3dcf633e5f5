package io.ringtail.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

final class BusyPollTest {
    private long nowNanos;
    private int looks;
    private final BusyPoll poll = new BusyPoll(() -> nowNanos += 20);

    /** Of 1,000 turns of 20 µs, after each of which a request comes so late: the polling, as a part of the work. */
    private double polledShare(int clients, long gapNanos) throws Exception {
        long polledNanos = 0;
        for (int i = 0; i < 1000; i++) {
            poll.served(clients, nowNanos, 20_000);
            nowNanos += 20_000;
            long beginNanos = nowNanos;
            int ready = poll.calculateStrategy(() -> {
                looks++;
                nowNanos += 1000;
                return nowNanos - beginNanos >= gapNanos ? 1 : 0;
            }, false);
            assertThat(ready).isEqualTo(nowNanos - beginNanos >= gapNanos ? 1 : SelectStrategy.SELECT);
            polledNanos += nowNanos - beginNanos;
        }
        return polledNanos / 20e6;
    }

    @Test
    void fewClientsAreNotPolledFor() throws Exception {
        assertThat(polledShare(BusyPoll.CROWD - 1, 5000)).isZero();
    }

    @Test
    void manyClientsArePolledForWithinTheBudget() throws Exception {
        assertThat(polledShare(BusyPoll.CROWD, 40_000)).isBetween(0.45, 0.55);
    }

    @Test
    void theLoopRestsBetweenTwoLooks() throws Exception {
        double polledMicros = polledShare(BusyPoll.CROWD, 40_000) * 20_000;
        assertThat(polledMicros / looks).isGreaterThan(4);
    }

    @Test
    void pollingThatFindsNothingPauses() throws Exception {
        assertThat(polledShare(BusyPoll.CROWD, 2 * BusyPoll.POLL_NANOS)).isLessThan(0.03);
    }
}
