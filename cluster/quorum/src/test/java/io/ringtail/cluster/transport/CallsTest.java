package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallsTest implements Transport, Calls.Callback {
    private final ManualLoop loop = new ManualLoop();
    private final Calls calls = new Calls(this, loop);
    private int replies;
    private int timeouts;
    private long lastSentId;
    private boolean exhaustsHeap;

    @Test
    void requestsThatOutlastManyOthersEndOnce() {
        long answered = calls.expect(1, 1000, this);
        long late = calls.expect(1, 1000, this);
        for (int i = 0; i < 1000; i++) {
            answer(calls.expect(1, 1000, this));
        }
        answer(answered);
        answer(answered);
        loop.pass(2000);
        answer(late);
        assertThat(List.of(replies, timeouts, calls.pendingCount())).containsExactly(1001, 1, 0);
    }

    @Test
    void theAnswerToARequestThatHasLeftBeforeTheHeapRanOutGoesToNoOther() {
        MessageWriter request = Calls.begin(new MessageWriter(), MessageType.FORWARD);
        exhaustsHeap = true;
        assertThatThrownBy(() -> calls.send(1, request, 1000, this)).isInstanceOf(OutOfMemoryError.class);
        long firstId = lastSentId;
        exhaustsHeap = false;
        assertThat(calls.send(1, request, 1000, this)).isTrue();

        answer(firstId);
        assertThat(replies).isZero();

        answer(lastSentId);
        assertThat(replies).isOne();
    }

    @Test
    void eachRequestEndsAtItsOwnTimeWhateverWasAskedBefore() {
        for (int millis : new int[] {5000, 100, 1000}) {
            calls.expect(1, millis, this);
        }
        List<Integer> ended = new ArrayList<>();
        for (int millis : new int[] {99, 2, 898, 2, 3998, 2}) {
            loop.pass(millis);
            ended.add(timeouts);
        }

        assertThat(ended).containsExactly(0, 1, 1, 2, 2, 3);
        assertThat(loop.hasTimers()).isFalse();
    }

    @Test
    void punctualAnswersWakeTheLoopOnceInATimeout() {
        for (int i = 0; i < 10_000; i++) {
            long id = calls.expect(1, 1000, this);
            loop.pass(1);
            answer(id);
        }

        assertThat(timeouts).isZero();
        assertThat(loop.expiredCount()).isLessThanOrEqualTo(10);
    }

    private void answer(long id) {
        MessageWriter answer = Calls.beginReply(new MessageWriter(), MessageType.FORWARD_REPLY, id);
        calls.reply(1, answer.bytes(), 0, answer.size());
    }

    @Override
    public void replied(long memberId, MessageType type, MessageReader body) {
        replies++;
    }

    @Override
    public void failed(long memberId, boolean timedOut) {
        timeouts++;
    }

    @Override
    public boolean send(long memberId, byte[] message, int offset, int size) {
        lastSentId = ByteBuffer.wrap(message).getLong(offset + 1);
        if (exhaustsHeap) {
            throw new OutOfMemoryError("a test");
        }
        return true;
    }

    @Override
    public boolean isResponsive(long memberId) {
        return true;
    }
}
