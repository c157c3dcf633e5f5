package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.replica.ReplicaFormat.Hider;
import io.ringtail.cluster.transport.Calls;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one {@code WRITE} message, which wait for one member's answer. Decodes the answer and hands each entry
 * to {@link WriteAnswers}. Confined to the loop.
 */
final class WriteBatch implements Calls.Callback {

    final long memberId;
    final long sentNanos;
    private final QuorumContext node;
    private final WriteAnswers answers;
    private final @Nullable Consumer<WriteBatch> bypass;
    private final WriteOperation[] operations;
    private final byte[] targets;
    private final int[] attempts;
    /** Entries that the answer has dealt with already, should the rest of it fail. */
    private int handled;

    /** @param bypass takes over if a relay does not pass the message on; null for a message without a relay */
    WriteBatch(
            QuorumContext node,
            WriteAnswers answers,
            Entries<WriteOperation> entries,
            long memberId,
            @Nullable Consumer<WriteBatch> bypass) {
        this.node = node;
        this.answers = answers;
        this.memberId = memberId;
        this.bypass = bypass;
        sentNanos = node.loop().nanoTime();
        operations = Arrays.copyOf(entries.operations, entries.count);
        targets = Arrays.copyOf(entries.targets, entries.count);
        attempts = Arrays.copyOf(entries.attempts, entries.count);
    }

    /** Visits each write that still waits for this answer, with its target. */
    void forEachAwaiting(ObjIntConsumer<WriteOperation> visitor) {
        for (int i = handled; i < operations.length; i++) {
            if (operations[i].attempt() == attempts[i]) {
                visitor.accept(operations[i], targets[i]);
            }
        }
    }

    @Override
    public void replied(long from, MessageType type, MessageReader body) {
        node.outboxes().beginTurn();
        if (from == memberId) {
            node.writeLatency().note(memberId, node.loop().nanoTime() - sentNanos);
        }
        Refusal refusal = Refusal.read(memberId, body, node.ringView());
        if (refusal != null) {
            refused(refusal);
            return;
        }
        Hider[] hiders = ReplicaFormat.readHiders(body, operations.length);
        for (int i = 0; i < operations.length; i++) {
            handled = i + 1;
            if (operations[i].attempt() == attempts[i]) {
                Hider hider = hiders == null ? null : hiders[i];
                answers.replied(
                        operations[i], targets[i], hider == null ? 0 : hider.hlc(), hider == null ? 0 : hider.actor());
            }
        }
    }

    /** The member has refused the message as a whole. */
    private void refused(Refusal refusal) {
        if (refusal.isOfTopology()) {
            forEachAwaiting(answers::metOtherEpoch);
        } else if (bypass != null && refusal.status() == ReplyStatus.UNREACHED) {
            bypass.accept(this);
        } else {
            fail(refusal.status() == ReplyStatus.CLOCK ? WriteAnswers.CLOCK_AHEAD : refusal.why());
        }
    }

    @Override
    public void failed(long from, boolean timedOut) {
        unanswered();
    }

    /** The message was not sent, or no answer has come. */
    void unanswered() {
        node.outboxes().beginTurn();
        if (bypass == null) {
            fail(null);
        } else {
            bypass.accept(this);
        }
    }

    void fail(@Nullable String why) {
        forEachAwaiting((operation, target) -> answers.failed(operation, target, why));
    }
}
