package io.ringtail.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import org.junit.jupiter.api.Test;

class HedgesTest {
    private static final long SLOW_MEMBER = 2;

    private final ManualLoop loop = new ManualLoop();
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
        public void replied(long memberId, MessageType type, MessageReader body) {
            ended(true);
        }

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

        holdUp(100);
        loop.pass(100);
        assertThat(hedged).isZero();

        holdUp(100);
        assertThat(hedged).isOne();
    }

    @Test
    void punctualAnswersLetNoTimerExpire() {
        for (int i = 0; i < 1000; i++) {
            LargeRequest request = sent();
            loop.pass(1);
            answer(request);
        }

        assertThat(loop.expiredCount()).isZero();
        assertThat(loop.hasTimers()).isFalse();
    }

    @Test
    void aRequestIsHedgedThoughThoseAroundItAreAnswered() {
        LargeRequest before = sent();
        sent();
        answer(before);
        answer(sent());
        loop.pass(15);

        assertThat(hedged).isOne();
    }

    private LargeRequest sent() {
        LargeRequest request = new LargeRequest(false);
        hedges.sent(request);
        return request;
    }

    private static void answer(LargeRequest request) {
        request.replied(SLOW_MEMBER, MessageType.READ_REPLY, new MessageReader());
    }

    /** Timers run only at the end. */
    private void holdUp(long millis) {
        loop.spend(millis);
        loop.pass(0);
    }
}
