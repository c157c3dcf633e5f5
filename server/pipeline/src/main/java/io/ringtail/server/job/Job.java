package io.ringtail.server.job;

import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Stage;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.CurrentJob;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One command or transaction from its arrival to its reply.
 *
 * <p>A job begins in a pipeline. It is answered there, or it {@linkplain #leavePipeline leaves} for the queue of a
 * slot, on this node or another. A pipeline uses one object for all jobs that it answers itself, so these allocate
 * nothing. Confined to the job's event loop, or to the worker that runs it.
 */
public final class Job implements CurrentJob {

    public static final Request EXEC = Request.of("EXEC".getBytes(StandardCharsets.US_ASCII));

    private static final byte[] NO_REPLY = {};

    /** The pipeline or the slot's queue that runs a job. */
    public interface Host {
        /** Has the records and locks of the job. */
        ClientState client();

        /** Which of the event loops it is on. */
        int loopIndex();

        void resume();

        /** {@link #resume} from any thread. */
        void resumeSoon();

        /** See {@link CurrentJob#holdReply}. */
        Runnable holdReply(Job job);
    }

    private final JobFindings findings = new JobFindings();
    private final Origin origin;

    private JobState state = JobState.ANSWERED;
    private @Nullable Host host;
    private @Nullable Session session;
    private Caller caller;
    private Request request;
    private @Nullable Command command;
    private @Nullable QueuedTransaction queued;
    private boolean isOfTransaction;
    private boolean isAnnounced;
    private boolean hasWritten;
    private BooleanSupplier isCancelled = () -> false;
    private @Nullable Parts parts;
    private @Nullable AwaitedWork awaited;

    private byte[] replyArray = NO_REPLY;
    private int replyOffset;
    private int replySize;

    private Job(Origin origin, Caller caller, Request request) {
        this.origin = origin;
        this.caller = caller;
        this.request = request;
    }

    /** The object for the jobs of a client; {@link #begin} makes it the next one. */
    public static Job of(Session session) {
        Job job = new Job(Origin.CLIENT, session.caller(), EXEC);
        job.session = session;
        return job;
    }

    /**
     * A job without a session. Permissions are not checked for it, other than those of the commands in its scripts.
     *
     * @param request is kept; {@link #EXEC} if the job is a transaction
     */
    public static Job of(
            Origin origin, Caller caller, Command command, Request request, @Nullable QueuedTransaction queued) {
        Job job = new Job(origin, caller, request);
        job.state = JobState.READY;
        job.isAnnounced = true;
        job.names(command, queued);
        return job;
    }

    /** The client's next request. It may still lie in the decoder's buffer. */
    public void begin(Request next) {
        state = JobState.READY;
        caller = Objects.requireNonNull(session).caller();
        request = next;
        command = null;
        queued = null;
        isAnnounced = false;
        hasWritten = false;
        parts = null;
        awaited = null;
        findings.clear();
    }

    /** The job is answered, and the object waits for the next request. */
    public void forget() {
        request = EXEC;
        queued = null;
        parts = null;
        awaited = null;
    }

    /** The same command as a new job, without a session. */
    public Job again() {
        Job again = of(origin == Origin.CLIENT ? Origin.ADMITTED : origin, caller, command(), request, queued);
        again.isCancelled = isCancelled;
        return again;
    }

    /** A command of this transaction that runs by itself, outside of the commit. */
    public Job step(Command stepCommand, Request stepRequest, int database) {
        Job step = of(
                origin,
                (session == null ? caller : session.caller()).inDatabase(database),
                stepCommand,
                stepRequest,
                null);
        step.session = session;
        step.host = host;
        step.isOfTransaction = true;
        return step;
    }

    /** Stands for this job on another thread, which may go on when the job has ended. */
    public Job deputy(Request running, int database) {
        Job deputy = of(origin, caller.inDatabase(database), command(), running, null);
        deputy.isOfTransaction = queued != null;
        return deputy;
    }

    public Origin origin() {
        return origin;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public @Nullable Session session() {
        return session;
    }

    /** Null unless the job runs in the pipeline of a client that tracks keys. */
    public @Nullable Tracker tracker() {
        return session == null ? null : session.tracker();
    }

    public Request request() {
        return request;
    }

    /** The request has been copied out of the decoder's buffer. */
    public void keep(Request copy) {
        request = copy;
    }

    public JobFindings findings() {
        return findings;
    }

    // ---- what it is

    public boolean isLookedUp() {
        return command != null;
    }

    /** @param transaction null unless the command is {@code EXEC} behind {@code MULTI} */
    public void names(Command found, @Nullable QueuedTransaction transaction) {
        command = found;
        queued = transaction;
    }

    public Command command() {
        return Objects.requireNonNull(command);
    }

    /** Null unless the job is a transaction. */
    public @Nullable QueuedTransaction queued() {
        return queued;
    }

    @Override
    public boolean isInTransaction() {
        return queued != null || isOfTransaction;
    }

    /** Whether it may touch keys that it does not name, and may go on at another thread. */
    public boolean hasScripts() {
        return queued == null ? command().has(CommandFlag.SCRIPT) : queued.any(QueuedTransaction::maySuspend);
    }

    /** Whether its command has a flag, or one of its transaction. */
    public boolean has(CommandFlag flag) {
        return queued == null ? command().has(flag) : queued.any(command -> command.has(flag));
    }

    @Override
    public boolean isWoken() {
        return origin == Origin.RETRY;
    }

    /** Whether it is one command that only reads the keys that it names. */
    public boolean isRead() {
        return queued == null
                && command().has(CommandFlag.READONLY)
                && !command().has(CommandFlag.SCRIPT);
    }

    /** Whether it is a read that goes to a slot's queue only to follow other jobs, and could as well run elsewhere. */
    public boolean isBriefRead() {
        return isRead() && !findings.isOvertaken();
    }

    /** About what the job takes of the heap while it waits. */
    public long bytes() {
        int last = request.count() - 1;
        return queued == null
                ? 256L + request.offset(last) + request.size(last) - request.offset(0)
                : 256L + queued.transaction().bytes();
    }

    // ---- on its way

    public JobState state() {
        return state;
    }

    /** The job runs again, or for the first time. */
    public void goOn() {
        require(!(state instanceof Stage) || state == Stage.READY, "go on");
        state = Stage.READY;
    }

    /** A run on the job's loop or on a worker has come so far. */
    public void stopAt(JobState outcome) {
        require(state == Stage.READY || state == Stage.ON_WORKER, "stop");
        state = outcome;
    }

    public void goToWorker() {
        require(state == Wait.FOR_WORKER, "go to a worker");
        state = Stage.ON_WORKER;
    }

    /** An owner, the job's parts, or the end of its wait for elements have answered it. */
    public void end() {
        require(state == Stage.AT_OWNER || state instanceof InParts || state instanceof Blocked, "end");
        state = Stage.ANSWERED;
    }

    private void require(boolean isAllowed, String transition) {
        if (!isAllowed) {
            throw new IllegalStateException("a job that is " + state + " cannot " + transition);
        }
    }

    /** Whether it has passed its checks and found its place in its pipeline's order, and monitors have seen it. */
    public boolean isAnnounced() {
        return isAnnounced;
    }

    public void announced() {
        isAnnounced = true;
    }

    /** Whether its reply tells of a write that the log of this turn has yet to take. */
    public boolean hasWritten() {
        return hasWritten;
    }

    public void wrote() {
        hasWritten = true;
    }

    /**
     * Says how to tell that nobody wants the job any more. It finds nothing then, unless it has run or left this node.
     */
    public void cancelIf(BooleanSupplier isUnwanted) {
        isCancelled = isUnwanted;
    }

    public boolean isCancelled() {
        return isCancelled.getAsBoolean();
    }

    public void runsAt(Host where) {
        host = where;
    }

    public Host host() {
        return Objects.requireNonNull(host);
    }

    public ClientState client() {
        return host().client();
    }

    @Override
    public void resume() {
        host().resume();
    }

    @Override
    public Runnable holdReply() {
        return host().holdReply(this);
    }

    @Override
    public byte[] await(Supplier<CompletableFuture<byte[]>> work) {
        if (awaited == null || awaited.isTaken()) {
            awaited = new AwaitedWork(work.get(), host()::resumeSoon, awaitedNanos());
        }
        return awaited.take();
    }

    /** How long {@link #await} has taken; 0 for most jobs. */
    public long awaitedNanos() {
        return awaited == null ? 0 : awaited.nanos();
    }

    @Override
    public void runInParts(Parts its) {
        parts = its;
    }

    public @Nullable Parts parts() {
        return parts;
    }

    /** If the job is its client's transaction, what the client sends next is not queued. */
    public void endTransaction() {
        if (session != null && queued != null) {
            session.endTransaction();
        }
    }

    /** From now on the job is the same wherever it runs: it knows no session. */
    public void leavePipeline() {
        require(state instanceof ForOwner, "leave its pipeline");
        session = null;
        state = Stage.AT_OWNER;
    }

    // ---- the reply of a job that has left its pipeline

    /** The array is kept, and may hold the replies of other jobs. */
    public void answer(byte[] array, int offset, int size) {
        replyArray = array;
        replyOffset = offset;
        replySize = size;
    }

    public void answer(byte[] reply) {
        answer(reply, 0, reply.length);
    }

    public void answerError(String error) {
        answer(errorReply(error));
    }

    public static byte[] errorReply(String error) {
        return ("-" + error.replace('\r', ' ').replace('\n', ' ') + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    public void answerNothing() {
        answer(nothingReply(caller.protocolVersion()));
    }

    public static byte[] nothingReply(int protocolVersion) {
        return (protocolVersion == 3 ? "_\r\n" : "*-1\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    public byte[] copyOfReply() {
        return Arrays.copyOfRange(replyArray, replyOffset, replyOffset + replySize);
    }

    public byte[] replyArray() {
        return replyArray;
    }

    public int replyOffset() {
        return replyOffset;
    }

    public int replySize() {
        return replySize;
    }
}
