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
        private final List<Runnable> scheduled = new ArrayList<>();
        private long nanos;

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            scheduled.add(task);
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public boolean offload(Runnable blocking) {
            return false;
        }

        void passSecond() {
            nanos += 1_000_000_000;
            List<Runnable> due = List.copyOf(scheduled);
            scheduled.clear();
            due.forEach(Runnable::run);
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
        loop.passSecond();
        assertThat(hedged).isEqualTo(count);
        loop.passSecond();
        assertThat(hedged).isEqualTo(2 * count);
    }
}
