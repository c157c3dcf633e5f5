package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.LockGrants;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.view.Obstacle;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.job.run.JobStripes;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.Preparation;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.SharedSection;
import io.ringtail.server.job.run.Statistics;
import io.ringtail.server.job.run.TrackedReads;
import io.ringtail.server.job.script.BackgroundRun;
import io.ringtail.server.job.script.ScriptRuns;
import io.ringtail.server.job.transaction.StepRunner;
import io.ringtail.server.job.transaction.TransactionRun;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.messaging.Outgoing;
import io.ringtail.server.session.Tracker;
import org.jspecify.annotations.Nullable;

/**
 * Runs the handlers of a job, commits what they have staged, and counts the job. What a handler throws becomes an error
 * reply. One for each thread that runs jobs; confined to it.
 */
final class Runner implements StepRunner {

    /** A value that was read is let go of after the command when it has more bytes. */
    private static final int KEPT_VALUE_BYTES = 1 << 20;

    /** How one attempt of a job uses the data. */
    private enum Access {
        UNLOCKED_READ,
        /** A read in the exclusive section. */
        EXCLUSIVE_READ,
        /** A brief write that nobody listens to, and that cannot fail halfway. */
        PLAIN_WRITE,
        /** Any other write, and all that holds a slot's lock in a cluster. */
        STAGED_WRITE
    }

    final Services services;
    final Call call;
    final ScriptRuns scripts;
    final Statistics statistics;
    final SharedSection section;

    private final RunContext context;
    private final Messaging messaging;
    private final Execution execution;
    private final JobStripes stripes;
    private final UnlockedReads reads;
    /** The time that the followers of the current job have taken. */
    private long followersNanos;

    Runner(RunContext context) {
        this.context = context;
        this.services = context.services();
        this.messaging = services.messaging();
        this.call = context.call();
        this.execution = call.execution();
        this.statistics = context.statistics();
        this.stripes = new JobStripes(execution.section().isStriped());
        this.section = new SharedSection(execution);
        this.reads = new UnlockedReads(call, execution);
        this.scripts = new ScriptRuns(context);
    }

    /** Returns null when one reply was written; otherwise why the job has to start again, with nothing done. */
    Restart.@Nullable Cause run(Job job, Origin countedAs, ReplyWriter reply, Followers followers) {
        Suspension suspension = job.client().suspension();
        if (suspension != null && suspension.isAway()) {
            return Pause.SUSPENDED;
        }
        Command command = job.command();
        int mark = reply.mark();
        long startNanos = call.clockNanos();
        String error = null;
        followersNanos = 0;
        try {
            while (!attemptWithStripes(job, reply, followers)) {
                reply.rollback(mark);
            }
        } catch (Restart e) {
            reply.rollback(mark);
            if (e.cause() == Pause.WORKER) {
                services.metrics().coldReads.increment();
            }
            if (e.cause() instanceof Obstacle obstacle) {
                execution.claimant().met(obstacle);
            }
            return e.cause();
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            reply.rollback(mark);
            // One huge allocation that failed leaves the heap as it was, and others may give theirs back.
            if (e instanceof OutOfMemoryError
                    && command.has(CommandFlag.READONLY)
                    && job.client().findings().retriesForMemory()) {
                return Pause.LATER;
            }
            error = context.errorOf(command, e);
            reply.error(error);
        } finally {
            releaseLargeValue();
        }
        job.client().letGo();
        call.startClock();
        long nanos = call.clockNanos() - startNanos - followersNanos + job.awaitedNanos();
        context.count(job, countedAs, command, job.request(), nanos, reply.mark() - mark, error);
        if (job.queued() != null) {
            MonitorFeed.send(services, job.session(), job.request());
        }
        return null;
    }

    @Override
    public boolean runStep(Job step, ReplyWriter reply) {
        return run(step, step.origin(), reply, Followers.NONE) == null;
    }

    /** The next command may be long in coming, and others need the memory. */
    private void releaseLargeValue() {
        if (call.record().tailSize() > KEPT_VALUE_BYTES) {
            byte[] ignored = call.record().clear().ownArray(0);
        }
    }

    /** Returns false when another attempt has to follow at once, as after long work. */
    private boolean attemptWithStripes(Job job, ReplyWriter reply, Followers followers) {
        try {
            return attempt(job, reply, followers);
        } catch (Restart e) {
            if (e.cause() != Rerun.STRIPES) {
                throw e;
            }
            job.findings().note(Finding.NEEDS_ALL_STRIPES);
            return false;
        }
    }

    private boolean attempt(Job job, ReplyWriter reply, Followers followers) {
        Command command = job.command();
        begin(job, reply);
        call.messages().begin(messaging.eventFlags());
        execution.beginReading(command.usesNamedKeysOnly());
        return switch (accessOf(job)) {
            case UNLOCKED_READ -> read(job, command);
            case EXCLUSIVE_READ -> attemptExclusive(job, false, reply, followers);
            case PLAIN_WRITE -> writePlainly(job, command);
            case STAGED_WRITE -> attemptExclusive(job, true, reply, followers);
        };
    }

    private Access accessOf(Job job) {
        Command command = job.command();
        if (execution.isDistributed() && job.client().isLocked()) {
            return Access.STAGED_WRITE;
        }
        if (command.has(CommandFlag.WRITE) || job.queued() != null || command.has(CommandFlag.SCRIPT)) {
            boolean isBrief = !execution.mayBlock() && !job.findings().has(Finding.IN_BACKGROUND);
            return isBrief && job.tracker() == null && needsNoStaging(command)
                    ? Access.PLAIN_WRITE
                    : Access.STAGED_WRITE;
        }
        boolean keepsWritersOut =
                command.has(CommandFlag.EXCLUSIVE) || job.client().findings().isOvertaken();
        return keepsWritersOut ? Access.EXCLUSIVE_READ : Access.UNLOCKED_READ;
    }

    private boolean needsNoStaging(Command command) {
        return command.has(CommandFlag.READS_FIRST) && !isListenedTo();
    }

    private void begin(Job job, ReplyWriter reply) {
        call.job(job);
        call.data().countsReads(job.origin().isCounted());
        call.begin(job.command(), job.request(), reply, job.caller().database());
    }

    private boolean read(Job job, Command command) {
        if (command.has(CommandFlag.READONLY)) {
            section.beginRead(command.has(CommandFlag.FAST), stripes.of(job));
        } else {
            section.leave();
        }
        if (!reads.run(job)) {
            return false;
        }
        if (call.messages().count() > 0) {
            publish(outgoing(job, false));
        }
        return true;
    }

    /** What is left of {@link #attemptExclusive} for most writes of an event loop: small enough to be inlined. */
    private boolean writePlainly(Job job, Command command) {
        section.beginJob(stripes.of(job));
        try {
            execution.admit(true);
            command.handler().run(call);
            execution.commit();
            job.wrote();
            return true;
        } catch (Restart e) {
            if (e.cause() != Rerun.BACKGROUND) {
                throw e;
            }
            job.findings().note(Finding.IN_BACKGROUND);
            return false;
        } finally {
            if (section.endJob()) {
                job.wrote();
            }
        }
    }

    private boolean attemptExclusive(Job job, boolean writes, ReplyWriter reply, Followers followers) {
        // A long job has no followers, and must not keep other clients from their slots.
        if (job.findings().isLong()
                && job.client().locks.borrowed() instanceof LockGrants held
                && held.hasLocksOfFollowers()) {
            throw Pause.LATER.restart();
        }
        Command command = job.command();
        QueuedTransaction queued = job.queued();
        TransactionRun transaction = queued == null ? null : new TransactionRun(context, scripts, job, queued);
        if (execution.worksAhead()) {
            Preparation.prepare(call, command, queued);
        }
        boolean maySuspend = transaction == null
                ? command.has(CommandFlag.SCRIPT) || job.findings().isLong()
                : transaction.hasScripts();
        Tracker tracker = job.tracker();
        if (tracker != null) {
            // What a client tracks depends on the order in which the store hears of changes.
            section.leave();
        }
        section.beginJob(stripes.of(job));
        long afterHlc = tracker != null && tracker.noLoop && writes
                ? messaging.tracking().writes(tracker)
                : -1;
        scripts.beginGroup();
        try {
            if (maySuspend) {
                scripts.beginJob(job);
            }
            if (writes) {
                execution.admit(needsNoStaging(command));
            }
            stage(job, transaction);
            if (followers != Followers.NONE) {
                stage(followers);
                begin(job, reply);
            }
            commit(job, writes);
            followers.committed();
        } catch (Restart e) {
            followers.restarted();
            if (e.cause() == Rerun.LONG_WORK) {
                return false;
            }
            throw e;
        } finally {
            scripts.endGroup();
            if (tracker != null && afterHlc >= 0) {
                messaging.tracking().wrote(tracker, afterHlc);
            }
            if (section.endJob()) {
                job.wrote();
            }
        }
        if (command.has(CommandFlag.WRITE)
                || (queued != null && queued.transaction().writes())) {
            // Even if it has changed nothing: its reply may tell of a write that the log has yet to take.
            job.wrote();
        }
        if (transaction != null) {
            transaction.finish(this);
        }
        return true;
    }

    private void stage(Job job, @Nullable TransactionRun transaction) {
        if (transaction != null) {
            transaction.stage();
        } else if (job.findings().walksUnderLocks()) {
            BackgroundRun.runCommand(context, job, job.command());
        } else {
            scripts.handle(job, job.command());
        }
        execution.endReading();
    }

    private void stage(Followers followers) {
        execution.overlay.keep(Savepoint.JOB);
        call.startClock();
        long startNanos = call.clockNanos();
        followers.stage();
        followersNanos = call.clockNanos() - startNanos;
    }

    private void commit(Job job, boolean writes) {
        Outgoing outgoing = outgoing(job, writes);
        execution.commit();
        Tracker tracker = job.tracker();
        if (tracker != null) {
            execution.overlay.saveDeferred();
        }
        publish(outgoing);
        QueuedTransaction queued = job.queued();
        if (tracker != null && queued != null) {
            TrackedReads.committed(services, tracker, queued.transaction());
        }
    }

    /**
     * Stages a follower's changes on those of the jobs before it, and writes its reply. Returns false, with nothing
     * done, if the job would have to wait, or would make the changes larger than {@code stagedBytesMax}.
     */
    boolean follow(Job job, ReplyWriter reply, long stagedBytesMax) {
        QueuedTransaction queued = job.queued();
        int mark = reply.mark();
        int published = call.messages().count();
        long startNanos = call.clockNanos();
        TransactionRun transaction = null;
        String error = null;
        boolean isKept = false;
        try {
            begin(job, reply);
            transaction = queued == null ? null : new TransactionRun(context, scripts, job, queued);
            if (job.hasScripts()) {
                scripts.beginJob(job);
            }
            stage(job, transaction);
            isKept = execution.overlay.encodedBytes() <= stagedBytesMax;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // Whatever else has happened, the job meets it again as the first of the next group.
            error = CommandErrors.isAsInRedis(e) ? context.errorOf(job.command(), e) : null;
        }
        if (isKept || execution.has(Flaw.FAILED_JOB_KEPT)) {
            execution.overlay.keep(Savepoint.JOB);
        }
        if (!isKept) {
            context.rollBack(Savepoint.JOB, published);
            reply.rollback(mark);
            if (error == null) {
                return false;
            }
            reply.error(error);
        } else if (transaction != null) {
            transaction.finish(this);
        }
        call.startClock();
        long nanos = call.clockNanos() - startNanos;
        context.count(job, job.origin(), job.command(), job.request(), nanos, reply.mark() - mark, error);
        return true;
    }

    /** Whether a write may have something {@link Outgoing}, for which its changes have to be staged. */
    private boolean isListenedTo() {
        return call.messages().wantsEvents() || (execution.isDistributed() && messaging.isTracked());
    }

    private @Nullable Outgoing outgoing(Job job, boolean writes) {
        return Outgoing.of(messaging, execution, job.host().loopIndex(), job.tracker(), call.messages(), writes);
    }

    private static void publish(@Nullable Outgoing outgoing) {
        if (outgoing != null) {
            outgoing.publish();
        }
    }

    /** Answers a job that cannot be run. */
    JobState fail(Job job, @Nullable Command command, ReplyWriter reply, String error) {
        job.client().letGo();
        statistics.rejected(command);
        if (job.session() != null) {
            statistics.error(command, error);
        }
        reply.error(error);
        return JobState.ANSWERED;
    }
}
