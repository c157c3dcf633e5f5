package io.ringtail.cluster.quorum;

import io.ringtail.cluster.quorum.WriteBody.Form;
import io.ringtail.cluster.quorum.WriteTally.State;
import io.ringtail.cluster.replica.ReplicaFormat;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.WriteKind;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One record on its way to its replicas. It is the state of the write, and reports to the client's {@link WriteGroup}
 * and {@link AcceptanceListener}. It sends nothing. Taken from a {@link WritePool}; confined to the loop.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A write ends once, as accepted or failed. Later answers only decide about hints and count for {@code WAIT}.
 *   <li>Attempt numbers go on across uses, so an answer to an abandoned attempt is never counted.
 * </ol>
 */
final class WriteOperation {
    /** Where a record comes from. That decides what a refusal means. */
    enum Origin {
        /** A command wrote it without reading the key. If later versions hide it, it gets a still later one. */
        BLIND,
        /**
         * A command such as {@code INCR} computed it from a read under the slot's lock. A record that hides it was
         * under way at the same time, so the command counts as having come just before that record. A later version
         * could undo a command that has read the key since.
         */
        COMPUTED,
        /** It is part of a leader's committed entry. Replicas take it as a copy, however old it is. */
        COMMITTED,
        /** A read brings it to one stale replica. It leaves no hints. */
        REPAIR
    }

    private static final int MAX_REVISIONS = 16;

    final WriteBody body = new WriteBody();
    final WriteTally tally = new WriteTally();

    private Origin origin = Origin.BLIND;
    private WriteKind kind = WriteKind.ADDS;
    private @Nullable ConsistencyLevel level;
    private long deadlineNanos;

    private @Nullable WriteGroup group;
    private int replyIndex;
    private @Nullable RequestTrace trace;
    /** Null when nobody will ask. */
    private @Nullable AcceptanceListener acceptances;

    private @Nullable ReadOperation repairOf;
    private int repairAttempt;

    private int attempt;
    private long epoch;
    /** As it was in the epoch; null before the first plan, and for a repair. */
    private @Nullable Keyspace keyspace;
    /** Hints of this attempt for replicas that no other member stands in for. */
    private int hintsKept;

    private int revisions;
    private int wholesSent;
    private long hiddenByHlc;
    private @Nullable String reason;
    private boolean awaitsLog;
    private boolean hasEnded;

    /** @param asked by the connection; null is what the keyspace says */
    void begin(Origin from, @Nullable ConsistencyLevel asked, WriteGroup of, int reply, long untilNanos) {
        origin = of.isCommitted() ? Origin.COMMITTED : from;
        kind = of.kind();
        level = asked;
        deadlineNanos = untilNanos;
        group = of;
        replyIndex = reply;
        trace = of.trace();
        awaitsLog = of.isStep();
        of.began();
        acceptances = of.acceptances();
        if (acceptances != null) {
            acceptances.began();
        }
    }

    /** Returns the only target. */
    int beginRepair(ReadOperation read, long memberId, WriteKind as) {
        origin = Origin.REPAIR;
        kind = as;
        repairOf = read;
        repairAttempt = read.attempt;
        trace = read.trace;
        epoch = read.epoch;
        tally.require(Requirement.ofAll(1, 1), 1, null);
        return tally.addTarget(memberId, 0, 0);
    }

    void planOn(Ring ring, Keyspace of, Requirement requirement, int replicas) {
        epoch = ring.epoch();
        keyspace = of;
        tally.require(requirement, replicas, ring.datacenters());
    }

    Origin origin() {
        return origin;
    }

    @Nullable
    ConsistencyLevel level() {
        return level;
    }

    /** Tells replicas with a full disk whether to take the record. */
    WriteKind kind() {
        return kind;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    int attempt() {
        return attempt;
    }

    /** Of the ring that the attempt was planned on. */
    long epoch() {
        return epoch;
    }

    /** The latest version that a target has refused the write for. */
    long hiddenByHlc() {
        return hiddenByHlc;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    boolean isSloppy() {
        return keyspace != null && keyspace.sloppy();
    }

    /** Whether the record is a client's new write, and not a copy. */
    boolean isNew() {
        return origin == Origin.BLIND || origin == Origin.COMPUTED;
    }

    /** Whether the write was planned to replace any earlier version. */
    boolean isLastWriterWins() {
        return isNew() && body.form() != Form.CAUSAL_STATE && keyspace != null && !keyspace.keepsSiblings();
    }

    /** The flags of the write's entry in a message. */
    int entryFlags() {
        return (isNew() ? ReplicaFormat.ENTRY_NEW : 0)
                | (body.isPatch() ? ReplicaFormat.ENTRY_PATCH : 0)
                | kind.ordinal() << ReplicaFormat.ENTRY_KIND_SHIFT;
    }

    /** Whether a refusing target holds a successor of the write. A stand-in may hold what its replica lacks. */
    boolean isOvertaken(int target) {
        return switch (origin) {
            case BLIND -> false;
            case COMPUTED -> body.form() == Form.CAUSAL_STATE || tally.standsFor(target) == 0;
            case COMMITTED, REPAIR -> true;
        };
    }

    /** Whether the record may get a later version. A sloppy keyspace promises no order of concurrent writes. */
    boolean mayBeRevised() {
        return body.form() != Form.CAUSAL_STATE
                && (origin == Origin.BLIND || (origin == Origin.COMPUTED && isSloppy()));
    }

    /** Counts a revision. Returns false if a later version is not allowed, or would not reach the quorum. */
    boolean tryRevision() {
        return mayBeRevised() && tally.refused() > 0 && tally.isWithinReachOfRefusing() && revisions++ < MAX_REVISIONS;
    }

    /** Counts a request for the whole record. Returns false if there have been more than targets. */
    boolean tryWhole() {
        return ++wholesSent <= tally.targetCount();
    }

    /** The client's reply waits only for the log of the client's turn. After that turn the write waits by itself. */
    void leaveClientTurn() {
        awaitsLog = origin != Origin.REPAIR;
    }

    /** Whether this node's acceptance counts only when the log has the record. */
    boolean awaitsLog() {
        return awaitsLog;
    }

    boolean isTraced() {
        return trace != null;
    }

    void note(long memberId, String what, @Nullable String detail) {
        if (trace != null) {
            trace.note(memberId, what, detail);
        }
    }

    /** Sets the reason that the client is given if the write fails. Null keeps the earlier reason. */
    void explain(@Nullable String why) {
        reason = why == null ? reason : why;
    }

    void accept(int target) {
        tally.resolve(target, State.ACCEPTED);
        if (acceptances != null) {
            acceptances.changed(tally.accepted() - 1, tally.accepted());
            acceptances.acceptedBy(tally.member(target));
            if (tally.accepted() == tally.replicas()) {
                acceptances.completed();
            }
        }
        note(tally.member(target), "accepted", null);
    }

    void refuse(int target, long forHlc) {
        hiddenByHlc = Long.compareUnsigned(forHlc, hiddenByHlc) > 0 ? forHlc : hiddenByHlc;
        tally.resolve(target, State.REFUSED);
        note(tally.member(target), "refused", "it holds a later version");
    }

    void fail(int target, @Nullable String why) {
        explain(why);
        tally.resolve(target, State.FAILED);
        note(tally.member(target), "failed", reason);
    }

    void hintKept(long memberId) {
        hintsKept++;
        if (acceptances != null) {
            acceptances.owedTo(memberId);
        }
    }

    /** Tells the read of a repair that its ring is out of date. */
    void metOtherEpoch() {
        if (repairOf != null) {
            repairOf.repairMetOtherEpoch(repairAttempt);
        }
    }

    /** Begins a new attempt, without targets. */
    void restart() {
        attempt++;
        if (acceptances != null && tally.accepted() > 0) {
            acceptances.changed(tally.accepted(), 0);
        }
        tally.restart();
        hintsKept = 0;
    }

    /** Tells the client. */
    void end(boolean isAccepted) {
        hasEnded = true;
        WriteGroup told = group;
        group = null;
        if (told == null) {
            return;
        }
        if (trace != null) {
            trace.note(0, "write ended", tally.accepted() + " accepted, " + tally.needed() + " needed");
        }
        if (isAccepted) {
            told.ended();
            return;
        }
        if (acceptances != null) {
            acceptances.failed(tally.accepted(), tally.accepted() == tally.replicas());
            acceptances = null;
        }
        told.failed(replyIndex, failure());
    }

    private Failure failure() {
        String why = reason == null ? "" : ": " + reason;
        if (tally.needed() > 0 && tally.replicas() == 0) {
            return new Failure.NoReplicas("this key has no replicas yet" + why);
        }
        String counts = tally.needed() == 0 ? "it was not sent to its replicas in time" : tally.counts();
        // Even a write that no replica has accepted may appear later: a hint or this node's own store may have it.
        return new Failure.Unknown(counts + why);
    }

    /** Reports the last counts when no target is left to answer, and hands the operation to {@code recycler}. */
    void finish(Consumer<WriteOperation> recycler) {
        int replicas = tally.replicas();
        if (acceptances != null && tally.accepted() != replicas) {
            // A replica that has refused holds a later version, which is as good as the write.
            int copies = tally.accepted() + tally.refused();
            acceptances.changed(tally.accepted(), copies);
            if (copies >= replicas) {
                acceptances.completed();
            } else {
                acceptances.leftToHints(copies, replicas, copies + hintsKept < replicas);
            }
        }
        ReadOperation read = repairOf;
        int readAttempt = repairAttempt;
        long memberId = tally.member(0);
        boolean isAccepted = tally.accepted() > 0;
        recycler.accept(this);
        if (read != null) {
            read.repaired(readAttempt, memberId, isAccepted);
        }
    }

    /** Forgets the write, for the next use. */
    void clear() {
        acceptances = null;
        restart();
        tally.clear();
        group = null;
        trace = null;
        repairOf = null;
        level = null;
        keyspace = null;
        reason = null;
        hasEnded = false;
        awaitsLog = false;
        wholesSent = 0;
        revisions = 0;
        hiddenByHlc = 0;
    }
}
