package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.replica.Replica;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.TransportListener;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One loop's reads: the record from the nearest replica, versions from as many others as the level asks for, and one
 * merge.
 *
 * <p>When the versions differ, the records that the merge does not cover are fetched too, and whoever is behind is
 * written to. Where reads ask a majority, the answer waits until so many replicas hold what it says that every later
 * read meets one of them: so what one reader has seen no later one misses.
 *
 * <p>A replica that does not answer within its usual time is not waited for alone: the next one is asked as well.
 * Confined to the loop.
 *
 * <p>Long because a read is one state machine, from the choice of whom to ask to the last repair, whose transitions are
 * easier to check side by side.
 */
final class Reads {
    private static final long REPLAN_MILLIS = 10;
    private static final int MAX_POOLED = 4096;
    /**
     * Reads under way at one time. What a command asks for beyond that is begun as others end: the state of a read is
     * many times as large as its key.
     */
    static final int MAX_BEGUN = 8192;

    private static final int KEPT_RECORD_BYTES = TransportListener.BORROWED_BYTES;

    /** A read that is not begun yet. */
    private static final class Waiting {
        final byte[] key;
        final @Nullable ConsistencyLevel level;
        final boolean leavesValue;
        final ReadListener listener;

        Waiting(Key key, @Nullable ConsistencyLevel level, boolean leavesValue, ReadListener listener) {
            this.key = Arrays.copyOf(key.bytes(), key.size());
            this.level = level;
            this.leavesValue = leavesValue;
            this.listener = listener;
        }
    }

    private final QuorumContext node;
    private final Writes writes;
    private final Nearness nearness;
    private final Hedges hedges;
    private final ArrayDeque<ReadOperation> pool = new ArrayDeque<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Key waitingKey = new Key();
    private boolean beginsWaiting;
    private Record record = new Record();
    private final Digest digest = new Digest();
    private long pendingCount;

    /** Counts for INFO. Written by the loop, read by anyone as of about now. */
    long repaired;

    long hedged;
    long mismatched;

    Reads(QuorumContext node, Writes writes, Nearness nearness, Hedges hedges) {
        this.node = node;
        this.writes = writes;
        this.nearness = nearness;
        this.hedges = hedges;
    }

    long pendingCount() {
        return pendingCount + waiting.size();
    }

    /**
     * Begins a read, or has it wait until others have ended.
     *
     * @param leavesValue whether the listener can do without a large value
     * @throws QuorumException when too few replicas can be reached
     */
    void read(Key key, @Nullable ConsistencyLevel level, boolean leavesValue, long nowNanos, ReadListener listener) {
        if (pendingCount >= MAX_BEGUN || !waiting.isEmpty()) {
            waiting.add(new Waiting(key, level, leavesValue, listener));
        } else {
            begin(key, level, leavesValue, nowNanos, listener);
        }
    }

    /** Begins what waits, as far as there is room. One that ends at once does not come back here. */
    private void beginWaiting() {
        if (beginsWaiting || waiting.isEmpty()) {
            return;
        }
        beginsWaiting = true;
        try {
            long nowNanos = node.loop().nanoTime();
            Waiting next;
            while (pendingCount < MAX_BEGUN && (next = waiting.poll()) != null) {
                try {
                    begin(waitingKey.setEncoded(next.key, 0, next.key.length), next.level, next.leavesValue, nowNanos, next.listener);
                } catch (QuorumException e) {
                    next.listener.read(record.clear(), e.getMessage());
                }
            }
        } finally {
            beginsWaiting = false;
        }
    }

    private void begin(Key key, @Nullable ConsistencyLevel level, boolean leavesValue, long nowNanos, ReadListener listener) {
        ReadOperation operation = pool.poll();
        if (operation == null) {
            operation = new ReadOperation(this::repaired);
        }
        operation.key.setEncoded(key.bytes(), 0, key.size());
        operation.level = level;
        operation.leavesValue = leavesValue;
        operation.listener = listener;
        operation.trace = listener.trace();
        operation.deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(node.options().readTimeoutMillis());
        pendingCount++;
        if (node.ringView().isFrozen()) {
            planLater(operation);
            return;
        }
        try {
            plan(operation);
        } catch (QuorumException e) {
            operation.ended = true;
            finish(operation);
            throw e;
        }
        ask(operation);
    }

    /**
     * Ends a read whose next step has found no memory, unless it has ended since it was in use for the {@code use}-th
     * time: nobody else would end it, and its client waits.
     */
    private void giveUp(ReadOperation operation, int use) {
        if (operation.uses == use) {
            end(operation, "OOM there is no memory for this value now");
        }
    }

    long nanoTime() {
        return node.loop().nanoTime();
    }

    /** Chooses whom to ask on the ring as it is now. */
    private void plan(ReadOperation operation) {
        Ring ring = node.ringView().ring();
        Key key = operation.key;
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicaSet = ring.replicas(keyspace, key.token());
        int[] preference = replicaSet.preference();
        ConsistencyLevel level = operation.level == null ? keyspace.readLevel() : operation.level;
        Requirement requirement = Quota.of(ring, replicaSet, level, node.selfId());
        operation.isStrict = !keyspace.sloppy() && replicaSet.isMajority(level)
                && !(operation.listener != null && operation.listener.passesEntries());
        if (replicaSet.isJoint() && !keyspace.sloppy()) {
            operation.sides = new BothSides(ring, replicaSet, requirement, level);
        }
        if (!requirement.isAnywhere()) {
            planParts(operation, ring, keyspace, replicaSet, requirement);
            return;
        }
        int replicas = replicaSet.count();
        int needed = requirement.needed();
        int listed = keyspace.sloppy() ? preference.length : replicas;
        for (int i = 0; i < listed && operation.candidateCount < replicas; i++) {
            long memberId = Quota.memberAt(ring, preference, i);
            if (node.isReachable(memberId)) {
                operation.addCandidate(memberId);
            }
        }
        int reachable = operation.candidateCount;
        if (keyspace.sloppy()) {
            needed = Math.min(needed, reachable);
        }
        if (reachable < needed || reachable == 0) {
            throw QuorumException.noReplicas("read", needed, replicas, reachable);
        }
        operation.epoch = ring.epoch();
        operation.replicas = replicas;
        operation.needed = needed;
        sortByNearness(operation, ring);
    }

    /** Chooses whom to ask where replicas count by data center: none of those in others. */
    private void planParts(
            ReadOperation operation, Ring ring, Keyspace keyspace, ReplicaSet replicaSet, Requirement requirement) {
        int[] preference = replicaSet.preference();
        int[] reachable = new int[requirement.parts()];
        int listed = keyspace.sloppy() ? preference.length : replicaSet.count();
        for (int i = 0; i < listed; i++) {
            int part = Quota.partOf(requirement, ring, preference[i]);
            long memberId = Quota.memberAt(ring, preference, i);
            if (part >= 0 && reachable[part] < requirement.replicas(part) && node.isReachable(memberId)) {
                operation.addCandidate(memberId);
                reachable[part]++;
            }
        }
        if (keyspace.sloppy() && operation.candidateCount > 0) {
            Quota.checkHasReplicas("read", ring, requirement);
        } else {
            Quota.checkReachable("read", ring, requirement, reachable);
        }
        operation.epoch = ring.epoch();
        operation.replicas = requirement.replicas();
        operation.asked = requirement;
        operation.datacenters = ring.datacenters();
        sortByNearness(operation, ring);
        if (requirement.parts() == 1) {
            // All candidates are of it: it counts as if there were no other replicas.
            operation.needed = Math.min(requirement.needed(), operation.candidateCount);
            return;
        }
        operation.require(requirement);
        for (int i = 0; i < operation.candidateCount; i++) {
            operation.partOf[i] = (byte) requirement.partOf(ring.datacenterOf(operation.candidates[i]));
        }
        for (int part = 0; part < requirement.parts(); part++) {
            operation.neededOf[part] = Math.min(operation.neededOf[part], reachable[part]);
            operation.needed += operation.neededOf[part];
        }
    }

    private void sortByNearness(ReadOperation operation, Ring ring) {
        long[] candidates = operation.candidates;
        for (int i = 1; i < operation.candidateCount; i++) {
            long moved = candidates[i];
            double cost = nearness.cost(ring, moved);
            int at = i;
            while (at > 0 && nearness.cost(ring, candidates[at - 1]) > cost) {
                candidates[at] = candidates[at - 1];
                at--;
            }
            candidates[at] = moved;
        }
    }

    /** Asks the first ones of each part, this node itself last. */
    private void askParts(ReadOperation operation, Requirement parts) {
        int attempt = operation.attempt;
        int nearest = operation.candidateCount == 0 ? -1 : 0;
        boolean here = false;
        for (int part = 0; part < parts.parts(); part++) {
            int left = operation.neededOf[part];
            for (int i = 0; i < operation.candidateCount && left > 0; i++) {
                if (operation.partOf[i] == part) {
                    left--;
                    if (operation.candidates[i] == node.selfId()) {
                        here = true;
                    } else {
                        post(operation, i, i != nearest);
                    }
                }
            }
        }
        if (here) {
            readHere(operation, operation.indexOf(node.selfId()));
        }
        if (operation.attempt == attempt) {
            evaluate(operation);
        }
    }

    /** Asks as many more of each part as may still be needed; false when there are not so many. */
    private boolean askMissing(ReadOperation operation, Requirement parts) {
        int attempt = operation.attempt;
        for (int part = 0; part < parts.parts(); part++) {
            int missing = operation.neededOf[part]
                    - operation.countOf(part, ReadOperation.ANSWERED)
                    - operation.countOf(part, ReadOperation.ASKED);
            for (; missing > 0; missing--) {
                int candidate = operation.notAsked(part);
                if (candidate < 0) {
                    return false;
                }
                askOne(operation, candidate, operation.hasOrAwaitsRecord());
                if (operation.attempt != attempt || operation.ended) {
                    return true;
                }
            }
        }
        return true;
    }

    /** Asks the first ones: the nearest for the record, the others for versions. */
    private void ask(ReadOperation operation) {
        int use = operation.uses;
        try {
            askFirst(operation);
        } catch (OutOfMemoryError e) {
            giveUp(operation, use);
        }
    }

    private void askFirst(ReadOperation operation) {
        Requirement parts = operation.parts;
        if (parts != null) {
            askParts(operation, parts);
            return;
        }
        int attempt = operation.attempt;
        int needed = operation.needed;
        // Others first, so that their answers are under way when this node's own is looked at.
        int first = operation.candidates[0] == node.selfId() ? 1 : 0;
        operation.nextCandidate = needed;
        for (int i = first; i < needed; i++) {
            post(operation, i, i != 0);
        }
        if (first == 1) {
            readHere(operation, 0);
        }
        if (operation.attempt == attempt) {
            evaluate(operation);
        }
    }

    private void readHere(ReadOperation operation, int candidate) {
        if (operation.trace != null) {
            operation.trace.note(node.selfId(), "read here", null);
        }
        operation.states[candidate] = ReadOperation.ASKED;
        operation.outstanding++;
        if (!operation.isStrict || !node.data().unapplied().mayHave(operation.key.token())) {
            readStore(operation, candidate);
            return;
        }
        if (operation.trace != null) {
            operation.trace.note(node.selfId(), "wait for entry", "a change of the key is under way");
        }
        int attempt = operation.attempt;
        node.data().unapplied().await(operation.key.token(), node.loop(), isSettled -> {
            node.outboxes().beginTurn();
            if (operation.attempt == attempt && !isSettled) {
                fail(operation, candidate, UnappliedKeys.UNSETTLED, true);
            } else if (operation.attempt == attempt) {
                readSettled(operation, candidate);
            }
        });
    }

    private void readSettled(ReadOperation operation, int candidate) {
        int attempt = operation.attempt;
        try {
            readStore(operation, candidate);
        } catch (UncheckedIOException | OutOfMemoryError e) {
            fail(operation, candidate, "this node cannot read its data", false);
        }
        if (operation.attempt == attempt) {
            evaluate(operation);
        }
    }

    private static int strictFlag(ReadOperation operation) {
        return operation.isStrict ? Replica.ENTRY_STRICT : 0;
    }

    private void readStore(ReadOperation operation, int candidate) {
        ValuePart part = operation.leavesValue ? ValuePart.NONE : ValuePart.ALL;
        if (node.data().read(operation.key, record, part)) {
            answeredHere(operation, candidate, record);
            return;
        }
        Key copied = new Key().setEncoded(operation.key.bytes(), 0, operation.key.size());
        int attempt = operation.attempt;
        boolean taken = node.loop().offload(() -> {
            Record found = new Record();
            boolean failed;
            try {
                node.data().readWaiting(copied, found, part);
                failed = false;
            } catch (IOException | OutOfMemoryError e) {
                failed = true;
            }
            boolean unreadable = failed;
            node.loop().execute(() -> {
                if (operation.attempt != attempt) {
                    return;
                }
                node.outboxes().beginTurn();
                if (unreadable) {
                    fail(operation, candidate, "this node cannot read its data", false);
                } else {
                    answeredHere(operation, candidate, found);
                    if (operation.attempt == attempt) {
                        evaluate(operation);
                    }
                }
            });
        });
        if (!taken) {
            fail(operation, candidate, "too many requests wait for the disk", false);
        }
    }

    /** @param held in an array of its own */
    private void answeredHere(ReadOperation operation, int candidate, Record held) {
        answered(operation, candidate, held);
        letGo();
    }

    /**
     * The record has been merged: what it held is not kept when it is large, be it its own array or that of a message.
     */
    private void letGo() {
        if (record.size() > KEPT_RECORD_BYTES) {
            record = new Record();
        }
    }

    private void post(ReadOperation operation, int candidate, boolean digestOnly) {
        post(operation, candidate, digestOnly ? Replica.ENTRY_DIGEST : recordFlags(operation));
    }

    private static int recordFlags(ReadOperation operation) {
        return operation.leavesValue ? Replica.ENTRY_LEAVES_VALUE : 0;
    }

    private void post(ReadOperation operation, int candidate, int flags) {
        if (operation.trace != null) {
            operation.trace.note(operation.candidates[candidate], (flags & Replica.ENTRY_DIGEST) == 0 ? "ask record" : "ask version", null);
        }
        operation.states[candidate] = ReadOperation.ASKED;
        operation.tellsVersions[candidate] = (flags & Replica.ENTRY_DIGEST) != 0;
        operation.outstanding++;
        Outbox outbox = node.outboxes().of(operation.candidates[candidate]);
        if (outbox.readsEpoch != operation.epoch) {
            writes.sender.send(outbox);
            send(outbox);
            outbox.readsEpoch = operation.epoch;
        }
        MessageWriter message = outbox.addRead(operation, candidate);
        message.writeByte(flags | strictFlag(operation)).writeKey(operation.key);
        if (outbox.readsAreMany()) {
            // On an ordered link a read finds what was written before it.
            writes.sender.send(outbox);
            send(outbox);
        }
    }

    /** A read of one key that may wait for the replica's disk, in a message of its own: others do not wait with it. */
    private void postWaiting(ReadOperation operation, int candidate, long memberId) {
        if (operation.trace != null) {
            operation.trace.note(memberId, "wait for disk", null);
        }
        Outbox alone = new Outbox(memberId);
        alone.readsEpoch = operation.epoch;
        int wanted = operation.tellsVersions[candidate] ? Replica.ENTRY_DIGEST : recordFlags(operation);
        alone.addRead(operation, candidate)
                .writeByte(Replica.ENTRY_MAY_BLOCK | wanted | strictFlag(operation))
                .writeKey(operation.key);
        send(alone);
    }

    void send(Outbox outbox) {
        if (outbox.readCount == 0) {
            return;
        }
        Batch batch = new Batch(outbox);
        MessageWriter message = outbox.finishReads(outbox.readsEpoch, node.clock().nowHlc());
        outbox.readCount = 0;
        if (node.calls().send(outbox.memberId, message, node.options().readTimeoutMillis(), batch)) {
            hedges.sent(batch);
        } else {
            node.loop().execute(() -> batch.failed(outbox.memberId, false));
        }
        message.sent();
    }

    private boolean askNext(ReadOperation operation, boolean digestOnly) {
        if (operation.nextCandidate >= operation.candidateCount) {
            return false;
        }
        askOne(operation, operation.nextCandidate++, digestOnly);
        return true;
    }

    private void askOne(ReadOperation operation, int candidate, boolean digestOnly) {
        if (operation.candidates[candidate] == node.selfId()) {
            readHere(operation, candidate);
        } else {
            post(operation, candidate, digestOnly);
        }
    }

    /** Asks somebody in place of one that is slow; false when there is nobody. */
    private boolean askInPlaceOf(ReadOperation operation, int slow) {
        boolean versionsOnly = operation.hasRecord || operation.tellsVersions[slow];
        if (operation.parts == null) {
            return askNext(operation, versionsOnly);
        }
        int candidate = operation.notAsked(operation.partOf[slow]);
        if (candidate >= 0) {
            askOne(operation, candidate, versionsOnly);
        }
        return candidate >= 0;
    }

    /** Who waits for the answer to one {@code READ}. */
    private final class Batch extends Hedges.Asked {
        private final ReadOperation[] operations;
        private final byte[] candidates;
        private final int[] attempts;
        /** How many the answer has dealt with already, should it turn out to make no sense. */
        private int handled;

        Batch(Outbox outbox) {
            hedges.super(outbox.memberId);
            int count = outbox.readCount;
            operations = Arrays.copyOf(outbox.readOperations, count);
            candidates = Arrays.copyOf(outbox.readTargets, count);
            attempts = Arrays.copyOf(outbox.readAttempts, count);
        }

        private boolean isAwaited(int index) {
            return operations[index].attempt == attempts[index];
        }

        @Override
        void hedge() {
            for (int i = 0; i < operations.length; i++) {
                ReadOperation operation = operations[i];
                if (isAwaited(i) && !operation.repairing && !operation.isAnswered()) {
                    if (operation.trace != null) {
                        operation.trace.note(memberId, "hedge", "slower than usual: somebody else is asked too");
                    }
                    if (askInPlaceOf(operation, candidates[i])) {
                        Reads.this.hedged++;
                    }
                    if (isAwaited(i)) {
                        evaluate(operation);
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
                throw new MalformedMessageException(
                        count + " answers to " + operations.length + " keys");
            }
            for (int i = 0; i < count; i++) {
                handled = i;
                int answer = body.readByte();
                ReadOperation operation = operations[i];
                int candidate = candidates[i];
                boolean awaited = isAwaited(i);
                switch (answer) {
                    case Replica.ANSWER_DIGEST -> {
                        digest.read(body);
                        handled = i + 1;
                        if (awaited) {
                            answered(operation, candidate, digest);
                        }
                    }
                    case Replica.ANSWER_RECORD, Replica.ANSWER_HEADER -> {
                        if (answer == Replica.ANSWER_RECORD) {
                            body.readRecord(record);
                        } else {
                            body.readHeader(record);
                        }
                        handled = i + 1;
                        if (awaited) {
                            answered(operation, candidate, record);
                        }
                        letGo();
                    }
                    case Replica.ANSWER_COLD -> {
                        handled = i + 1;
                        if (awaited) {
                            postWaiting(operation, candidate, memberId);
                        }
                        continue;
                    }
                    case Replica.ANSWER_UNREADABLE -> {
                        handled = i + 1;
                        if (awaited) {
                            fail(operation, candidate, "a replica cannot read its data", false);
                        }
                        continue;
                    }
                    default -> throw new MalformedMessageException("answer of kind " + answer);
                }
                if (awaited && isAwaited(i)) {
                    evaluate(operation);
                }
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
                    replan(operations[i], candidates[i]);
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
                    fail(operations[i], candidates[i], why, timedOut);
                }
            }
        }
    }

    private void answered(ReadOperation operation, int candidate, Record answer) {
        if (operation.repairing) {
            // What is being written to those who are behind, and answered then, stays what it is.
            noteAnswer(operation, candidate);
            return;
        }
        if (answer.size() > KEPT_RECORD_BYTES && !operation.hasRecord) {
            // What is merged into nothing need not be copied: its array is nobody else's.
            operation.merged = answer;
        }
        try {
            operation.merge(answer);
        } catch (OutOfMemoryError e) {
            giveUp(operation, operation.uses);
            return;
        }
        operation.fetching[candidate] = false;
        operation.given[candidate] = true;
        noteAnswer(operation, candidate);
        operation.digests[candidate].set(answer);
        traceAnswer(operation, candidate, "record");
    }

    private void answered(ReadOperation operation, int candidate, Digest answer) {
        if (operation.repairing) {
            noteAnswer(operation, candidate);
            return;
        }
        noteAnswer(operation, candidate);
        operation.digests[candidate].copy(answer);
        traceAnswer(operation, candidate, "version");
    }

    private static void traceAnswer(ReadOperation operation, int candidate, String what) {
        if (operation.trace != null) {
            Digest answer = operation.digests[candidate];
            operation.trace.note(operation.candidates[candidate], what, RequestTrace.version(answer.hlc(), answer.actor()));
        }
    }

    private static void noteAnswer(ReadOperation operation, int candidate) {
        operation.outstanding--;
        // One that answers while others are repaired has not been compared with what is answered.
        if (operation.states[candidate] == ReadOperation.ASKED && !operation.repairing) {
            operation.states[candidate] = ReadOperation.ANSWERED;
            operation.answered++;
        }
    }

    private void fail(ReadOperation operation, int candidate, @Nullable String why, boolean timedOut) {
        operation.outstanding--;
        operation.timedOut |= timedOut;
        if (why != null) {
            operation.reason = why;
        }
        if (operation.states[candidate] == ReadOperation.ANSWERED || operation.fetching[candidate]) {
            // It had answered with versions, and its record was to be fetched.
            operation.answered--;
        }
        operation.fetching[candidate] = false;
        operation.states[candidate] = ReadOperation.FAILED;
        if (operation.trace != null) {
            operation.trace.note(operation.candidates[candidate], "failed", timedOut ? "no answer in time" : why);
        }
        evaluate(operation);
    }

    private void replan(ReadOperation operation, int candidate) {
        if (operation.repairing || operation.ended || operation.deadlineNanos - node.loop().nanoTime() <= 0) {
            fail(operation, candidate, "the topology is changing", false);
            return;
        }
        if (operation.trace != null) {
            operation.trace.note(operation.candidates[candidate], "other epoch", "begins anew");
        }
        operation.restart();
        planLater(operation);
    }

    /**
     * Begins a read anew in a moment, on the ring of then; later still when this node has promised that it answers for
     * the present ring no more.
     */
    private void planLater(ReadOperation operation) {
        int attempt = operation.attempt;
        node.loop().schedule(
                () -> {
                    if (operation.attempt != attempt) {
                        return;
                    }
                    node.outboxes().beginTurn();
                    operation.restart();
                    // Frozen before the ring is read: so no epoch can come about unseen in between.
                    if (node.ringView().isFrozen()) {
                        if (operation.deadlineNanos - node.loop().nanoTime() <= 0) {
                            end(operation, "NOREPLICAS the read was not tried: the topology is changing");
                        } else {
                            planLater(operation);
                        }
                        return;
                    }
                    try {
                        plan(operation);
                    } catch (QuorumException e) {
                        end(operation, e.getMessage());
                        return;
                    }
                    ask(operation);
                },
                REPLAN_MILLIS);
    }

    /** Looks how far a read has come, and does what comes next. */
    private void evaluate(ReadOperation operation) {
        int use = operation.uses;
        try {
            goOn(operation);
        } catch (OutOfMemoryError e) {
            giveUp(operation, use);
        }
    }

    private void goOn(ReadOperation operation) {
        if (operation.repairing || operation.ended) {
            return;
        }
        Requirement parts = operation.parts;
        if (parts != null && !operation.isAnswered()) {
            int attempt = operation.attempt;
            if (!askMissing(operation, parts)) {
                end(operation, failure(operation));
            } else if (operation.attempt == attempt && !operation.ended && operation.isAnswered()) {
                evaluate(operation);
            }
            return;
        }
        if (parts == null && operation.answered < operation.needed) {
            if (operation.outstanding < operation.needed - operation.answered && !askNext(operation, operation.hasOrAwaitsRecord())) {
                if (operation.outstanding == 0 || operation.answered + operation.outstanding < operation.needed) {
                    end(operation, failure(operation));
                }
            } else if (operation.answered >= operation.needed) {
                evaluate(operation);
            }
            return;
        }
        if (operation.lacksValue) {
            readWhole(operation);
            return;
        }
        boolean waiting = false;
        boolean fetches = false;
        int best = -1;
        for (int i = 0; i < operation.candidateCount; i++) {
            if (operation.states[i] != ReadOperation.ANSWERED) {
                continue;
            }
            if (operation.fetching[i]) {
                waiting = true;
            } else if (!operation.hasRecord) {
                // All the records asked for have failed: one of those that know a version has it.
                if (best < 0 || !operation.digests[best].covers(operation.digests[i])) {
                    best = i;
                }
            } else if (!operation.given[i] && !operation.mergedDigest.covers(operation.digests[i])) {
                fetch(operation, i);
                fetches = true;
            }
        }
        if (best >= 0 && !waiting) {
            fetch(operation, best);
            fetches = true;
        }
        if (!waiting && !fetches) {
            settle(operation);
        }
    }

    private void fetch(ReadOperation operation, int candidate) {
        mismatched++;
        if (operation.trace != null) {
            operation.trace.note(operation.candidates[candidate], "ask record", "its version differs");
        }
        operation.fetching[candidate] = true;
        operation.tellsVersions[candidate] = false;
        if (operation.candidates[candidate] == node.selfId()) {
            throw new IllegalStateException("this node answered itself with versions only");
        }
        operation.outstanding++;
        Outbox outbox = node.outboxes().of(operation.candidates[candidate]);
        outbox.addRead(operation, candidate).writeByte(recordFlags(operation)).writeKey(operation.key);
        if (outbox.readsAreMany()) {
            // On an ordered link a read finds what was written before it.
            writes.sender.send(outbox);
            send(outbox);
        }
    }

    private static String failure(ReadOperation operation) {
        String why = operation.reason == null ? "" : ": " + operation.reason;
        return (operation.timedOut ? "TIMEOUT " : "NOREPLICAS ") + operation.counts() + why;
    }

    /** All versions are known and the newest is here: writes to whoever is behind, and answers when it is safe to. */
    private void settle(ReadOperation operation) {
        long newest = operation.merged.maxHlc();
        if (Long.compareUnsigned(newest, node.clock().nowHlc()) > 0) {
            // What is written here from now on comes after what has been read here.
            node.clock().observe(newest);
        }
        int behind = 0;
        operation.holders = 0;
        for (int i = 0; i < operation.candidateCount; i++) {
            if (operation.states[i] == ReadOperation.ANSWERED) {
                if (operation.digests[i].isSameAs(operation.mergedDigest)) {
                    operation.holds(i);
                } else {
                    behind++;
                }
            }
        }
        if (behind == 0 || node.has(Flaw.NO_READ_REPAIR)) {
            end(operation, null);
            return;
        }
        boolean majority = operation.asksMajority();
        if (operation.merged.isPart()) {
            settleWithoutValue(operation, majority);
            return;
        }
        repaired++;
        operation.repairing = true;
        int attempt = operation.attempt;
        operation.repairsPending = behind;
        // This node itself last: its own answer comes at once, and may be the one that ends the read.
        int here = -1;
        for (int i = 0; i < operation.candidateCount; i++) {
            if (operation.states[i] == ReadOperation.ANSWERED
                    && !operation.digests[i].isSameAs(operation.mergedDigest)) {
                if (operation.trace != null) {
                    operation.trace.note(operation.candidates[i], "repair", "is behind and gets the merge");
                }
                if (operation.candidates[i] == node.selfId()) {
                    here = i;
                } else {
                    writes.repair(operation.key, operation.merged, operation, operation.candidates[i], WriteKind.ADDS);
                }
            }
        }
        if (here >= 0) {
            writes.repair(operation.key, operation.merged, operation, node.selfId(), WriteKind.ADDS);
        }
        if (operation.attempt == attempt && (!majority || operation.isConfirmed())) {
            end(operation, null);
        }
    }

    /**
     * Some who have answered are behind, and the value that they lack has not been read. That is no matter when enough
     * others hold it, which further ones are asked for; comparing replicas will find who is behind. Else it is read, to
     * be written to them.
     */
    private void settleWithoutValue(ReadOperation operation, boolean majority) {
        if (!majority || operation.isConfirmed()) {
            end(operation, null);
            return;
        }
        int attempt = operation.attempt;
        // Sides and parts count holders for good.
        if (operation.sides == null && operation.parts == null && (operation.outstanding > 0 || askNext(operation, true))) {
            if (operation.attempt == attempt && operation.outstanding == 0) {
                evaluate(operation);
            }
            return;
        }
        readWhole(operation);
    }

    /** Begins anew, with the value. */
    private void readWhole(ReadOperation operation) {
        operation.leavesValue = false;
        operation.restart();
        try {
            plan(operation);
        } catch (QuorumException e) {
            end(operation, e.getMessage());
            return;
        }
        ask(operation);
    }

    /** A replica that was behind has the record now, or could not be given it. */
    private void repaired(ReadOperation operation, int candidate, boolean accepted) {
        operation.repairsPending--;
        if (accepted) {
            operation.holds(candidate);
        }
        if (operation.isConfirmed()) {
            end(operation, null);
        } else if (operation.repairsPending == 0) {
            if (operation.otherEpoch && operation.deadlineNanos - node.loop().nanoTime() > 0) {
                operation.restart();
                planLater(operation);
                return;
            }
            int next = operation.notGiven();
            if (next >= 0) {
                operation.repairsPending = 1;
                operation.states[next] = ReadOperation.GIVEN;
                int use = operation.uses;
                try {
                    // The read fails without it, so a full disk takes it too. Mostly the replica has the record.
                    writes.repair(
                            operation.key, operation.merged, operation, operation.candidates[next], WriteKind.MIXED);
                } catch (OutOfMemoryError e) {
                    giveUp(operation, use);
                }
            } else {
                end(operation, "TIMEOUT what was read could not be confirmed: " + operation.holders + " of "
                        + operation.replicas + " replicas hold it, " + ReadOperation.holdersNeeded(operation.replicas, operation.needed)
                        + " have to" + (operation.sides == null ? "" : ", and as many of either side of a hand-over as later reads must meet"));
            }
        }
    }

    private void end(ReadOperation operation, @Nullable String failure) {
        if (operation.trace != null) {
            operation.trace.note(0, "read ended", failure == null ? operation.answered + " answered, " + operation.needed + " needed" : failure);
        }
        operation.ended = true;
        ReadListener listener = operation.listener;
        operation.listener = null;
        try {
            if (listener != null) {
                listener.read(operation.merged, failure);
            }
        } finally {
            finish(operation);
        }
    }

    private void finish(ReadOperation operation) {
        pendingCount--;
        operation.clear();
        if (pool.size() < MAX_POOLED) {
            pool.add(operation);
        }
        beginWaiting();
    }
}
