package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.BusySlots;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobExecutor;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.HandedBack;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.WriteGate;
import io.ringtail.server.job.parts.Trace;
import io.ringtail.server.job.run.ErrorReplies;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.SharedSection;
import io.ringtail.server.job.run.Statistics;
import io.ringtail.server.job.run.WriteKinds;
import io.ringtail.server.job.transaction.SplitTransaction;
import io.ringtail.server.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entrance of the path that every job takes: {@link CommandChecks} admit it, the {@link JobDriver} finds its place,
 * and the {@link Runner} runs it.
 *
 * <p>One for each thread that runs jobs, an event loop or a worker; confined to it. On a node alone it allocates
 * nothing for a command that goes well.
 */
public final class Dispatcher implements JobExecutor {
    private final Services services;
    private final Execution execution;
    private final RunContext context;
    private final Call call;
    private final Runner runner;
    private final WriteKinds kinds;
    private final CommandChecks checks;
    private final BusySlots busySlots = new BusySlots();
    private final WriteGate writeGate = new WriteGate();
    private final JobRoutes routes;
    private final LocalRuns local;
    private final JobPlacement placement;
    private final JobDriver standalone;
    private final JobDriver cluster;
    private final LookAhead ahead;
    private long startNanos;

    /** @param execution this thread's, which the caller closes */
    public Dispatcher(Services services, Execution execution) {
        this.services = services;
        this.execution = execution;
        context = new RunContext(services, execution);
        call = context.call();
        runner = new Runner(context);
        kinds = new WriteKinds(services.table());
        checks = new CommandChecks(runner, kinds, writeGate);
        routes = new JobRoutes(call, services.messaging(), busySlots);
        local = new LocalRuns(context, runner, checks);
        placement = new JobPlacement(runner, local, routes);
        standalone = new StandaloneDriver(runner, local);
        cluster = new ClusterDriver(execution, local, placement, routes, busySlots);
        ahead = new LookAhead(services.table(), call);
    }

    public Statistics statistics() {
        return runner.statistics;
    }

    public SharedSection section() {
        return runner.section;
    }

    public LookAhead ahead() {
        return ahead;
    }

    public BusySlots busySlots() {
        return busySlots;
    }

    @Override
    public WriteGate writeGate() {
        return writeGate;
    }

    // ---- in a pipeline

    @Override
    public JobState admit(Job job, ReplyWriter reply) {
        return checks.admit(job, reply);
    }

    @Override
    public Footprint footprint(Job job) {
        return routes.footprint(job, LocalRuns.mayWait(job));
    }

    @Override
    public JobState run(Job job, ReplyWriter reply) {
        Command command = job.command();
        if (job.parts() instanceof SplitTransaction split) {
            return split.advance(context, runner, job, reply);
        }
        if (command.has(CommandFlag.PUBLISHES)) {
            if (!job.client().pending.mayPublish()) {
                return Wait.BEHIND;
            }
            if (services.messaging().isCongested(job.host().loopIndex())) {
                return Wait.POSTPONED;
            }
        }
        if (command.has(CommandFlag.TRACES)) {
            return trace(job, reply);
        }
        if (command.has(CommandFlag.WORKER)
                && !execution.mayBlock()
                && !job.findings().walksUnderLocks()) {
            // No store shows a write before its leader has committed it.
            return job.client().pending.hasWrites() ? Wait.BEHIND : Wait.FOR_WORKER;
        }
        if (command.has(CommandFlag.AWAITS) && job.client().pending.hasWrites()) {
            return Wait.BEHIND;
        }
        return driver().run(job, reply);
    }

    @Override
    public JobState queueAt(Job job, int slot) {
        return driver().queueAt(job, slot);
    }

    private JobDriver driver() {
        return execution.isDistributed() ? cluster : standalone;
    }

    /** Has the command that the arguments are run in place of the job. */
    private JobState trace(Job job, ReplyWriter reply) {
        byte[][] arguments = new byte[job.request().count() - 1][];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = job.request().bytes(i + 1);
        }
        Request traced = Request.of(arguments);
        String refusal = Trace.refusal(services, job.session(), traced);
        if (refusal != null) {
            return checks.reject(job, job.command(), reply, refusal);
        }
        if (!job.client().pending.isEmpty()) {
            return Wait.BEHIND;
        }
        local.announce(job);
        return new InParts(new Trace(services, job.caller(), traced));
    }

    /** Later jobs depend on the database that a transaction selects, and monitors see it only when it has run. */
    @Override
    public boolean holdsUpPipeline(Job job) {
        QueuedTransaction queued = job.queued();
        return queued != null && (services.sessions().isMonitored() || queued.selects());
    }

    @Override
    public @Nullable Destination route(Job job, ClientState client) {
        try {
            return execution.begin(client)
                    ? routes.destination(job, client, routes.routeToQueue(job, client, false))
                    : null;
        } catch (QuorumException e) {
            // The job meets this again, and is answered so.
            return null;
        }
    }

    @Override
    public void delivered(Job job, Session session) {
        byte[] reply = job.replyArray();
        int offset = job.replyOffset();
        QueuedTransaction queued = job.queued();
        if (reply[offset] == '-' || queued != null) {
            ErrorReplies.delivered(services.metrics().errors, job.command(), reply, offset);
        }
        if (queued == null || !holdsUpPipeline(job)) {
            return;
        }
        boolean wasRun = reply[offset] == '*' && reply[offset + 1] != '-';
        int database = job.caller().database();
        for (int i = 0; wasRun && i < queued.count(); i++) {
            database =
                    NamedDatabases.after(queued.command(i).name(), queued.request(i), database, call.databaseCount());
            MonitorFeed.send(services, session, database, queued.request(i));
        }
        MonitorFeed.send(services, session, database, Job.EXEC);
        if (queued.selects()) {
            session.database(database);
        }
    }

    @Override
    public void abandon(ClientState client) {
        execution.abandon(client);
    }

    @Override
    public void startClock() {
        execution.section().renewTime();
        call.startClock();
        startNanos = call.clockNanos();
        ahead.forget();
    }

    /** The clock as it was at the end of the last command, or at {@link #startClock}. Does not read the clock. */
    public long clockNanos() {
        return call.clockNanos();
    }

    /** Whether scripts have taken so long since {@link #startClock} that other clients should go first. */
    public boolean hasRunScriptsLong() {
        return runner.scripts.isLateAfter(startNanos);
    }

    // ---- in a slot's queue

    /**
     * Runs the first job of a slot's queue, and its followers. Returns {@link HandedBack#MOVED} if this node is not the
     * slot's owner any more.
     */
    public JobState runFirst(Job job, ReplyWriter reply, Followers followers) {
        try {
            if (!execution.begin(job.client())) {
                execution.abandon(job.client());
                return HandedBack.MOVED;
            }
        } catch (QuorumException e) {
            execution.abandon(job.client());
            return runner.fail(job, job.command(), reply, String.valueOf(e.getMessage()));
        }
        job.findings().note(Finding.NEEDS_LOCKS);
        job.client().intent.kind(kinds.of(job));
        return placement.run(job, reply, followers);
    }

    /**
     * Within {@link Followers#stage}: runs a job on the changes of those before it. Returns false, with nothing done,
     * if the job cannot be in their group.
     */
    public boolean follow(Job job, Job first, ReplyWriter reply, long stagedBytesMax) {
        WriteKind kind = kinds.of(job);
        job.findings().note(Finding.NEEDS_LOCKS);
        ClientState client = first.client();
        boolean sharesRoom =
                !execution.mayLackRoom() || (kind == client.intent.kind() && !job.hasScripts() && !first.hasScripts());
        if (!sharesRoom || !placement.mayFollow(job, first) || !runner.follow(job, reply, stagedBytesMax)) {
            client.fetched.dropPendingGathering();
            return false;
        }
        client.intent.kind(client.intent.kind().and(kind));
        return true;
    }

    /** Within {@link Followers#stage}: the keys of a job, which are valid until the next job runs. */
    public List<Key> keysOf(Job job) {
        return routes.plan.keysOf(job);
    }
}
