package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One loop's reads: the record from the nearest replica, versions from as many others as the level asks for, and one
 * merge.
 *
 * <p>When the versions differ, the records that the merge does not cover are fetched too. A replica that does not
 * answer within its usual time is not waited for alone: the next one is asked as well.
 *
 * <p>{@link ReadPlanner} chooses the candidates; {@link ReadSender} and {@link LocalReads} ask them;
 * {@link ReadAnswers} merges; {@link ReadRepair} writes to those that are behind. This class decides what follows from
 * the counts. Confined to the loop.
 */
final class Reads {
    private static final long REPLAN_MILLIS = 10;
    private static final int MAX_POOLED = 1024;
    /**
     * Reads under way at one time. What a command asks for beyond that is begun as others end: the state of a read is
     * many times as large as its key.
     */
    static final int MAX_BEGUN = 2048;

    /** A read that is not begun yet. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Waiting(byte[] key, @Nullable ConsistencyLevel level, boolean leavesValue, ReadListener listener) {}

    final ReadSender sender;
    final ReadRepair repair;
    private final QuorumContext node;
    private final ReadPlanner planner;
    private final ReadAnswers answers;
    private final LocalReads local;
    private final ArrayDeque<ReadOperation> pool = new ArrayDeque<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Key waitingKey = new Key();
    private boolean beginsWaiting;
    private long pendingCount;

    Reads(QuorumContext node, Writes writes, Nearness nearness, Hedges hedges) {
        this.node = node;
        planner = new ReadPlanner(node, nearness);
        answers = new ReadAnswers(this);
        local = new LocalReads(node, answers, this);
        sender = new ReadSender(node, writes.sender, hedges, answers, this);
        repair = new ReadRepair(node, writes, this);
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
            waiting.add(new Waiting(Arrays.copyOf(key.bytes(), key.size()), level, leavesValue, listener));
        } else {
            begin(key, level, leavesValue, nowNanos, listener, listener.asksIfUnchanged());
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
                    waitingKey.setEncoded(next.key, 0, next.key.length);
                    begin(waitingKey, next.level, next.leavesValue, nowNanos, next.listener, false);
                } catch (QuorumException e) {
                    next.listener.read(answers.scratch().clear(), e.getMessage());
                }
            }
        } finally {
            beginsWaiting = false;
        }
    }

    private void begin(
            Key key, @Nullable ConsistencyLevel level, boolean leavesValue, long nowNanos, ReadListener listener,
            boolean asksSince) {
        ReadOperation operation = pool.poll();
        if (operation == null) {
            operation = new ReadOperation(repair::repairEnded);
        }
        long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(node.options().readTimeoutMillis());
        operation.begin(key, level, leavesValue, listener, deadlineNanos);
        pendingCount++;
        if (node.ringView().isFrozen()) {
            planLater(operation);
            return;
        }
        try {
            planner.plan(operation);
        } catch (QuorumException e) {
            finish(operation);
            throw e;
        }
        ask(operation, asksSince);
    }

    /**
     * Ends a read whose next step has found no memory, unless it has ended since it was in use for the {@code use}-th
     * time: nobody else would end it, and its client waits.
     */
    void giveUp(ReadOperation operation, int use) {
        if (operation.uses == use) {
            end(operation, "OOM there is no memory for this value now");
        }
    }

    long nanoTime() {
        return node.loop().nanoTime();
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
                        sender.post(operation, i, i != nearest);
                    }
                }
            }
        }
        if (here) {
            local.read(operation, operation.indexOf(node.selfId()));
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
    private void ask(ReadOperation operation, boolean asksSince) {
        int use = operation.uses;
        try {
            askFirst(operation, asksSince);
        } catch (OutOfMemoryError e) {
            giveUp(operation, use);
        }
    }

    private void askFirst(ReadOperation operation, boolean asksSince) {
        Requirement parts = operation.parts;
        if (parts != null) {
            askParts(operation, parts);
            return;
        }
        int attempt = operation.attempt;
        int needed = operation.needed;
        // Others first, so that their answers are under way when this node's own is looked at.
        int first = operation.candidates[0] == node.selfId() ? 1 : 0;
        for (int i = first; i < needed; i++) {
            sender.post(operation, i, i != 0, asksSince);
        }
        if (first == 1) {
            local.read(operation, 0);
        }
        if (operation.attempt == attempt) {
            evaluate(operation);
        }
    }

    boolean askNext(ReadOperation operation, boolean digestOnly) {
        int candidate = operation.takeNext();
        if (candidate >= 0) {
            askOne(operation, candidate, digestOnly);
        }
        return candidate >= 0;
    }

    private void askOne(ReadOperation operation, int candidate, boolean digestOnly) {
        if (operation.candidates[candidate] == node.selfId()) {
            local.read(operation, candidate);
        } else {
            sender.post(operation, candidate, digestOnly);
        }
    }

    /** Asks somebody in place of one that is slow; false when there is nobody. */
    boolean askInPlaceOf(ReadOperation operation, int slow) {
        boolean versionsOnly = operation.merge.hasRecord() || operation.tellsVersions[slow];
        if (operation.parts == null) {
            return askNext(operation, versionsOnly);
        }
        int candidate = operation.notAsked(operation.partOf[slow]);
        if (candidate >= 0) {
            askOne(operation, candidate, versionsOnly);
        }
        return candidate >= 0;
    }

    void fail(ReadOperation operation, int candidate, @Nullable String why, boolean timedOut) {
        operation.failed(candidate, why, timedOut);
        operation.note(operation.candidates[candidate], "failed", timedOut ? "no answer in time" : why);
        evaluate(operation);
    }

    void replan(ReadOperation operation, int candidate) {
        if (operation.repairing || operation.ended || operation.deadlineNanos - node.loop().nanoTime() <= 0) {
            fail(operation, candidate, "the topology is changing", false);
            return;
        }
        operation.note(operation.candidates[candidate], "other epoch", "begins anew");
        operation.restart();
        planLater(operation);
    }

    /**
     * Begins a read anew in a moment, on the ring of then; later still when this node has promised that it answers for
     * the present ring no more.
     */
    void planLater(ReadOperation operation) {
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
                    planAndAsk(operation);
                },
                REPLAN_MILLIS);
    }

    /** Looks how far a read has come, and does what comes next. */
    void evaluate(ReadOperation operation) {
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
        if (operation.merge.lacksValue()) {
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
            } else if (!operation.merge.hasRecord()) {
                // All the records asked for have failed: one of those that know a version has it.
                if (best < 0 || !operation.digests[best].covers(operation.digests[i])) {
                    best = i;
                }
            } else if (!operation.given[i] && !operation.merge.digest.covers(operation.digests[i])) {
                sender.fetch(operation, i);
                fetches = true;
            }
        }
        if (best >= 0 && !waiting) {
            sender.fetch(operation, best);
            fetches = true;
        }
        if (!waiting && !fetches) {
            repair.settle(operation);
        }
    }

    private static String failure(ReadOperation operation) {
        String why = operation.reason == null ? "" : ": " + operation.reason;
        return (operation.timedOut ? "TIMEOUT " : "NOREPLICAS ") + counts(operation) + why;
    }

    /** What has answered and what is needed, for people. */
    private static String counts(ReadOperation read) {
        Requirement by = read.parts;
        if (by == null) {
            String where = read.asked == null ? "" : Quota.where(read.asked, 0, read.datacenters);
            return counts(read.needed, read.replicas, where, read.answered);
        }
        StringJoiner text = new StringJoiner("; ");
        for (int part = 0; part < by.parts(); part++) {
            String where = Quota.where(by, part, read.datacenters);
            text.add(counts(read.neededOf[part], by.replicas(part), where, read.countOf(part, ReadOperation.ANSWERED)));
        }
        return text.toString();
    }

    private static String counts(int needed, int replicas, String where, int answered) {
        return needed + " of " + replicas + " replicas" + where + " are needed to read, " + answered + " answered";
    }

    /** Begins anew, with the value. */
    void readWhole(ReadOperation operation) {
        operation.restartWithValue();
        planAndAsk(operation);
    }

    private void planAndAsk(ReadOperation operation) {
        try {
            planner.plan(operation);
        } catch (QuorumException e) {
            end(operation, e.getMessage());
            return;
        }
        ask(operation, false);
    }

    void end(ReadOperation operation, @Nullable String failure) {
        if (operation.trace != null) {
            operation.trace.note(0, "read ended", failure == null ? operation.answered + " answered, " + operation.needed + " needed" : failure);
        }
        ReadListener listener = operation.end();
        try {
            if (listener != null) {
                listener.read(operation.merge.record(), failure);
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
