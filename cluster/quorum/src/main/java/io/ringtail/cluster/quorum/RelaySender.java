package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a record to another data center once. One replica there, the relay, passes it on to the others. Each replica
 * answers for itself, and is sent the record directly if the relay fails. Confined to the loop; any thread may read the
 * counts.
 */
final class RelaySender {
    private final QuorumContext node;
    private final WriteAnswers answers;
    private final WriteSender sender;
    private final RelayChoice choice;
    private long relayed;
    private long failed;

    RelaySender(QuorumContext node, WriteAnswers answers, WriteSender sender) {
        this.node = node;
        this.answers = answers;
        this.sender = sender;
        this.choice = new RelayChoice(node.selfId(), node.calls());
    }

    long relayed() {
        return relayed;
    }

    long failed() {
        return failed;
    }

    void endTurn() {
        choice.endTurn();
    }

    /** Keeps a target for {@link #postDeferred}. Returns false if its member is in this node's data center. */
    boolean defer(Ring ring, int member, int target) {
        boolean isFar = choice.isFar(ring, member);
        if (isFar) {
            choice.add(target, ring.datacenters().of(member));
        }
        return isFar;
    }

    void postDeferred(WriteOperation operation) {
        while (choice.next(operation.tally)) {
            if (choice.relay() >= 0) {
                post(operation, choice.relay());
                continue;
            }
            for (int i = 0; i < choice.count(); i++) {
                sender.post(operation, choice.target(i));
            }
        }
    }

    private void post(WriteOperation operation, int relay) {
        RelayOutbox outbox = node.outboxes().ofRelay(operation.tally.member(relay));
        if (outbox.own.epoch != operation.epoch()) {
            send(outbox);
        }
        operation.body.writeTo(outbox.add(operation, relay).writeByte(operation.entryFlags()));
        operation.note(outbox.relayId, "send", null);
        String way = operation.isTraced() ? String.format(Locale.ROOT, "by way of %012x", outbox.relayId) : null;
        for (int i = 0; i < choice.count(); i++) {
            int target = choice.target(i);
            if (target != relay) {
                outbox.passOn(operation, target);
                operation.note(operation.tally.member(target), "send", way);
            }
        }
        if (outbox.isFull()) {
            send(outbox);
        }
    }

    /** Sends a relay's outbox: when the turn ends, or earlier when it is full. */
    void send(RelayOutbox outbox) {
        if (outbox.isEmpty()) {
            return;
        }
        int count = outbox.own.count;
        List<RelayOutbox.Other> others = outbox.others();
        @Nullable WriteBatch[] batches = new WriteBatch[others.size()];
        long[] answerIds = new long[batches.length];
        WriteBatch own = new WriteBatch(node, answers, outbox.own, outbox.relayId, null);
        int timeoutMillis = node.options().writeTimeoutMillis();
        boolean areExpected = true;
        for (int i = 0; i < batches.length; i++) {
            RelayOutbox.Other other = others.get(i);
            if (other.entries.count > 0) {
                WriteBatch batch = new WriteBatch(node, answers, other.entries, other.memberId, this::sendDirectly);
                batches[i] = batch;
                // Half of the time is left for the replicas themselves, should the relay fail.
                answerIds[i] = node.calls().expect(outbox.relayId, Math.max(1, timeoutMillis / 2), batch);
                areExpected &= answerIds[i] != 0;
            }
        }
        MessageWriter message = outbox.finish(node.clock().nowHlc(), answerIds);
        outbox.clear();
        boolean isSent = areExpected && sender.trySend(message, timeoutMillis, own);
        message.sent();
        if (isSent) {
            relayed += count;
            return;
        }
        Arrays.stream(answerIds).forEach(node.calls()::cancel);
        node.loop().execute(() -> {
            own.unanswered();
            Arrays.stream(batches).filter(Objects::nonNull).forEach(WriteBatch::unanswered);
        });
    }

    /** Sends the writes past a relay that has failed, within the time that they would have had without it. */
    private void sendDirectly(WriteBatch batch) {
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(node.loop().nanoTime() - batch.sentNanos);
        long leftMillis = node.options().writeTimeoutMillis() - passedMillis;
        if (leftMillis <= 0 || !node.isReachable(batch.memberId)) {
            batch.fail(null);
            return;
        }
        Outbox direct = new Outbox(batch.memberId);
        batch.forEachAwaiting((operation, target) -> {
            operation.body.writeTo(direct.addWrite(operation, target).writeByte(operation.entryFlags()));
            operation.note(batch.memberId, "send", "the relay has not passed it on");
        });
        failed += direct.writeEntries.count > 0 ? 1 : 0;
        sender.send(direct, leftMillis);
    }
}
