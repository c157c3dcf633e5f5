package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Submission;
import io.ringtail.cluster.quorum.AcceptanceListener;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.engine.record.WriteKind;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state in the cluster of a pipeline or of a slot's queue: its levels, the records and locks of its current job,
 * and what its replies wait for. Confined to the thread that runs the job.
 */
public final class ClientState {
    public final JobPlacement placement = new JobPlacement();
    public final Unsettled unsettled = new Unsettled();

    final Fetched fetched = new Fetched();
    final ReplicaWaits.Waiting wait = new ReplicaWaits.Waiting();
    WrittenCopies copies = new WrittenCopies();
    KnownSynced synced = new KnownSynced();
    long writtenHlc;
    boolean staysOnLoop;
    @Nullable Suspension suspension;
    @Nullable Submission submission;

    private final JobFindings noJob = new JobFindings();
    private JobFindings findings = noJob;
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
        unsettled.awaitAll();
        submission = null;
    }

    /** What the current command reads at. */
    @Nullable ConsistencyLevel fetchLevel() {
        return placement.readLevel() != null ? placement.readLevel() : readLevel;
    }

    /** Whether the current job has the lock of a slot. */
    public boolean isLocked() {
        return fetched.isLocked();
    }

    public boolean holdsLock(int slot) {
        return fetched.holds(slot);
    }

    /** See {@link Fetched#lacksLocks}. */
    public boolean lacksLocks() {
        return fetched.lacksLocks;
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

    /** A slot's queue runs jobs of the client. */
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

    /** {@code WAIT} has been answered, or nobody is there to be answered. */
    void endWait() {
        wait.isWaiting = false;
        wait.number++;
        copies.own.forget();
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
        if (fetched.count > 0 && --fetched.ahead < 0) {
            fetched.clear();
        }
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

    /** Whether records have been read, for the command or ahead of it. */
    public boolean hasFetched() {
        return fetched.count > 0;
    }

    /** Whether a read is under way that reads for later commands may join. */
    public boolean isFetching() {
        return fetched.outstanding > 0 && !fetched.isLocked();
    }

    /** Whether the command waits for a walk over a large collection. */
    public boolean awaitsElements() {
        return fetched.pendingGathering() != null;
    }

    /** What the job does to the size of the stores, with all that its scripts have called. */
    WriteKind writeKind() {
        return findings.withScripts(placement.kind());
    }

    /** The writes of this turn. */
    WriteGroup writes() {
        unsettled.mayHaveChanges = true;
        return group().writes(writeKind());
    }

    /** The same group, for messages to join. */
    WriteGroup group() {
        if (unsettled.group == null) {
            unsettled.group = new WriteGroup(groupClients == null ? copies.own : groupClients);
            unsettled.group.trace(trace);
        }
        return unsettled.group;
    }

    public void note(long memberId, String step, String why) {
        if (trace != null) {
            trace.note(memberId, step, why);
        }
    }
}
