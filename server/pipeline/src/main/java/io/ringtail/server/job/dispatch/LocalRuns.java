package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Obstacle;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.TrackedReads;
import io.ringtail.server.job.transaction.SplitTransaction;
import io.ringtail.server.job.transaction.StepOrder;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import java.util.Objects;

/** The steps that a job takes on this thread, whichever {@link JobDriver} it has. Confined to the thread. */
final class LocalRuns {
    private static final String RING_CHANGES =
            "CLUSTERDOWN the cluster is letting nodes in and its partitions change owners, try again";

    private final RunContext context;
    private final Services services;
    private final Execution execution;
    private final Runner runner;
    private final CommandChecks checks;

    LocalRuns(RunContext context, Runner runner, CommandChecks checks) {
        this.context = context;
        this.runner = runner;
        this.checks = checks;
        services = context.services();
        execution = context.call().execution();
    }

    /** Runs a job that needs no route: on a node alone, or on a worker. */
    JobState runHere(Job job, Origin countedAs, ReplyWriter reply) {
        Restart.Cause cause = runner.run(job, countedAs, reply, Followers.NONE);
        return cause == null ? JobState.ANSWERED : await(cause, job, reply);
    }

    JobState await(Restart.Cause cause, Job job, ReplyWriter reply) {
        if (cause instanceof Obstacle || cause == Pause.BUSY || cause == Pause.LATER) {
            job.client().endSuspension();
        }
        return switch (cause) {
            case Obstacle _ -> Wait.IN_LINE;
            case Pause.WORKER -> Wait.FOR_WORKER;
            case Pause.BUSY -> Wait.POSTPONED;
            case Pause.SUSPENDED -> leave(job);
            case Pause.CALLBACK -> job.parts() instanceof Parts parts ? new InParts(parts) : Wait.CALLBACK;
            case Pause.LATER ->
                job.findings().retries() ? Wait.POSTPONED : runner.fail(job, job.command(), reply, RING_CHANGES);
            case Rerun _, Reroute _ ->
                throw new IllegalStateException(job.command().fullName() + ": " + cause);
        };
    }

    /** Starts the thread that a suspended job waits for. A worker leaves that to the job's loop. */
    JobState leave(Job job) {
        if (execution.mayBlock()) {
            return Wait.POSTPONED;
        }
        Objects.requireNonNull(job.client().suspension()).leave(job.host()::resumeSoon);
        return Wait.CALLBACK;
    }

    JobState split(Job job, ReplyWriter reply) {
        if (!job.client().pending.isEmpty()) {
            return Wait.BEHIND;
        }
        var order = new StepOrder(Objects.requireNonNull(job.queued()), job.caller(), runner.call.databaseCount());
        if (execution.isDistributed() && order.hasChoice()) {
            try {
                byte[] ignored = job.await(() -> order.whenCurrent(execution).thenApply(_ -> new byte[0]));
            } catch (Restart _) {
                return Wait.CALLBACK;
            } catch (CommandException e) {
                // The error's code stays in front, as when a commit is refused, so that clients try another node.
                job.endTransaction();
                return runner.fail(job, job.command(), reply, String.valueOf(e.getMessage()));
            }
        }
        return switch (order.place()) {
            case StepOrder.Refused(String reason) -> checks.reject(job, job.command(), reply, reason);
            case StepOrder.Placed placed -> SplitTransaction.begin(job, placed).advance(context, runner, job, reply);
        };
    }

    /** Once for a job, however often it runs until it is answered. */
    void announce(Job job) {
        Session session = job.session();
        if (job.isAnnounced() || session == null) {
            return;
        }
        job.announced();
        session.began(job.command().fullName());
        Tracker tracker = session.tracker();
        if (tracker != null) {
            // A key has to be remembered after its last change, and before it is read.
            runner.section.leave();
            TrackedReads.begin(services, tracker, job, execution.isDistributed());
        }
        if (job.queued() == null) {
            MonitorFeed.send(services, session, job.request());
        }
    }

    /** Only what a client has sent itself waits for elements. */
    static boolean mayWait(Job job) {
        if (!job.command().has(CommandFlag.BLOCKING) || job.session() == null) {
            return false;
        }
        Taking taking = job.command().taking();
        return taking != null && taking.timeoutMillis(job.request()) != Taking.NO_WAIT;
    }

    static int firstSlot(Job job) {
        Request request = job.request();
        return HashSlot.of(request.array(), request.offset(1), request.size(1));
    }
}
