package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.engine.record.Record;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the reads of a turn into one {@code READ} for each member, sends it, and decodes the reply. Confined to the
 * loop.
 */
final class ReadSender {
    private final QuorumContext node;
    private final WriteSender writeSender;
    private final Hedges hedges;
    private final ReadAnswers answers;
    private final Reads reads;
    private final Digest digest = new Digest();
    private long hedged;

    ReadSender(QuorumContext node, WriteSender writeSender, Hedges hedges, ReadAnswers answers, Reads reads) {
        this.node = node;
        this.writeSender = writeSender;
        this.hedges = hedges;
        this.answers = answers;
        this.reads = reads;
    }

    void countHedge() {
        hedged++;
    }

    /** Any thread may ask. */
    long hedged() {
        return hedged;
    }

    /** Asks another member for its record, or for its versions only. */
    void post(ReadOperation operation, int candidate, boolean digestOnly) {
        post(operation, candidate, digestOnly, false);
    }

    /** @param asksSince only within the call that begins the read, so that the member's tick is older than the read */
    void post(ReadOperation operation, int candidate, boolean digestOnly, boolean asksSince) {
        operation.note(operation.candidates[candidate], digestOnly ? "ask version" : "ask record", null);
        operation.asked(candidate, digestOnly);
        Outbox outbox = node.outboxes().of(operation.candidates[candidate]);
        if (outbox.readEntries.epoch != operation.epoch) {
            sendAfterWrites(outbox);
            outbox.readEntries.epoch = operation.epoch;
        }
        int since = asksSince && node.calls().version(outbox.memberId) >= ProtocolVersion.READ_TICKS
                ? ReplicaFormat.ENTRY_SINCE
                : 0;
        add(outbox, operation, candidate, wantedFlags(operation, candidate) | strictFlag(operation) | since);
    }

    /** Asks for the record of a member that has answered with versions. */
    void fetch(ReadOperation operation, int candidate) {
        long memberId = operation.candidates[candidate];
        operation.note(memberId, "ask record", "its version differs");
        if (memberId == node.selfId()) {
            throw new IllegalStateException("this node answered itself with versions only");
        }
        operation.fetches(candidate);
        add(node.outboxes().of(memberId), operation, candidate, wantedFlags(operation, candidate));
    }

    private void add(Outbox outbox, ReadOperation operation, int candidate, int flags) {
        MessageWriter entry = outbox.addRead(operation, candidate).writeByte(flags);
        if ((flags & ReplicaFormat.ENTRY_SINCE) != 0) {
            entry.writeLong(outbox.tick);
        }
        entry.writeKey(operation.key);
        if (outbox.readsAreMany()) {
            sendAfterWrites(outbox);
        }
    }

    /** On an ordered link a read finds what was written before it. */
    private void sendAfterWrites(Outbox outbox) {
        writeSender.send(outbox);
        send(outbox);
    }

    private static int wantedFlags(ReadOperation operation, int candidate) {
        if (operation.tellsVersions[candidate]) {
            return ReplicaFormat.ENTRY_DIGEST;
        }
        return operation.leavesValue ? ReplicaFormat.ENTRY_LEAVES_VALUE : 0;
    }

    private static int strictFlag(ReadOperation operation) {
        return operation.isStrict ? ReplicaFormat.ENTRY_STRICT : 0;
    }

    /** A read of one key that may wait for the replica's disk, in a message of its own: others do not wait with it. */
    private void postWaiting(ReadOperation operation, int candidate, long memberId) {
        operation.note(memberId, "wait for disk", null);
        Outbox alone = new Outbox(memberId);
        alone.readEntries.epoch = operation.epoch;
        alone.addRead(operation, candidate)
                .writeByte(ReplicaFormat.ENTRY_MAY_BLOCK | wantedFlags(operation, candidate) | strictFlag(operation))
                .writeKey(operation.key);
        send(alone);
    }

    void send(Outbox outbox) {
        Entries<ReadOperation> entries = outbox.readEntries;
        if (entries.count == 0) {
            return;
        }
        Batch batch = new Batch(outbox.memberId, entries);
        MessageWriter message =
                Outbox.finish(outbox.reads, entries.epoch, node.clock().nowHlc(), entries.count);
        entries.clear();
        batch.send(node, message);
        message.sent();
    }

    /** Who waits for the answer to one {@code READ}. */
    private final class Batch extends Hedges.Asked {
        private final ReadOperation[] operations;
        private final byte[] candidates;
        private final int[] attempts;
        /** How many the answer has dealt with already, should it turn out to make no sense. */
        private int handled;

        Batch(long memberId, Entries<ReadOperation> entries) {
            hedges.super(memberId);
            operations = Arrays.copyOf(entries.operations, entries.count);
            candidates = Arrays.copyOf(entries.targets, entries.count);
            attempts = Arrays.copyOf(entries.attempts, entries.count);
        }

        private boolean isAwaited(int index) {
            return operations[index].attempt == attempts[index];
        }

        @Override
        protected void hedge() {
            for (int i = 0; i < operations.length; i++) {
                ReadOperation operation = operations[i];
                if (isAwaited(i) && !operation.repairing && !operation.isAnswered()) {
                    operation.note(memberId, "hedge", "slower than usual: somebody else is asked too");
                    if (reads.askInPlaceOf(operation, candidates[i])) {
                        countHedge();
                    }
                    if (isAwaited(i)) {
                        reads.evaluate(operation);
                    }
                }
            }
        }

        @Override
        public void replied(long member, MessageType type, MessageReader body) {
            node.outboxes().beginTurn();
            ended(true);
            Refusal refusal = Refusal.read(memberId, body, node.ringView());
            if (refusal != null) {
                refusedAsAWhole(refusal);
                return;
            }
            int count = body.readInt();
            if (count != operations.length) {
                throw new MalformedMessageException(count + " answers to " + operations.length + " keys");
            }
            for (int i = 0; i < count; i++) {
                handled = i;
                int answer = body.readByte();
                ReadOperation operation = operations[i];
                int candidate = candidates[i];
                boolean awaited = isAwaited(i);
                if (answer == ReplicaFormat.ANSWER_AMNESIA) {
                    answer = body.readByte();
                    if (awaited) {
                        operation.distrust(candidate);
                    }
                }
                if (answer == ReplicaFormat.ANSWER_UNCHANGED) {
                    answer = body.readByte();
                    operation.unchanged += awaited ? 1 : 0;
                }
                switch (answer) {
                    case ReplicaFormat.ANSWER_DIGEST -> {
                        digest.read(body);
                        handled = i + 1;
                        if (awaited) {
                            answers.answered(operation, candidate, digest);
                        }
                    }
                    case ReplicaFormat.ANSWER_RECORD, ReplicaFormat.ANSWER_HEADER -> {
                        Record record = answers.scratch();
                        if (answer == ReplicaFormat.ANSWER_RECORD) {
                            body.readRecord(record);
                        } else {
                            body.readHeader(record);
                        }
                        handled = i + 1;
                        if (awaited) {
                            answers.answered(operation, candidate, record);
                        }
                        answers.letGo();
                    }
                    case ReplicaFormat.ANSWER_COLD -> {
                        handled = i + 1;
                        if (awaited) {
                            postWaiting(operation, candidate, memberId);
                        }
                        continue;
                    }
                    case ReplicaFormat.ANSWER_UNREADABLE -> {
                        handled = i + 1;
                        if (awaited) {
                            reads.fail(operation, candidate, "a replica cannot read its data", false);
                        }
                        continue;
                    }
                    default -> throw new MalformedMessageException("answer of kind " + answer);
                }
                if (awaited && isAwaited(i)) {
                    reads.evaluate(operation);
                }
            }
            if (body.remaining() == Long.BYTES) {
                node.outboxes().unlisted(memberId).tick = body.readLong();
            }
            body.finish();
        }

        private void refusedAsAWhole(Refusal refusal) {
            if (!refusal.isOfTopology()) {
                failAll(refusal.why(), false);
                return;
            }
            for (int i = 0; i < operations.length; i++) {
                if (isAwaited(i)) {
                    reads.replan(operations[i], candidates[i]);
                }
            }
        }

        @Override
        public void failed(long member, boolean timedOut) {
            node.outboxes().beginTurn();
            ended(timedOut);
            failAll(null, timedOut);
        }

        private void failAll(@Nullable String why, boolean timedOut) {
            for (int i = handled; i < operations.length; i++) {
                if (isAwaited(i)) {
                    reads.fail(operations[i], candidates[i], why, timedOut);
                }
            }
        }
    }
}
