package io.ringtail.server.messaging;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.server.command.Message;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.atomic.LongAdder;

/**
 * The messages of one event loop for one other node. All of a turn go in one PUBLISH. Confined to the loop.
 *
 * <p>The other node answers only once in {@value #ASKED_BYTES} bytes, which tells how far behind it is. Nothing is sent
 * twice. While the link is missing, messages wait for {@value #WAIT_MILLIS} ms: a node that has just joined has no
 * links yet.
 */
final class Mailbag {
    /** The flag of a PUBLISH which says that messages before it may have been lost. */
    static final int AFTER_LOSS = 1;

    private static final int ASKED_BYTES = 64 << 10;
    private static final int BEHIND_BYTES = 256 << 10;
    private static final int WAITING_BYTES_MAX = 8 << 20;
    private static final int WAIT_MILLIS = 5000;

    private final DataLoop links;
    private final long memberId;
    private final LongAdder dropped;
    private final ArrayDeque<Message> waiting = new ArrayDeque<>();
    private final MessageWriter out = new MessageWriter();
    private long waitingBytes;
    private long waitsSinceNanos;
    private long unaskedBytes;
    private long unansweredBytes;
    private long lastNumber;
    private boolean hasLost;

    Mailbag(DataLoop links, long memberId, LongAdder dropped) {
        this.links = links;
        this.memberId = memberId;
        this.dropped = dropped;
    }

    /** @param number of the message at this loop: one that reaches several audiences of the node is added once */
    void add(Message message, long number) {
        if (number == lastNumber) {
            return;
        }
        lastNumber = number;
        if (waiting.isEmpty()) {
            waitsSinceNanos = links.loop().nanoTime();
        }
        waiting.add(message);
        waitingBytes += message.heapBytes();
        if (waitingBytes > WAITING_BYTES_MAX) {
            send();
        }
    }

    /** Whether publishers should wait for the node. */
    boolean isBehind() {
        return unansweredBytes > BEHIND_BYTES && links.reaches(memberId);
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    void linkChanged() {
        hasLost |= unaskedBytes > 0;
    }

    void send() {
        if (waiting.isEmpty() && !hasLost) {
            return;
        }
        int version = links.calls().version(memberId);
        if (version != 0 && version < ProtocolVersion.MESSAGES) {
            // It has no subscribers.
            remove(waiting.size());
            return;
        }
        while ((hasLost || !waiting.isEmpty()) && links.reaches(memberId) && sendSome()) {
            waitsSinceNanos = links.loop().nanoTime();
        }
        boolean isLate = links.loop().nanoTime() - waitsSinceNanos > WAIT_MILLIS * 1_000_000L;
        if (waitingBytes > WAITING_BYTES_MAX || (isLate && !waiting.isEmpty())) {
            dropped.add(waiting.size());
            remove(waiting.size());
            hasLost = true;
        }
    }

    private boolean sendSome() {
        Calls.begin(out, MessageType.PUBLISH).writeByte(hasLost ? AFTER_LOSS : 0);
        int count = 0;
        for (Iterator<Message> rest = waiting.iterator(); rest.hasNext() && out.size() < ASKED_BYTES; count++) {
            Message message = rest.next();
            Audiences.writeTopic(message.topic(), out).writeBytes(message.body(), 0, message.body().length);
        }
        long bytes = unaskedBytes + out.size();
        boolean asks = bytes >= ASKED_BYTES;
        boolean isSent = asks
                ? links.calls().send(memberId, out, WAIT_MILLIS, new Receipt(bytes))
                : links.calls().tell(memberId, out);
        out.sent();
        if (isSent) {
            unansweredBytes += asks ? bytes : 0;
            unaskedBytes = asks ? 0 : bytes;
            hasLost = false;
            remove(count);
        }
        return isSent;
    }

    private void remove(int count) {
        for (int i = 0; i < count; i++) {
            waitingBytes -= waiting.remove().heapBytes();
        }
    }

    private final class Receipt implements Calls.Callback {
        private final long bytes;

        Receipt(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public void replied(long member, MessageType type, MessageReader body) {
            unansweredBytes -= bytes;
        }

        @Override
        public void failed(long member, boolean timedOut) {
            unansweredBytes -= bytes;
            hasLost = true;
        }
    }
}
