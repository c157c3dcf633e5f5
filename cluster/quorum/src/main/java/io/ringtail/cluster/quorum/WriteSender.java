package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.quorum.WriteOperation.Origin;
import io.ringtail.cluster.replica.ReplicaFormat;
import java.util.Locale;

/** Gathers the writes of a turn into one {@code WRITE} message for each member, and sends it. Confined to the loop. */
final class WriteSender {
    /** Until a full link is tried again. */
    private static final long FULL_LINK_MILLIS = 10;

    private final QuorumContext node;
    private final WriteAnswers answers;

    WriteSender(QuorumContext node, WriteAnswers answers) {
        this.node = node;
        this.answers = answers;
    }

    void post(WriteOperation operation, int target) {
        long standsFor = operation.tally.standsFor(target);
        Outbox outbox = node.outboxes().of(operation.tally.member(target));
        boolean goesAlone = standsFor == 0 && operation.body.chunk().isMessage;
        // A message has one epoch, and earlier writes stay ahead of a large one.
        if (goesAlone || outbox.writeEntries.epoch != operation.epoch()) {
            send(outbox);
        }
        operation.note(
                outbox.memberId,
                "send",
                standsFor == 0 || !operation.isTraced()
                        ? null
                        : String.format(Locale.ROOT, "stands in for %012x", standsFor));
        if (goesAlone) {
            sendAlone(operation, target);
            return;
        }
        MessageWriter message = outbox.addWrite(operation, target);
        if (standsFor == 0) {
            message.writeByte(operation.entryFlags());
        } else {
            message.writeByte(operation.entryFlags() | ReplicaFormat.ENTRY_STANDS_IN)
                    .writeLong(standsFor);
        }
        operation.body.writeTo(message);
        if (outbox.writesAreMany()) {
            send(outbox);
        }
    }

    /** Sends the message that a large record is encoded in. On a full link it tries again, up to the deadline. */
    private void sendAlone(WriteOperation operation, int target) {
        long memberId = operation.tally.member(target);
        Entries<WriteOperation> entry = new Entries<>(WriteOperation[]::new);
        entry.add(operation, operation.attempt(), target);
        WriteBatch batch = new WriteBatch(node, answers, entry, memberId, null);
        MessageWriter message = operation.body.messageWith(operation.entryFlags());
        Outbox.finish(message, operation.epoch(), node.clock().nowHlc(), 1);
        if (trySend(message, node.options().writeTimeoutMillis(), batch)) {
            return;
        }
        if (operation.origin() == Origin.REPAIR || !node.isReachable(memberId) || node.isOverdue(operation)) {
            node.loop().execute(batch::unanswered);
            return;
        }
        int attempt = operation.attempt();
        Runnable again = () -> {
            if (node.resumes(operation, attempt)) {
                sendAlone(operation, target);
            }
        };
        node.loop().schedule(again, FULL_LINK_MILLIS);
    }

    /** Sends the writes in an outbox: when the turn ends, or earlier when they are many. */
    void send(Outbox outbox) {
        send(outbox, node.options().writeTimeoutMillis());
    }

    void send(Outbox outbox, long timeoutMillis) {
        Entries<WriteOperation> entries = outbox.writeEntries;
        if (entries.count == 0) {
            return;
        }
        WriteBatch batch = new WriteBatch(node, answers, entries, outbox.memberId, null);
        MessageWriter message =
                Outbox.finish(outbox.writes, entries.epoch, node.clock().nowHlc(), entries.count);
        entries.clear();
        if (!trySend(message, timeoutMillis, batch)) {
            // One of the operations may be in the middle of its plan, so they are told later.
            node.loop().execute(batch::unanswered);
        }
        message.sent();
    }

    /** Returns false when the link is full, or there is no memory to queue the message. */
    boolean trySend(MessageWriter message, long timeoutMillis, WriteBatch batch) {
        try {
            return node.calls().send(batch.memberId, message, timeoutMillis, batch);
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
