package io.ringtail.server.messaging;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.server.command.Message;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one event loop for one other node. All of a turn go in one PUBLISH. Confined to the loop.
 *
 * <p>The other node answers when a client waits for that, and once in {@value #ASKED_BYTES} bytes, which tells how far
 * behind it is. Nothing is sent twice. While the link is missing, messages wait for {@value #WAIT_MILLIS} ms: a node
 * that has just joined has no links yet. No client waits for a node that cannot be reached.
 */
final class Mailbag {
    /** The flag of a PUBLISH which says that messages before it may have been lost. */
    static final int AFTER_LOSS = 1;

    /** The flag of a PUBLISH whose answer is to wait for the node's {@link ExpiryEvents}. */
    static final int AFTER_EXPIRIES = 2;

    private static final int ASKED_BYTES = 64 << 10;
    private static final int BEHIND_BYTES = 256 << 10;
    private static final int WAITING_BYTES_MAX = 8 << 20;
    private static final int WAIT_MILLIS = 5000;

    private final DataLoop links;
    private final long memberId;
    private final LongAdder dropped;
    private final ArrayDeque<Message> waiting = new ArrayDeque<>();
    private final MessageWriter out = new MessageWriter();
    private final Receipts receipts = new Receipts();
    private final long patienceNanos;

    /** How many messages have been sent or dropped. */
    private long goneCount;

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
        patienceNanos = patienceMillis(links) * 1_000_000L;
    }

    /** How long a client waits for an answer. A forwarded command must still end within its own time. */
    static int patienceMillis(DataLoop links) {
        return links.node().options().quorums().writeTimeoutMillis() / 2;
    }

    /**
     * @param number of the message at this loop: one that reaches several audiences of the node is added once
     * @param group waits until the node has the message; null if nobody does
     */
    void add(Message message, long number, @Nullable WriteGroup group) {
        if (number == lastNumber) {
            return;
        }
        lastNumber = number;
        if (waiting.isEmpty()) {
            waitsSinceNanos = links.loop().nanoTime();
        }
        waiting.add(message);
        waitingBytes += message.heapBytes();
        if (group != null) {
            receipts.add(group, goneCount + waiting.size(), waitsSinceNanos + patienceNanos);
        }
        if (waitingBytes > WAITING_BYTES_MAX) {
            sendWaiting();
        }
    }

    /** Whether publishers should wait for the node. */
    boolean isBehind() {
        return unansweredBytes > BEHIND_BYTES && links.reaches(memberId);
    }

    boolean isIdle() {
        return waiting.isEmpty() && !receipts.areAwaitedAfter(0);
    }

    void linkChanged() {
        hasLost |= unaskedBytes > 0;
    }

    void send() {
        sendWaiting();
        if (!links.reaches(memberId)) {
            receipts.endThrough(Long.MAX_VALUE);
        }
        receipts.endOverdue(links.loop().nanoTime());
    }

    private void sendWaiting() {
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
        boolean asks = bytes >= ASKED_BYTES || receipts.areAwaitedAfter(goneCount);
        boolean isSent = asks
                ? links.calls().send(memberId, out, WAIT_MILLIS, new Answer(bytes, goneCount + count))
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
        goneCount += count;
        for (int i = 0; i < count; i++) {
            waitingBytes -= waiting.remove().heapBytes();
        }
    }

    private final class Answer implements Calls.Callback {
        private final long bytes;
        private final long throughCount;

        Answer(long bytes, long throughCount) {
            this.bytes = bytes;
            this.throughCount = throughCount;
        }

        @Override
        public void replied(long member, MessageType type, MessageReader body) {
            unansweredBytes -= bytes;
            receipts.endThrough(throughCount);
        }

        @Override
        public void failed(long member, boolean timedOut) {
            unansweredBytes -= bytes;
            hasLost = true;
            receipts.endThrough(throughCount);
        }
    }
}
