package io.ringtail.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallsTest implements Transport, Calls.Callback {
    private final ManualLoop loop = new ManualLoop();
    private final Calls calls = new Calls(this, loop);
    private int replies;
    private int timeouts;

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
        return true;
    }

    @Override
    public boolean isResponsive(long memberId) {
        return true;
    }
}
