package io.ringtail.cluster.execution;

import io.ringtail.cluster.leader.Submission;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.view.Suspension;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's state in the cluster: its levels, its current command, and what its replies wait for. Made for each
 * connection, and for each command that runs beside one or for another node. Confined to the thread that runs the
 * client's command.
 */
public final class ClientState {
    public final Attempt attempt = new Attempt();
    public final Unsettled unsettled = new Unsettled();

    final Fetched fetched = new Fetched();
    final ReplicaWaits.Waiting wait = new ReplicaWaits.Waiting();
    WrittenCopies copies = new WrittenCopies();
    KnownSynced synced = new KnownSynced();
    long writtenHlc;
    boolean staysOnLoop;
    @Nullable Suspension suspension;
    @Nullable Submission submission;

    private @Nullable ConsistencyLevel readLevel;
    private @Nullable ConsistencyLevel writeLevel;
    private Supplier<@Nullable TokenRanges> answeredTokens = () -> null;
    private @Nullable RequestTrace trace;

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
        return attempt.readLevel != null ? attempt.readLevel : readLevel;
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

    /**
     * This state is that of a command carried out for another node: who accepts its writes is counted for that node's
     * client.
     */
    public void countFor(Acceptances client) {
        copies.own = client;
        synced.ofAnother();
    }

    /**
     * This state is that of a command carried out beside others of {@code client}: at its levels, and what it writes
     * is the client's.
     */
    public void actFor(ClientState client) {
        readLevel = client.readLevel;
        writeLevel = client.writeLevel;
        copies = client.copies;
        synced = client.synced;
        staysOnLoop = client.staysOnLoop;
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
        attempt.nextCommand();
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

    /** The writes of this turn. */
    WriteGroup writes() {
        unsettled.mayHaveChanges = true;
        return group().writes(attempt.writeKind());
    }

    /** The same group, for messages to join. */
    WriteGroup group() {
        if (unsettled.group == null) {
            unsettled.group = new WriteGroup(copies.own);
            unsettled.group.trace(trace);
        }
        return unsettled.group;
    }

    void note(long memberId, String step, String why) {
        if (trace != null) {
            trace.note(memberId, step, why);
        }
    }
}
