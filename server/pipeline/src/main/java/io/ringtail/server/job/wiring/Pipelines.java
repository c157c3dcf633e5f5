package io.ringtail.server.job.wiring;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.route.Places;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Destination;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.Delegates;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.pipeline.JobLoop;
import io.ringtail.server.job.pipeline.Owners;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.PipelineClient;
import io.ringtail.server.job.pipeline.Showings;
import io.ringtail.server.job.pipeline.ShownReads;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.job.queue.ForwardedJobs;
import io.ringtail.server.job.queue.LoopQueue;
import io.ringtail.server.job.queue.RemoteQueues;
import io.ringtail.server.job.queue.RemoteReads;
import io.ringtail.server.job.run.ErrorReplies;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.Caller;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.waiting.BlockedClients;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes the pipelines of one event loop, and joins them to queues, internal clients and workers. */
public final class Pipelines implements Owners, Delegates {

    /** What the event loop has besides. */
    public record Context(
            Services services,
            Turns turns,
            ScheduledExecutorService timers,
            Execution execution,
            @Nullable DataLoop links,
            BlockedClients blockedClients,
            WorkerPool workers,
            ClientMemory memory) {}

    final InternalClients clients;

    private final Context context;
    private final Dispatcher dispatcher;
    private final JobLoop loop;
    private final LoopQueue queues;
    private final @Nullable RemoteQueues remote;
    private final @Nullable RemoteReads remoteReads;
    private final BlockedJob.Context ofBlocked;

    public Pipelines(Context context, Dispatcher dispatcher) {
        this.context = context;
        this.dispatcher = dispatcher;
        loop = new JobLoop(context.turns, dispatcher, this, this);
        queues = new LoopQueue(
                context.turns, dispatcher, context.execution, context.memory.forReplies(null), context.blockedClients);
        clients = new InternalClients(context.services, loop, dispatcher, context.memory);
        ofBlocked = new BlockedJob.Context(
                context.services, context.timers, context.blockedClients, clients, queues, dispatcher.statistics());
        DataLoop links = context.links;
        remote = links == null ? null : new RemoteQueues(links, context.turns);
        remoteReads = links == null ? null : new RemoteReads(links, context.turns, dispatcher);
        if (links != null) {
            ProxiedReads proxied = new ProxiedReads(loop, dispatcher, context.memory);
            ForwardedJobs ignored = new ForwardedJobs(context.services, links, dispatcher, queues, proxied::run);
        }
    }

    /** The pipeline of a connection. */
    public Pipeline open(PipelineClient connection, Session session) {
        return new Pipeline(loop, connection, session, session.state(), context.memory.forPipeline(session));
    }

    // ---- owners

    @Override
    public void send(JobBatch batch, Destination to, ClientState client) {
        if (to.memberId() == Places.SELF) {
            client.wroteElsewhere();
            batch.waitsWithoutLimit();
            queues.add(batch);
        } else {
            Objects.requireNonNull(remote).send(batch, to, client);
        }
    }

    @Override
    public void sendReads(JobBatch batch, Destination to, ClientState client, int replyBytesMax) {
        if (remoteReads != null && remoteReads.areTakenBy(to.memberId())) {
            remoteReads.send(batch, to.memberId(), replyBytesMax);
        } else {
            send(batch, to, client);
        }
    }

    @Override
    public int batchJobsMax(long memberId) {
        return memberId == Places.SELF || Objects.requireNonNull(remote).takesBatches(memberId) ? JobBatch.JOBS_MAX : 1;
    }

    @Override
    public long patienceMillis() {
        return context.execution.owners().patienceMillis();
    }

    @Override
    public void laneOpened(int slot) {
        dispatcher.busySlots().opened(slot);
    }

    @Override
    public void written(int slot) {
        dispatcher.busySlots().written(slot, context.execution.view().nowMillis());
    }

    @Override
    public void laneClosed(int slot) {
        dispatcher.busySlots().closed(slot);
    }

    // ---- delegates

    @Override
    public void runAside(List<Job> jobs, ClientState client, Consumer<byte[]> replied) {
        ClientState state = ClientState.actingFor(client);
        state.trace(client.trace());
        clients.runSoon(jobs, state, Showings.NONE, replied);
    }

    @Override
    public void repeat(ShownReads shown, Consumer<byte[]> replied) {
        ClientState state = new ClientState();
        state.readLevel(shown.readLevel());
        state.staysOnLoop(true);
        List<Job> jobs = shown.doubtful().stream()
                .map(read -> clients.job(Origin.RETRY, shown.caller(), read))
                .toList();
        jobs.forEach(shown::inform);
        clients.runSoon(jobs, state, shown.showingsOfRepeat(), replied);
    }

    @Override
    public void runParts(Parts parts, Caller caller, ClientState client, Consumer<byte @Nullable []> replied) {
        context.turns.execute(new PartsRun(clients, parts, caller, client, replied)::goOn);
    }

    @Override
    public Blocked block(Job job, Consumer<byte[]> replied) {
        BlockedJob blocked = new BlockedJob(ofBlocked, job, replied);
        blocked.begin();
        return blocked;
    }

    @Override
    public boolean runOnWorker(Job job, ReplyWriter reply, WorkerListener listener) {
        return context.workers.submit(job, reply, context.turns::execute, listener);
    }

    @Override
    public long pauseMillis() {
        return context.services.pause().endMillis() - System.currentTimeMillis();
    }

    @Override
    public void countError(Access access, byte[] reply, int offset) {
        ErrorReplies.delivered(context.services.metrics().errors, access, reply, offset);
    }
}
