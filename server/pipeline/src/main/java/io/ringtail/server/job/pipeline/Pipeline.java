package io.ringtail.server.job.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobExecutor;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.JobState.HandedBack;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Stage;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one client, in their order. A connection has a pipeline, and so has whatever runs beside one. Confined to
 * its event loop.
 *
 * <ol>
 *   <li>One job is the <i>head</i>. The pipeline takes the next job when the head is answered or has left for a slot's
 *       queue. {@link Lanes} has the jobs that have left, and the rule of order.
 *   <li>Replies go out in the order of their jobs ({@link ClientReplies}).
 *   <li>A worker has the head and the reply writer from {@link #endTurn}, which gives the writer away empty, until it
 *       tells what has become of the job.
 * </ol>
 */
public final class Pipeline implements Job.Host, Lanes.Listener, Delegates.WorkerListener {

    private final JobLoop loop;
    private final Turns turns;
    private final JobExecutor executor;
    private final PipelineClient owner;
    private final @Nullable Session session;
    private final ClientState client;
    private final ReplyMemory memory;
    private final ReplyWriter writer;
    private final ClientReplies replies;
    final Lanes lanes;
    public final BlockedHead blocked;

    /** Null before the first job, and when the last one has left. */
    private @Nullable Job head;

    private boolean hasWrittenInTurn;
    private boolean hasWorkerAwaitedLog;
    private boolean looksBehindSoon;
    private boolean isClosed;

    /** @param session null unless the jobs are the requests of a connection */
    public Pipeline(
            JobLoop loop, PipelineClient owner, @Nullable Session session, ClientState client, ReplyMemory memory) {
        this.loop = loop;
        this.turns = loop.turns();
        this.executor = loop.executor();
        this.owner = owner;
        this.session = session;
        this.client = client;
        this.memory = memory;
        writer = new ReplyWriter(memory);
        lanes = new Lanes(loop, client, this);
        replies = new ClientReplies(loop.delegates(), session, client, writer, this::lanesChanged);
        blocked = new BlockedHead(loop, lanes, replies);
    }

    /** Has large replies written into the buffers of a socket's pool. {@link #close} gives them back. */
    public void poolReplies(ByteBufAllocator allocator) {
        writer.usePool(allocator);
    }

    /** What the head waits for; {@link JobState#ANSWERED} if the pipeline takes the next job. */
    public JobState state() {
        return head == null ? JobState.ANSWERED : head.state();
    }

    public boolean isFree() {
        return state() == JobState.ANSWERED;
    }

    // ---- jobs

    /** Takes a connection's next request, which may lie in its decoder. */
    public void run(Request request) {
        advance(begin(request));
    }

    /** Takes a request in memory of its own without starting it. Returns the step that starts it, in a later turn. */
    public Runnable holdBack(Request request) {
        begin(request).stopAt(Wait.THROTTLED);
        return () -> runAgainIf(Wait.THROTTLED);
    }

    private Job begin(Request request) {
        Job job = head == null ? take(Job.of(Objects.requireNonNull(session))) : head;
        job.begin(request);
        client.nextCommand();
        return job;
    }

    /** Takes a job that has no session. */
    public void run(Job job) {
        take(job);
        writer.protocolVersion(job.caller().protocolVersion());
        client.nextCommand();
        advance(job);
    }

    private Job take(Job job) {
        head = job;
        job.runsAt(this);
        client.runs(job.findings());
        return job;
    }

    private void advance(Job job) {
        job.goOn();
        int mark = writer.mark();
        int shownBefore = client.pending.shownInTurn();
        replies.place(job);
        memory.begins(job);
        JobState state = session == null && job.isCancelled() ? findNothing() : executor.admit(job, writer);
        if (state == JobState.READY) {
            // A job without a session is announced from its start, so that says nothing of its place in the order.
            boolean isInOrder = lanes.isEmpty() || (session != null && job.isAnnounced());
            state = isInOrder ? executor.run(job, writer) : runInOrder(job);
        }
        hasWrittenInTurn |= job.hasWritten();
        if (memory.ended(state == JobState.ANSWERED)) {
            writer.rollback(mark);
            client.pending.unshow(shownBefore);
            state = Wait.POSTPONED;
        }
        job.stopAt(state);
        if (state != JobState.ANSWERED) {
            await(job);
            return;
        }
        replies.keepIfShown(job, shownBefore);
        answered(job, mark);
    }

    private JobState findNothing() {
        executor.abandon(client);
        writer.nullArray();
        return JobState.ANSWERED;
    }

    private JobState runInOrder(Job job) {
        Footprint footprint = executor.footprint(job);
        return switch (lanes.order(footprint)) {
            case RUN -> executor.run(job, writer);
            case QUEUE -> executor.queueAt(job, footprint.slot(0));
            case WAIT -> Wait.BEHIND;
        };
    }

    private void await(Job job) {
        if (job.state() == Wait.CALLBACK && client.isFetching()) {
            owner.fetchAhead(job, lanes::mayWrite);
        }
        job.keep(owner.keep(job.request()));
        if (!job.state().keepsClaims() && client.suspension() == null) {
            client.letGo();
        }
        switch (job.state()) {
            case ForOwner leaving -> leave(job, leaving);
            case Wait.BEHIND -> lookBehindSoon();
            case Wait.IN_LINE -> LineWait.begin(turns, job, () -> runAgainIf(Wait.IN_LINE));
            case Wait.POSTPONED -> postpone(job);
            case Wait.THROTTLED -> executor.writeGate().await(() -> runAgainIf(Wait.THROTTLED));
            case InParts(Parts parts) -> loop.delegates().runParts(parts, job.caller(), client, this::answer);
            case Blocked how -> {
                forgetFetched();
                blocked.begin(job, how, this::answer);
                owner.blocked();
            }
            case Wait.CALLBACK, Wait.FOR_WORKER -> {}
            case Stage _, HandedBack _ -> throw new IllegalStateException("a job waits as " + job.state());
        }
    }

    private void answered(Job job, int mark) {
        client.letGo();
        job.endTransaction();
        replies.countReply(mark);
    }

    /** The requests that had come are all run: what was fetched ahead and not asked for is let go. */
    public void forgetFetched() {
        if (client.hasFetched()) {
            executor.abandon(client);
        }
    }

    // ---- jobs that leave

    private void leave(Job job, ForOwner leaving) {
        job.endTransaction();
        boolean staysHead = executor.holdsUpPipeline(job);
        job.leavePipeline();
        replies.addGap(job);
        lanes.add(job, leaving.destination(), leaving.awaited());
        head = staysHead ? job : null;
        client.runsNothing();
    }

    @Override
    public void answered(Job job) {
        job.end();
        if (isClosed || blocked.maybeTake(job)) {
            return;
        }
        replies.gapFilled(job);
        if (session != null) {
            executor.delivered(job, session);
        }
        if (job == head) {
            head = null;
            turns.execute(this::goOn);
        }
    }

    @Override
    public void lanesChanged() {
        if (!isClosed) {
            owner.repliesChanged();
        }
    }

    @Override
    public boolean takesReplies() {
        return isClosed || owner.takesReplies();
    }

    // ---- a head that waits

    /** Null has the head run again. A blocked client that is dismissed gets an empty reply. */
    private void answer(byte @Nullable [] reply) {
        Job job = head;
        if (isClosed || job == null) {
            return;
        }
        if (reply == null) {
            runAgain(job);
            return;
        }
        turns.beginTurn();
        if (session != null && reply.length > 0) {
            job.answer(reply);
            executor.delivered(job, session);
            job.answer(new byte[0]);
        }
        boolean isInGap = blocked.isAnsweredByTry();
        if (blocked.end()) {
            owner.unblocked();
        }
        job.end();
        if (isInGap) {
            client.letGo();
            replies.answeredByTry();
            goOn();
            return;
        }
        int mark = writer.mark();
        try {
            writer.raw(reply, 0, reply.length);
        } catch (RuntimeException | OutOfMemoryError e) {
            owner.failed(e);
            return;
        }
        answered(job, mark);
        goOn();
    }

    private void goOn() {
        if (!isClosed) {
            turns.beginTurn();
            owner.goOn();
        }
    }

    @Override
    public void resume() {
        runAgainIf(Wait.CALLBACK);
    }

    @Override
    public void resumeSoon() {
        turns.execute(this::resume);
    }

    private void runAgainIf(JobState awaited) {
        if (head != null && head.state() == awaited && !isClosed) {
            runAgain(head);
        }
    }

    private void runAgain(Job job) {
        turns.beginTurn();
        executor.startClock();
        try {
            advance(job);
            owner.goOn();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Whoever has brought the last record brings others theirs: this pipeline alone is broken.
            owner.failed(e);
        }
    }

    /** Writes without a reply end unseen, so a head that waits for them has to look. */
    private void lookBehindSoon() {
        if (!looksBehindSoon && replies.holdsNothing() && writer.size() == 0 && !replies.hasGapsInTurn()) {
            looksBehindSoon = true;
            turns.schedule(
                    () -> {
                        looksBehindSoon = false;
                        goOnBehind();
                    },
                    1);
        }
    }

    private void goOnBehind() {
        if (replies.holdsNothing()) {
            runAgainIf(Wait.BEHIND);
        }
    }

    private void postpone(Job job) {
        long millis = Math.clamp(loop.delegates().pauseMillis(), job.findings().retryMillis(), 1000);
        turns.schedule(this::retry, session == null ? Math.min(millis, ReplyMemory.LOOK_MILLIS) : millis);
    }

    /** Tries a postponed job again. */
    public void retry() {
        if (state() == Wait.POSTPONED && memory.isMissing()) {
            turns.schedule(this::retry, ReplyMemory.LOOK_MILLIS);
        } else {
            runAgainIf(Wait.POSTPONED);
        }
    }

    private void submit(Job job) {
        job.goToWorker();
        if (loop.delegates().runOnWorker(job, writer, this)) {
            return;
        }
        // A transaction that has committed its parts must not be refused.
        boolean isRefused = job.parts() == null;
        if (isRefused) {
            replies.writeError("ERR too many commands wait for the disk", Access.NONE);
        }
        turns.execute(() -> workDone(isRefused ? JobState.ANSWERED : Wait.POSTPONED, 0));
    }

    @Override
    public void workRefused(String error) {
        writer.rollback(0);
        replies.writeError(error, Access.WRITE);
        workDone(JobState.ANSWERED, 0);
    }

    @Override
    public void workDone(JobState state, long position) {
        Job job = Objects.requireNonNull(head);
        job.stopAt(state);
        if (isClosed) {
            release();
            return;
        }
        turns.beginTurn();
        turns.needDurable(position);
        hasWorkerAwaitedLog |= position > 0;
        if (state == JobState.ANSWERED) {
            answered(job, 0);
        } else {
            await(job);
        }
        owner.goOn();
    }

    // ---- replies

    public ClientReplies replies() {
        return replies;
    }

    /** The log has not taken the turn. If a job has written in it, each reply of the turn becomes this error. */
    public void refuseTurn(String error) {
        if (hasWrittenInTurn && state() != Stage.ON_WORKER) {
            replies.refuseTurn(error);
        }
    }

    /** Whether a reply of this turn may acknowledge a write. */
    public boolean acknowledgesWrites() {
        return hasWrittenInTurn || hasWorkerAwaitedLog;
    }

    /** Returns the turn's replies if they can be sent at once. Not while the head is on a worker. */
    public @Nullable ByteBuf endTurn(@Nullable HeldTurn turn, ByteBufAllocator allocator) {
        hasWrittenInTurn = false;
        hasWorkerAwaitedLog = false;
        ByteBuf out = replies.endTurn(turn, allocator);
        if (state() == Wait.FOR_WORKER) {
            submit(Objects.requireNonNull(head));
        } else if (state() == Wait.BEHIND && out == null) {
            lookBehindSoon();
        } else if (state() == Wait.BEHIND) {
            turns.execute(this::goOnBehind);
        }
        return out;
    }

    /** Takes the next of the held replies; null if they have to wait, or if there are none. */
    public @Nullable ByteBuf takeReady(ByteBufAllocator allocator) {
        ByteBuf ready = replies.takeReady(allocator);
        if (ready != null && replies.holdsNothing() && state() == Wait.BEHIND) {
            turns.execute(this::goOnBehind);
        }
        return ready;
    }

    @Override
    public Runnable holdReply(Job job) {
        HeldTurn.Waiter gate = replies.closeGate();
        return () -> turns.execute(gate::durable);
    }

    /** Of this turn's replies; 0 while a worker writes them. */
    public int turnBytes() {
        return state() == Stage.ON_WORKER ? 0 : writer.size();
    }

    /** Of the requests of jobs that wait. */
    public long requestBytes() {
        return lanes.bytes() + (head == null || isFree() || head.queued() != null ? 0 : head.bytes());
    }

    public boolean hasNothingInTurn() {
        return isFree() && writer.size() == 0 && !replies.hasGapsInTurn();
    }

    public boolean holdsNothing() {
        return replies.holdsNothing() && !replies.hasGapsInTurn();
    }

    @Nullable
    Job head() {
        return head;
    }

    // ---- the end

    /** The client is gone. Jobs that have left still run, as Redis runs what it has read. */
    public void close() {
        isClosed = true;
        blocked.leave();
        replies.drop();
        client.pending.abandonReads();
        if (state() != Stage.ON_WORKER) {
            release();
        }
    }

    private void release() {
        executor.abandon(client);
        writer.release();
        owner.released();
    }

    @Override
    public ClientState client() {
        return client;
    }

    @Override
    public int loopIndex() {
        return turns.loopIndex();
    }
}
