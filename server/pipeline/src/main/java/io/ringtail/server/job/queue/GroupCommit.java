package io.ringtail.server.job.queue;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.quorum.Failure;
import io.ringtail.cluster.quorum.FailureTexts;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.HandedBack;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.WriteGate;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.dispatch.Followers;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.LineWait;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.waiting.BlockedClients;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group of jobs, from the run of the first to the fate of all.
 *
 * <p>The first job gets its locks and records as any job does. When it has run, the jobs behind it run on its staged
 * changes, each with a savepoint. Then the jobs of other slots follow, as long as none of them has to wait for
 * anything. All commit as one {@link Group}. Jobs that arrive for these slots meanwhile make a later group. So a slot
 * takes one round trip for each group, not for each job.
 *
 * <ol>
 *   <li>The jobs of a slot run in the order of their {@link SlotLine}. Only a waiting client may come between them.
 *   <li>A job that would have to wait ends the group before it, and is the first of another one.
 *   <li>A slot's next group begins when the last one has its fate. So a job runs again only if its group was void.
 * </ol>
 *
 * <p>Reused for one group after the other. Confined to its event loop.
 */
final class GroupCommit implements Job.Host, Followers, SlotLine.Holder {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    // A group takes no further job when it has reached one of these.
    private static final int JOBS_MAX = 512;
    private static final int BYTES_MAX = 256 << 10;
    private static final long NANOS_MAX = 5_000_000;

    private static final Failure REPLIES_LOST = new Failure.Unknown("there is no memory for its reply");
    private static final int JOBS_BETWEEN_LOOKS = 4;

    /** The lines that no group has. */
    interface Lines {
        /** Takes the next line; null if none is due, or if its first batch has to be handed back. */
        @Nullable
        SlotLine nextToJoin();

        /** Takes back a line that {@link #nextToJoin} has given, and of which no job is in the group. */
        void putFirst(SlotLine line);

        void giveBack(SlotLine line);

        void ended(GroupCommit group);

        /** Runs a step in which waiting clients may ask to be {@linkplain GroupWaiters#serve served} by a group. */
        void whileServing(GroupWaiters waiters, Runnable step);
    }

    /** What the groups of one event loop share. */
    record Context(
            Turns turns,
            Dispatcher dispatcher,
            Execution execution,
            GroupWriter out,
            BlockedClients blockedClients,
            Lines lines) {}

    private enum Stage {
        EMPTY,
        /** The first job runs when the turn ends. */
        DUE,
        /** The first job waits for locks or records, or for a moment to pass. */
        WAITING,
        /** Followers are running. */
        STAGING,
        /** The changes of all members are on their way. */
        COMMITTED,
        /** The first job has its reply, and no other job has been committed with it. */
        RAN
    }

    private final Context context;
    private final ClientState client = new ClientState();

    /** That of the first job, and those that have joined. */
    private final List<SlotLine> lines = new ArrayList<>();

    private final Group group = new Group();
    private final GroupFate fate;
    private final GroupWaiters waiters;

    private final Runnable run = () -> run(true);

    private Stage stage = Stage.EMPTY;
    private @Nullable Job first;
    private long startNanos;
    /** How many slots of this node the first job has locked for itself. */
    private int firstLockCount;

    GroupCommit(Context context) {
        this.context = context;
        fate = new GroupFate(context.execution, client, group, this::end);
        GroupWaiters.Context ofWaiters = new GroupWaiters.Context(
                context.dispatcher, context.out, context.blockedClients, context.lines::whileServing);
        waiters = new GroupWaiters(ofWaiters, client, group, this::follow);
        client.staysOnLoop(true);
    }

    void begin(SlotLine line) {
        line.holdBy(this);
        lines.add(line);
        stage = Stage.DUE;
        run(false);
    }

    /** One of its lines has grown. */
    @Override
    public void batchAdded() {
        if (client.suspension() != null) {
            context.turns.beforeTurnEnds(this::sendReadsBack);
        }
    }

    @Override
    public void resume() {
        if (stage == Stage.WAITING) {
            // At the end of the turn, so that all jobs of the turn can follow.
            stage = Stage.DUE;
            context.turns.beforeTurnEnds(run);
        }
    }

    @Override
    public void resumeSoon() {
        context.turns.execute(this::resume);
    }

    // ---- the first job

    /** @param hasWaited whether its first batch may have become overdue since the line was taken */
    private void run(boolean hasWaited) {
        context.dispatcher.startClock();
        try {
            if (first != null || !hasWaited) {
                runFirst(lines.getFirst().batches.element());
            }
        } finally {
            if (stage == Stage.DUE) {
                leaveLines();
            }
        }
    }

    private void leaveLines() {
        for (int i = 0; i < lines.size(); i++) {
            context.lines.giveBack(lines.get(i));
        }
        lines.clear();
        stage = Stage.EMPTY;
        context.lines.ended(this);
    }

    private void runFirst(JobBatch batch) {
        Job job = batch.next();
        if (job != first) {
            WriteGate gate = context.dispatcher.writeGate();
            if (!job.isRead() && !gate.tryPass()) {
                stage = Stage.WAITING;
                gate.await(this::resume);
                return;
            }
            begin(job, batch);
        }
        if (job.isCancelled()) {
            endFirst();
            job.answerNothing();
            batch.answered(false);
            return;
        }
        group.clear();
        client.countFor(batch.client.acceptances());
        JobState state = advance(job);
        if (state == JobState.ANSWERED) {
            ran(job, batch);
            return;
        }
        // A run that has got as far as its commit may have begun a group of writes.
        WriteGroup ignored = client.pending.takeGroup();
        waiters.sendBack();
        if (job.findings().has(Finding.IN_BACKGROUND)) {
            batch.takesLong();
        }
        stage = Stage.DUE;
        switch (state) {
            case Wait.CALLBACK -> {
                stage = Stage.WAITING;
                sendReadsBack();
            }
            case Wait.IN_LINE -> {
                stage = Stage.WAITING;
                LineWait.begin(context.turns, job, this::resume);
            }
            case Wait.POSTPONED, Wait.BEHIND -> {
                client.letGo();
                stage = Stage.WAITING;
                context.turns.schedule(this::resume, job.findings().retryMillis());
            }
            case HandedBack.MOVED -> handBackAll();
            case HandedBack.FOR_PARTS -> handBack(batch, JobBatch.Rest.IN_PARTS);
            case InParts _ -> handBack(batch, JobBatch.Rest.IN_PARTS);
            case Wait.FOR_WORKER -> handBack(batch, JobBatch.Rest.TOO_LONG);
            default -> throw new IllegalStateException("the first job of a slot is " + state);
        }
    }

    private void handBack(JobBatch batch, JobBatch.Rest why) {
        endFirst();
        batch.handBack(why);
    }

    /** Reads do not wait for a long script. The first batch stays, because the suspended job is its own. */
    private void sendReadsBack() {
        if (client.suspension() != null) {
            ArrayDeque<JobBatch> batches = lines.getFirst().batches;
            List<JobBatch> reads =
                    batches.stream().skip(1).filter(JobBatch::hasOnlyBriefReads).toList();
            JobBatch own = batches.element();
            batches.removeIf(batch -> batch != own && batch.hasOnlyBriefReads());
            reads.forEach(batch -> batch.handBack(JobBatch.Rest.TOO_LONG));
        }
    }

    private void begin(Job job, JobBatch batch) {
        first = job;
        job.runsAt(this);
        client.reply.moveTo(0, false);
        client.runs(job.findings());
        client.locks.primary.arrived(batch.arrivalNanos());
        client.readLevel(batch.client.readLevel());
        client.writeLevel(batch.client.writeLevel());
        client.trace(batch.client.trace());
    }

    private JobState advance(Job job) {
        ReplyWriter writer = context.out.writerFor(job);
        try {
            return context.dispatcher.runFirst(job, writer, this);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("a command of {} failed", job.caller().peer(), e);
            writer.rollback(0);
            writer.error("ERR internal error");
            stage = stage == Stage.COMMITTED ? Stage.STAGING : stage;
            return JobState.ANSWERED;
        }
    }

    private void endFirst() {
        context.dispatcher.abandon(client);
        client.runsNothing();
        first = null;
    }

    private void handBackAll() {
        endFirst();
        lines.forEach(SlotLine::handBackAll);
    }

    // ---- its followers

    @Override
    public List<Job> expected() {
        return lines.getFirst().expectedFollowers(this::isAlike);
    }

    @Override
    public void stage() {
        Job job = Objects.requireNonNull(first);
        JobBatch itsBatch = lines.getFirst().batches.element();
        waiters.sendBack();
        group.clear();
        group.add(job, itsBatch, context.out.writer);
        stage = Stage.STAGING;
        firstLockCount = client.locks.ledCount();
        if (client.isLocked() && client.trace() == null && isGroupable(job)) {
            group.commitsAsEntry(client.isLed());
            startNanos = context.turns.nanoTime();
            waiters.serveAfter(job, lines.getLast().slot());
            boolean goesOn = addFollowers(lines.getFirst(), itsBatch);
            lines.getFirst().grouped(group.size());
            while (goesOn && !isFull()) {
                goesOn = addNextLine();
            }
            client.countFor(group.clients());
            client.intent.groupSize(group.size());
        }
    }

    /** Returns whether all jobs of another line have joined. */
    private boolean addNextLine() {
        SlotLine line = context.lines.nextToJoin();
        if (line == null) {
            return false;
        }
        int lockCount = client.locks.ledCount();
        if (line.slot() == JobBatch.NO_SLOT || !context.execution.moveGroupTo(line.slot())) {
            context.lines.putFirst(line);
            return false;
        }
        line.holdBy(this);
        lines.add(line);
        int sizeBefore = group.size();
        boolean haveAllJoined = addFollowers(line, null);
        if (group.size() == sizeBefore) {
            dropLines(lines.size() - 1, lockCount);
        }
        return haveAllJoined;
    }

    /** Returns whether all jobs of the line are in the group. */
    private boolean addFollowers(SlotLine line, @Nullable JobBatch firstBatch) {
        for (JobBatch batch : line.batches) {
            for (int i = batch.answeredCount() + (batch == firstBatch ? 1 : 0); i < batch.jobs.size(); i++) {
                Job job = batch.jobs.get(i);
                if (job.isCancelled() || !follow(job, batch)) {
                    return false;
                }
                group.add(job, batch, context.out.writer);
                waiters.serveAfter(job, lines.getLast().slot());
            }
        }
        return true;
    }

    private boolean isAlike(Job job, JobBatch batch) {
        return Objects.equals(batch.client.readLevel(), client.readLevel())
                && Objects.equals(batch.client.writeLevel(), client.writeLevel())
                && batch.client.trace() == null
                && isGroupable(job);
    }

    private boolean follow(Job job, JobBatch batch) {
        if (!isAlike(job, batch) || isFull()) {
            return false;
        }
        job.runsAt(this);
        // The changes must never grow into the direct write of what is too large for an entry, which is not atomic.
        long stagedBytesMax =
                Math.min(2L * BYTES_MAX, context.execution.entries().entryBytesMax() / 2);
        return context.dispatcher.follow(
                job, Objects.requireNonNull(first), context.out.writerFor(job), stagedBytesMax);
    }

    /** Whether the job's reply is complete before the commit. */
    private static boolean isGroupable(Job job) {
        QueuedTransaction queued = job.queued();
        return !job.findings().isLong() && (queued == null || !queued.any(QueuedTransaction::isDeferred));
    }

    private boolean isFull() {
        return group.size() >= JOBS_MAX
                || context.out.writer.size() >= BYTES_MAX
                || context.execution.overlay.encodedBytes() >= BYTES_MAX
                || (group.size() % JOBS_BETWEEN_LOOKS == 0 && context.turns.nanoTime() - startNanos > NANOS_MAX);
    }

    @Override
    public void restarted() {
        if (stage == Stage.STAGING) {
            stage = Stage.DUE;
            dropLines(1, firstLockCount);
        }
    }

    private void dropLines(int keptCount, int keptLockCount) {
        context.execution.fetcher().leaderLocks.keepFirst(client, keptLockCount);
        while (lines.size() > keptCount) {
            context.lines.putFirst(lines.removeLast());
        }
    }

    @Override
    public void committed() {
        stage = Stage.COMMITTED;
    }

    // ---- their fate

    private void ran(Job job, JobBatch batch) {
        ReplyWriter writer = context.out.writer;
        boolean hasCommitFailed = group.size() > 1 && stage != Stage.COMMITTED;
        if (group.size() <= 1) {
            group.clear();
            group.add(job, batch, writer);
        }
        try {
            group.keepReplies(writer.takeBytes(), hasCommitFailed);
        } catch (OutOfMemoryError e) {
            // The next group of any slot begins with an empty writer.
            writer.release();
            group.keepReplies(Job.errorReply(FailureTexts.of(REPLIES_LOST)), true);
        }
        stage = Stage.RAN;
        fate.await(job, context.turns);
    }

    private void end(@Nullable Failure failure) {
        endFirst();
        switch (failure) {
            case null -> group.answer();
            case Failure.Moved _ -> {
                waiters.sendBack();
                handBackAll();
            }
            case Failure.Refused _,
                    Failure.NoReplicas _,
                    Failure.NoMemory _,
                    Failure.Unknown _,
                    Failure.TimedOut _,
                    Failure.Other _ -> group.fail(failure);
        }
        waiters.forget();
        group.clear();
        leaveLines();
    }

    // ---- as the host of its jobs

    @Override
    public Runnable holdReply(Job job) {
        JobBatch batch = lines.stream()
                .flatMap(line -> line.batches.stream())
                .filter(each -> each.jobs.contains(job))
                .findFirst()
                .orElseThrow();
        batch.hold();
        return () -> context.turns.execute(() -> {
            context.turns.beginTurn();
            batch.release();
        });
    }

    @Override
    public ClientState client() {
        return client;
    }

    @Override
    public int loopIndex() {
        return context.turns.loopIndex();
    }
}
