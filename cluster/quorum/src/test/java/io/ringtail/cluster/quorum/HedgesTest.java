package io.ringtail.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.transport.Loop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HedgesTest {
    private static final long SLOW_MEMBER = 2;

    /** Runs nothing by itself: time passes when a test says so. */
    private static final class HandLoop implements Loop {
        private record Timer(Runnable task, long dueNanos) {}

        private final List<Timer> scheduled = new ArrayList<>();
        private long nanos;

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            scheduled.add(new Timer(task, nanos + delayMillis * 1_000_000));
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public boolean offload(Runnable blocking) {
            return false;
        }

        void pass(int millis) {
            for (int i = 0; i < millis; i++) {
                holdUp(1);
            }
        }

        /** Timers run only at the end. */
        void holdUp(long millis) {
            nanos += millis * 1_000_000;
            List<Timer> due = scheduled.stream().filter(timer -> timer.dueNanos <= nanos).toList();
            scheduled.removeAll(due);
            due.forEach(timer -> timer.task.run());
        }
    }

    private final HandLoop loop = new HandLoop();
    private final Hedges hedges = new Hedges(loop, new PeerLatency(), new Outboxes(() -> {}));
    private int hedged;

    /** A request in whose place, when it is late, another one is sent at once, as when there is much to ask for. */
    private final class LargeRequest extends Hedges.Asked {
        private final boolean isFirst;

        LargeRequest(boolean isFirst) {
            hedges.super(SLOW_MEMBER);
            this.isFirst = isFirst;
        }

        @Override
        protected void hedge() {
            hedged++;
            if (isFirst) {
                hedges.sent(new LargeRequest(false));
            }
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader body) {}

        @Override
        public void failed(long memberId, boolean timedOut) {}
    }

    @Test
    void requestsMayBeSentWhileLateOnesAreLookedFor() {
        int count = 100;
        for (int i = 0; i < count; i++) {
            hedges.sent(new LargeRequest(true));
        }
        loop.pass(15);
        assertThat(hedged).isEqualTo(count);

        loop.pass(1000);
        assertThat(hedged).isEqualTo(2 * count);
    }

    @Test
    void aLongTurnOfTheAskingLoopPostponesAHedgeOnce() {
        hedges.sent(new LargeRequest(false));

        loop.holdUp(100);
        loop.pass(100);
        assertThat(hedged).isZero();

        loop.holdUp(100);
        assertThat(hedged).isOne();
    }
}
