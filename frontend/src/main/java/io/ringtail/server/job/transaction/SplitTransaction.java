package io.ringtail.server.job.transaction;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.InParts;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.parts.PartMessages;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a cluster with commands about the client's node or connection, such as {@code INFO}, {@code CONFIG}
 * and {@code CLIENT}. Any node may commit a transaction, and only the client's node can answer these commands. A node
 * alone splits a transaction too if it has a search, which cannot wait within a run of {@code EXEC}.
 *
 * <p>So the commands on data go first, as a transaction of their own. If that is committed, the others run here in
 * their order, on the event loop or on a worker as each needs. {@code EXEC} is run again for each of these steps.
 *
 * <p>Kept in its job; confined to the thread that runs the job.
 */
public final class SplitTransaction implements Parts {
    private final QueuedTransaction queued;
    private final Part onData;
    private final List<byte[]> replies = new ArrayList<>();
    /** To {@link #onData}; null until it has come. */
    private byte @Nullable [] answer;

    /** The step that has begun, and has no reply yet. */
    private @Nullable Job awaiting;

    private Iterator<byte[]> answers = List.<byte[]>of().iterator();

    private SplitTransaction(QueuedTransaction queued, int database) {
        this.queued = queued;
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < queued.count(); i++) {
            if (isHello(queued.command(i))) {
                requests.add(protocolOnly(queued.request(i)));
            } else if (!runsHere(queued.command(i))) {
                requests.add(queued.request(i));
            }
        }
        onData = new Part(database, true, requests, List.copyOf(queued.watched()));
    }

    public static boolean isNeeded(Job job) {
        QueuedTransaction queued = job.queued();
        return queued != null
                && job.session() != null
                && !queued.transaction().failed()
                && queued.any(SplitTransaction::runsHere);
    }

    public static JobState begin(Job job) {
        if (!job.client().pending.isEmpty()) {
            return Wait.BEHIND;
        }
        SplitTransaction split = new SplitTransaction(
                Objects.requireNonNull(job.queued()), job.caller().database());
        job.runInParts(split);
        return new InParts(split);
    }

    /** Whether a queued command has to run at the client's node, in the client's session. */
    private static boolean runsHere(Command command) {
        return isHello(command) || QueuedTransaction.isDeferred(command);
    }

    /** {@code HELLO} runs twice, because it also chooses the protocol for the replies behind it. */
    private static boolean isHello(Command command) {
        return command.fullName().equals("hello");
    }

    private static Request protocolOnly(Request hello) {
        return hello.count() > 2 ? Request.of(hello.bytes(0), hello.bytes(1)) : hello;
    }

    // ---- the commands on data

    @Override
    public List<Part> next(List<byte[]> answered) {
        if (answered.isEmpty()) {
            return List.of(onData);
        }
        answer = answered.getFirst();
        return List.of();
    }

    @Override
    public byte[] reply() {
        return Objects.requireNonNull(answer);
    }

    @Override
    public boolean leavesWork() {
        List<byte[]> each = Parts.isError(reply()) ? null : PartMessages.elements(reply());
        answers = each == null ? answers : each.iterator();
        return each != null;
    }

    // ---- the others

    /** Goes on as far as this thread can. When all commands have run, it answers and ends the transaction. */
    public JobState finish(RunContext context, StepRunner runner, Job job, ReplyWriter reply) {
        Session session = Objects.requireNonNull(job.session());
        boolean isOnWorker = context.call().execution().mayBlock();
        while (replies.size() < queued.count()) {
            Command command = queued.command(replies.size());
            Request request = queued.request(replies.size());
            if (!runsHere(command)) {
                replies.add(answers.next());
                int count = context.call().databaseCount();
                session.database(NamedDatabases.after(command.name(), request, session.database(), count));
            } else if (command.has(CommandFlag.WORKER) != isOnWorker) {
                // A postponed command goes back to the event loop.
                return isOnWorker ? Wait.POSTPONED : Wait.FOR_WORKER;
            } else {
                Job step = awaiting != null ? awaiting : job.step(command, request, session.database());
                byte[] stepReply = run(context, runner, step);
                awaiting = stepReply == null ? step : null;
                if (stepReply == null) {
                    return Wait.CALLBACK;
                }
                replies.add(stepReply);
            }
            MonitorFeed.send(context.services(), session, request);
        }
        MonitorFeed.send(context.services(), session, Job.EXEC);
        reply.protocolVersion(session.protocolVersion());
        reply.arrayHeader(replies.size());
        replies.forEach(each -> reply.raw(each, 0, each.length));
        return JobState.ANSWERED;
    }

    /** Null if the step waits for other threads, which will resume the transaction. */
    private byte @Nullable [] run(RunContext context, StepRunner runner, Job step) {
        Command command = step.command();
        if (isHello(command)) {
            byte[] ignored = answers.next();
        }
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(step.caller().protocolVersion());
        try {
            boolean ignored = context.call().execution().begin(step.client());
        } catch (QuorumException e) {
            // This node has left its cluster since the commit.
            out.error(String.valueOf(e.getMessage()));
            return out.takeBytes();
        }
        if (!runner.runStep(step, out)) {
            if (command.has(CommandFlag.AWAITS)) {
                return null;
            }
            out.error("TRYAGAIN " + command.fullName() + " cannot wait in a transaction; the other commands were run");
        }
        return out.takeBytes();
    }
}
