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
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a cluster with commands about the client's node or connection, such as {@code INFO}, {@code CONFIG}
 * and {@code CLIENT}. Any node may commit a transaction, and only the client's node can answer these commands. A node
 * alone splits a transaction too if a command has a concern or awaits other threads, as a search does.
 *
 * <p>So the commands on data are a transaction of their own. The steps that {@link StepOrder} names run before it. If
 * it is committed, the others follow in their order. Steps run here, on the event loop or on a worker as each needs,
 * and {@code EXEC} is run again for each.
 *
 * <p>Kept in its job; confined to the thread that runs the job.
 */
public final class SplitTransaction implements Parts {
    private final QueuedTransaction queued;
    private final BitSet deferred;
    private final Part onData;
    private final List<StepOrder.Step> early;
    /** By the index of the command. */
    private final Map<Integer, byte[]> earlyReplies = new HashMap<>();

    private final List<byte[]> replies = new ArrayList<>();
    /** To {@link #onData}; null until it has come. */
    private byte @Nullable [] answer;

    /** The step that has begun, and has no reply yet. */
    private @Nullable Job awaiting;

    private Iterator<byte[]> answers = List.<byte[]>of().iterator();

    private SplitTransaction(QueuedTransaction queued, int database, List<StepOrder.Step> early) {
        this.queued = queued;
        this.early = early;
        deferred = queued.deferred();
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < queued.count(); i++) {
            if (isHello(queued.command(i))) {
                requests.add(protocolOnly(queued.request(i)));
            } else if (!deferred.get(i)) {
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

    public static boolean isNeededAlone(Job job) {
        return Objects.requireNonNull(job.queued()).any(each -> each.concern() != null || each.has(CommandFlag.AWAITS))
                && isNeeded(job);
    }

    public static SplitTransaction begin(Job job, StepOrder.Placed order) {
        SplitTransaction split = new SplitTransaction(
                Objects.requireNonNull(job.queued()), job.caller().database(), order.early());
        job.runInParts(split);
        return split;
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
        return each != null
                || early.stream().anyMatch(step -> queued.command(step.index()).has(CommandFlag.DEFINES));
    }

    // ---- the others

    /** Goes on as far as this thread can. When all commands have run, it answers and ends the transaction. */
    public JobState advance(RunContext context, StepRunner runner, Job job, ReplyWriter reply) {
        while (earlyReplies.size() < early.size()) {
            StepOrder.Step step = early.get(earlyReplies.size());
            if (take(context, runner, job, step, bytes -> earlyReplies.put(step.index(), bytes)) instanceof Wait wait) {
                return wait;
            }
        }
        if (answer == null) {
            return new InParts(this);
        }
        if (!Parts.isError(answer)) {
            return finish(context, runner, job, reply);
        }
        // One error for the whole would deny what the early steps have done.
        reply.arrayHeader(queued.count());
        for (int i = 0; i < queued.count(); i++) {
            byte[] each = earlyReplies.getOrDefault(i, answer);
            reply.raw(each, 0, each.length);
        }
        return JobState.ANSWERED;
    }

    private JobState finish(RunContext context, StepRunner runner, Job job, ReplyWriter reply) {
        Session session = Objects.requireNonNull(job.session());
        while (replies.size() < queued.count()) {
            Command command = queued.command(replies.size());
            Request request = queued.request(replies.size());
            if (!isHello(command) && !deferred.get(replies.size())) {
                replies.add(answers.next());
                int count = context.call().databaseCount();
                session.database(NamedDatabases.after(command.name(), request, session.database(), count));
            } else if (earlyReplies.get(replies.size()) instanceof byte[] earlyReply) {
                replies.add(earlyReply);
            } else {
                var step = new StepOrder.Step(replies.size(), session.database(), session.protocolVersion());
                if (take(context, runner, job, step, replies::add) instanceof Wait wait) {
                    return wait;
                }
            }
            MonitorFeed.send(context.services(), session, request);
        }
        MonitorFeed.send(context.services(), session, Job.EXEC);
        reply.protocolVersion(session.protocolVersion());
        reply.arrayHeader(replies.size());
        replies.forEach(each -> reply.raw(each, 0, each.length));
        return JobState.ANSWERED;
    }

    /** Runs a step and hands over its reply, or returns what the step waits for. */
    private @Nullable Wait take(
            RunContext context, StepRunner runner, Job job, StepOrder.Step step, Consumer<byte[]> replied) {
        Command command = queued.command(step.index());
        boolean isOnWorker = context.call().execution().mayBlock();
        if (command.has(CommandFlag.WORKER) != isOnWorker) {
            // A postponed command goes back to the event loop.
            return isOnWorker ? Wait.POSTPONED : Wait.FOR_WORKER;
        }
        Job running = awaiting != null ? awaiting : job.step(command, queued.request(step.index()), step.database());
        byte[] reply = run(context, runner, running, step.protocolVersion());
        awaiting = reply == null ? running : null;
        if (reply == null) {
            return Wait.CALLBACK;
        }
        replied.accept(reply);
        return null;
    }

    /** Null if the step waits for other threads, which will resume the transaction. */
    private byte @Nullable [] run(RunContext context, StepRunner runner, Job step, int protocolVersion) {
        Command command = step.command();
        if (isHello(command)) {
            byte[] ignored = answers.next();
        }
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(protocolVersion);
        try {
            boolean ignored = context.call().execution().begin(step.client());
        } catch (QuorumException e) {
            // This node has left its cluster since the transaction began.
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
