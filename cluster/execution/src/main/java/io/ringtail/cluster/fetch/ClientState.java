package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.AcceptanceListener;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.submit.Submission;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.Claims;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.engine.StoppedClocks.StoppedClock;
import io.ringtail.engine.record.WriteKind;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state in the cluster of a pipeline or of a slot's queue: its levels, the records and locks of its current job,
 * and what its replies wait for. Confined to the thread that runs the job.
 */
public final class ClientState {
    // A job that keeps missing pages asks more replicas.
    private static final int MISSED_UNTIL_QUORUM = 3;
    private static final int MISSED_UNTIL_ALL = 5;

    public final ReplyPlace reply = new ReplyPlace();
    public final WriteIntent intent = new WriteIntent();
    public final PendingOperations pending = new PendingOperations();
    public final Fetched fetched = new Fetched();
    public final HeldLocks locks = new HeldLocks();

    private final JobFindings noJob = new JobFindings();
    private JobFindings findings = noJob;
    private Placement placement = Placement.UNPLACED;
    private WrittenCopies copies = new WrittenCopies();
    private KnownSynced synced = new KnownSynced();
    private long writtenHlc;
    private boolean staysOnLoop;
    private @Nullable Suspension suspension;
    private @Nullable Submission submission;
    private @Nullable ReplicaWait wait;
    private @Nullable ConsistencyLevel readLevel;
    private @Nullable ConsistencyLevel writeLevel;
    private Supplier<@Nullable TokenRanges> answeredTokens = () -> null;
    private @Nullable RequestTrace trace;
    private @Nullable AcceptanceListener groupClients;

    /** What this connection asks for when it reads; null is what the keyspace says. */
    public @Nullable ConsistencyLevel readLevel() {
        return readLevel;
    }

    public void readLevel(@Nullable ConsistencyLevel level) {
        readLevel = level;
    }

    /** What this connection asks for when it writes; null is what the keyspace says. */
    public @Nullable ConsistencyLevel writeLevel() {
        return writeLevel;
    }

    public void writeLevel(@Nullable ConsistencyLevel level) {
        writeLevel = level;
        // Writes through a leader and past it could overtake each other.
        pending.awaitAll();
        submission = null;
    }

    /** What the current command reads at. */
    public @Nullable ConsistencyLevel fetchLevel() {
        return ledReadLevel() instanceof ConsistencyLevel level ? level : readLevel;
    }

    @Nullable
    ConsistencyLevel ledReadLevel() {
        return placement instanceof Placement.Led led ? led.readLevel() : null;
    }

    /** @param level to read at; null is the client's */
    public void lead(boolean locksAllSlots, @Nullable ConsistencyLevel level) {
        placement = locksAllSlots || level != null ? new Placement.Led(locksAllSlots, level) : Placement.LED;
    }

    /** The job's records are being asked for. */
    void place() {
        placement = isLed() ? placement : Placement.UNLED;
    }

    void unplace() {
        placement = Placement.UNPLACED;
        intent.groupSize(1);
    }

    /** Whether it is settled that the job runs here. */
    public boolean isPlaced() {
        return !(placement instanceof Placement.Unplaced);
    }

    /** Whether the job runs under locks that leaders have granted, and ends with an entry. */
    public boolean isLed() {
        return placement instanceof Placement.Led;
    }

    /** Whether the job is led, and has the locks of all slots. */
    public boolean clears() {
        return placement instanceof Placement.Led led && led.clears();
    }

    /** The level at which the job fetches whole records now. */
    public @Nullable ConsistencyLevel recordLevel() {
        int missed = findings.missedPages();
        if (missed < MISSED_UNTIL_QUORUM || Objects.equals(fetchLevel(), ConsistencyLevel.ALL)) {
            return fetchLevel();
        }
        return missed < MISSED_UNTIL_ALL ? ConsistencyLevel.QUORUM : ConsistencyLevel.ALL;
    }

    /** Whether the current job has the lock of a slot. */
    public boolean isLocked() {
        return locks.hasAny();
    }

    /**
     * The stretches of the ring whose keys this client is told of when it asks for all keys; null is the whole ring.
     */
    public @Nullable TokenRanges answeredTokens() {
        return answeredTokens.get();
    }

    /** The ranges are asked for at each such command, since they change with the cluster. */
    public void answeredTokens(Supplier<@Nullable TokenRanges> ranges) {
        answeredTokens = ranges;
    }

    /** Where each step of what the next commands need is noted; null, nearly always, is nowhere. */
    public @Nullable RequestTrace trace() {
        return trace;
    }

    public void trace(@Nullable RequestTrace into) {
        trace = into;
    }

    /** Of the job that is being run; in a group, of the first job. */
    public JobFindings findings() {
        return findings;
    }

    /** Says which job is run next. */
    public void runs(JobFindings ofJob) {
        findings = ofJob;
    }

    /** The job has ended, or runs elsewhere from now on. */
    public void runsNothing() {
        findings = noJob;
    }

    /** This state is that of a slot's queue: the writes of its next group count for these clients. */
    public void countFor(AcceptanceListener clients) {
        groupClients = clients;
        synced.ofAnother();
    }

    /** Counts who accepts the writes that this node makes for the client. */
    public Acceptances acceptances() {
        return copies.own;
    }

    /** A slot's queue, a leader or later steps write for the client. */
    public void wroteElsewhere() {
        synced.changedElsewhere();
    }

    /** Another member has run jobs of the client. At least so many nodes have what they have written. */
    public void wroteAt(long memberId, int copyCount) {
        copies.carriedBy(memberId, copyCount);
    }

    /** The state with which another thread reads for the current job. */
    public ClientState deputy() {
        ClientState made = new ClientState();
        made.readLevel = readLevel;
        made.answeredTokens = answeredTokens;
        if (findings.isOvertaken()) {
            made.noJob.lockReads();
        }
        return made;
    }

    /** The state for jobs that run beside those of a client: at its levels, and what they write is the client's. */
    public static ClientState actingFor(ClientState client) {
        ClientState made = new ClientState();
        made.readLevel = client.readLevel;
        made.writeLevel = client.writeLevel;
        made.copies = client.copies;
        made.synced = client.synced;
        made.staysOnLoop = client.staysOnLoop;
        return made;
    }

    WrittenCopies copies() {
        return copies;
    }

    public KnownSynced synced() {
        return synced;
    }

    /** The client's {@code WAIT} or {@code WAITAOF}; a new one unless it is waiting already. */
    public ReplicaWait replicaWait(Peers peers) {
        if (wait == null || wait.isOver()) {
            wait = new ReplicaWait(peers, copies, synced);
        }
        return wait;
    }

    /** Nobody is there to be answered. */
    public void endWait() {
        if (wait != null) {
            wait.end();
            wait = null;
        }
        copies.own.forget();
    }

    /** The submission that later blind writes of the turn may join; null when there is none. */
    public @Nullable Submission openSubmission() {
        return submission != null && submission.isOpen() ? submission : null;
    }

    /** Lets go of the writes and reads that have ended. */
    public void forgetSettled() {
        submission = openSubmission();
        pending.forgetSettled();
    }

    /** Frees the room that is kept for later jobs. */
    public void trim() {
        forgetSettled();
        pending.trim();
        fetched.trim();
    }

    public void submits(Submission opened) {
        submission = opened;
    }

    public void wroteVersion(long hlc) {
        writtenHlc = hlc;
    }

    public boolean staysOnLoop() {
        return staysOnLoop;
    }

    /** The suspension of a long job; a new one unless the job has one. */
    public Suspension suspend(Claims claims, Supplier<StoppedClock> stopping, boolean isDistributed) {
        if (suspension == null) {
            suspension = new Suspension(findings.claimant(claims), stopping, isDistributed);
        }
        return suspension;
    }

    /**
     * The hybrid time of the latest write, if it was made on this loop: for who checks what becomes of writes. 0 when
     * there was none.
     */
    public long writtenHlc() {
        return writtenHlc;
    }

    /** Says that the command cannot go to a worker, however much it reads. */
    public void staysOnLoop(boolean stays) {
        staysOnLoop = stays;
    }

    /**
     * The client's next request begins. What was read ahead is forgotten once the commands that it was read for have
     * had it: a later command is to see what others have written since.
     */
    public void nextCommand() {
        writtenHlc = 0;
        fetched.nextCommand();
    }

    /** Of the current command; null nearly always. */
    public @Nullable Suspension suspension() {
        return suspension;
    }

    /** The command has ended, or starts from its beginning. */
    public void endSuspension() {
        Suspension ended = suspension;
        if (ended != null) {
            suspension = null;
            ended.end();
        }
    }

    /** The job has ended, or will not run for a while. Its suspension ends, and others get its claims and thread. */
    public void letGo() {
        endSuspension();
        findings.releaseClaims();
    }

    /** Whether records have been read, for the command or ahead of it. */
    public boolean hasFetched() {
        return fetched.count() > 0;
    }

    /** Whether a read is under way that reads for later commands may join. */
    public boolean isFetching() {
        return fetched.isAwaiting() && !locks.hasAny();
    }

    /** Whether the command waits for a walk over a large collection. */
    public boolean awaitsElements() {
        return fetched.pendingGathering() != null;
    }

    /** What the job does to the size of the stores, with all that its scripts have called. */
    public WriteKind writeKind() {
        return findings.withScripts(intent.kind());
    }

    /** The writes of this turn. */
    public WriteGroup writes() {
        pending.noteChanges();
        return group().writes(writeKind());
    }

    /** The same group, for messages to join. */
    public WriteGroup group() {
        WriteGroup group = pending.writesInTurn();
        if (group == null) {
            group = new WriteGroup(groupClients == null ? copies.own : groupClients);
            group.trace(trace);
            pending.writeInto(group);
        }
        return group;
    }

    public void note(long memberId, String step, String why) {
        if (trace != null) {
            trace.note(memberId, step, why);
        }
    }

    /**
     * Whether a client's current job runs on this node, and under whose locks. The followers in a group share the
     * placement of the first job. A job is placed once, and is unplaced again before it gets another route. Immutable.
     */
    private sealed interface Placement {
        Placement UNPLACED = new Unplaced();
        Placement UNLED = new Unled();
        Placement LED = new Led(false, null);

        /** The job has no route. It may show what this node holds, or write without a read. */
        record Unplaced() implements Placement {}

        /** The job's records have been asked for at a quorum. Its writes go to the replicas one by one. */
        record Unled() implements Placement {}

        /**
         * The job runs under locks that leaders have granted, and ends with an entry.
         *
         * @param clears whether it has the locks of all slots
         * @param readLevel null is the client's
         */
        record Led(boolean clears, @Nullable ConsistencyLevel readLevel) implements Placement {}
    }
}
