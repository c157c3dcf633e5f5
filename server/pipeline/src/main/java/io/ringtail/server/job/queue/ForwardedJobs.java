package io.ringtail.server.job.queue;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.JobBatch;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.session.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the jobs that other members send into this node's queues, and answers when their batches end. One for each event
 * loop; confined to it.
 */
public final class ForwardedJobs {

    /** Of other members, at one time. More are refused. */
    private static final int JOBS_MAX = 1 << 16;

    private static final String TOO_MANY = "ERR too many commands wait at the node that carries out this one";

    private final Services services;
    private final DataLoop links;
    private final Dispatcher dispatcher;
    private final ObjIntConsumer<JobBatch> reads;
    private final Acceptances noWrites = new Acceptances();
    private final EarlyJobs early;
    private final MessageWriter out = new MessageWriter();
    private Caller lastCaller = Caller.elsewhere("node", null, 0, 2);
    private int jobCount;

    /** A job, and the error that it gets in place of a run; null if it can run. */
    private record Received(Job job, @Nullable String refusal) {}

    /** @param reads runs a batch of reads without locks, and is told how large their replies may be */
    public ForwardedJobs(
            Services services,
            DataLoop links,
            Dispatcher dispatcher,
            LoopQueue queues,
            ObjIntConsumer<JobBatch> reads) {
        this.reads = reads;
        this.services = services;
        this.links = links;
        this.dispatcher = dispatcher;
        early = new EarlyJobs(links, queues);
        links.countJobsOfOthersBy(() -> jobCount);
        links.serve(MessageType.JOBS, (from, id, body) -> jobs(from, id, own(body)));
        links.serve(MessageType.FORWARD, (from, id, body) -> forward(from, id, own(body)));
    }

    /** The requests stay in this copy of the message. */
    private static MessageReader own(MessageReader in) {
        byte[] body = JobMessages.rest(in);
        return new MessageReader().wrap(body, 0, body.length);
    }

    private void jobs(ReplyPath from, long id, MessageReader in) {
        long clientName = in.readLong();
        int slot = in.readVarint(HashSlot.COUNT - 1);
        ConsistencyLevel readLevel = JobMessages.readLevel(in);
        ConsistencyLevel writeLevel = JobMessages.readLevel(in);
        int count = in.readVarint(JobBatch.JOBS_MAX);
        if (count == 0) {
            throw new MalformedMessageException("a batch without jobs");
        }
        List<Job> jobs = new ArrayList<>(count);
        String refusal = null;
        for (int i = 0; i < count; i++) {
            Received received = read(JobMessages.readProtocolVersion(in), in.readByte(), in);
            refusal = i == 0 ? received.refusal : refusal;
            // A job that is refused goes back until it is the first of its batch.
            if (jobs.size() == i && (i == 0 || (refusal == null && received.refusal == null))) {
                jobs.add(received.job);
            }
        }
        if (in.remaining() > 0 && from.version() >= ProtocolVersion.FORWARDED_READS) {
            int replyBytesMax = in.readVarint(JobBatch.REPLY_BYTES_MAX);
            in.finish();
            JobBatch made =
                    new JobBatch(slot, new JobBatch.Client(readLevel, writeLevel, noWrites, null), jobs, batch -> {
                        jobCount -= jobs.size();
                        answerJobs(from, id, batch, count);
                    });
            runReads(made, refusal, replyBytesMax);
            return;
        }
        in.finish();
        Acceptances acceptances = links.acceptances(from.memberId(), clientName);
        JobBatch.Client client = new JobBatch.Client(readLevel, writeLevel, acceptances, null);
        AnswerAhead ahead = new AnswerAhead(
                from,
                acceptances,
                message -> JobReplies.write(
                        beginAnswer(message, MessageType.JOBS_REPLY, id),
                        jobs,
                        new JobReplies.Summary(count, true, JobBatch.Rest.NONE)));
        JobBatch made = new JobBatch(slot, client, jobs, batch -> {
            if (!batch.jobs.getFirst().isRead()) {
                dispatcher.busySlots().written(slot, links.execution().view().nowMillis());
            }
            dispatcher.busySlots().closed(slot);
            ahead.end(needsUsualAnswer -> {
                // Until the follower has passed its answer on, a closed link would make the outcome unknown to it.
                jobCount -= jobs.size();
                if (needsUsualAnswer) {
                    answerJobs(from, id, batch, count);
                }
            });
        });
        dispatcher.busySlots().opened(slot);
        if (from.version() >= ProtocolVersion.LONG_JOBS) {
            made.asksForTimeBy(() -> Calls.answer(from, MessageType.STILL_RUNNING, id));
        }
        if (jobs.size() == count) {
            made.answerAhead(ahead);
        }
        if (admit(made, refusal)) {
            early.add(from.memberId(), made);
        }
    }

    private void runReads(JobBatch batch, @Nullable String refusal, int replyBytesMax) {
        for (int i = 0; refusal == null && i < batch.jobs.size(); i++) {
            if (!batch.jobs.get(i).isBriefRead()) {
                throw new MalformedMessageException(batch.jobs.get(i).command().fullName() + " among forwarded reads");
            }
        }
        if (jobCount >= JOBS_MAX) {
            jobCount += batch.jobs.size();
            batch.handBack(JobBatch.Rest.MOVED);
        } else if (admit(batch, refusal)) {
            reads.accept(batch, replyBytesMax);
        }
    }

    private void forward(ReplyPath from, long id, MessageReader in) {
        Acceptances acceptances = links.acceptances(from.memberId(), in.readLong());
        int protocolVersion = JobMessages.readProtocolVersion(in);
        int database = in.readByte();
        ConsistencyLevel readLevel = JobMessages.readLevel(in);
        JobBatch.Client client = new JobBatch.Client(readLevel, JobMessages.readLevel(in), acceptances, null);
        Received received = read(protocolVersion, database, in);
        in.finish();
        List<Key> keys = received.refusal == null ? dispatcher.keysOf(received.job) : List.of();
        int slot = keys.isEmpty() ? JobBatch.NO_SLOT : keys.getFirst().slot();
        JobBatch made = new JobBatch(slot, client, List.of(received.job), batch -> answerForward(from, id, batch));
        if (admit(made, received.refusal)) {
            early.add(from.memberId(), made);
        }
    }

    private Received read(int protocolVersion, int database, MessageReader in) {
        JobMessages.Sent sent = JobMessages.read(in);
        CommandTable table = services.table();
        Caller caller = caller(protocolVersion, database, sent.user(), sent.noTouch());
        Command command = null;
        for (Request request : sent.requests()) {
            command = table.resolve(request);
            String error = refusal(command, request, sent.isTransaction());
            if (error != null) {
                return new Received(Job.of(Origin.ADMITTED, caller, table.require(Job.EXEC), Job.EXEC, null), error);
            }
        }
        if (sent.isTransaction() || command == null) {
            QueuedTransaction queued = QueuedTransaction.of(table, sent.requests(), sent.watched());
            return new Received(Job.of(Origin.ADMITTED, caller, table.require(Job.EXEC), Job.EXEC, queued), null);
        }
        Job job = Job.of(Origin.ADMITTED, caller, command, sent.requests().getFirst(), null);
        if (job.isRead() && !sent.isBriefRead()) {
            job.findings().lockReads();
            job.findings().note(Finding.NEEDS_REPLICA);
        }
        return new Received(job, null);
    }

    /**
     * The error for a request that must not run; null if it may. A forwarded job skips the checks of a client's
     * command, and runs on an event loop, in the way of all other jobs of its slot.
     *
     * @param command what the request names; null if this node does not know it
     */
    private static @Nullable String refusal(@Nullable Command command, Request request, boolean isInTransaction) {
        if (command == null) {
            return CommandErrors.unknownCommand(request);
        }
        if (!command.takes(request.count())) {
            return CommandErrors.wrongArity(command);
        }
        boolean isForwarded =
                command.isQueued() && (isInTransaction ? !command.has(CommandFlag.NO_MULTI) : mayHaveOwner(command));
        return isForwarded ? null : "ERR this command is never forwarded between nodes: " + command.fullName();
    }

    /** A script may use keys that it does not name. */
    private static boolean mayHaveOwner(Command command) {
        boolean usesData = command.has(CommandFlag.WRITE) || command.has(CommandFlag.READONLY);
        return command.has(CommandFlag.SCRIPT) || (usesData && KeyPositions.hasKeys(command));
    }

    private Caller caller(int protocolVersion, int database, JobMessages.@Nullable User user, boolean noTouch) {
        if (user != null) {
            Caller restricted = Caller.elsewhere(
                    "node",
                    services.security().forwardedUser(user.name(), user.permissions()),
                    database,
                    protocolVersion);
            return noTouch ? restricted.withoutTouch() : restricted;
        }
        if (lastCaller.database() != database
                || lastCaller.protocolVersion() != protocolVersion
                || lastCaller.noTouch() != noTouch) {
            Caller made = Caller.elsewhere("node", null, database, protocolVersion);
            lastCaller = noTouch ? made.withoutTouch() : made;
        }
        return lastCaller;
    }

    /** Returns false if it has answered all jobs with an error. */
    private boolean admit(JobBatch batch, @Nullable String refusal) {
        String error = refusal == null && jobCount >= JOBS_MAX ? TOO_MANY : refusal;
        jobCount += batch.jobs.size();
        while (error != null && !batch.isOver()) {
            batch.next().answerError(error);
            batch.answered(false);
        }
        return error == null;
    }

    private MessageWriter beginAnswer(MessageWriter message, MessageType type, long id) {
        return Calls.beginReply(message, type, id)
                .writeLong(links.node().clock().nowHlc());
    }

    /** @param sentCount the batch lacks the jobs from a refused one on */
    private void answerJobs(ReplyPath to, long id, JobBatch batch, int sentCount) {
        boolean isCut = batch.rest() == JobBatch.Rest.NONE && batch.jobs.size() < sentCount;
        JobBatch.Rest rest = isCut ? JobBatch.Rest.FULL : batch.rest();
        JobReplies.write(beginAnswer(out, MessageType.JOBS_REPLY, id), batch, rest);
        send(to);
    }

    private void answerForward(ReplyPath to, long id, JobBatch batch) {
        jobCount--;
        Job job = batch.jobs.getFirst();
        if (batch.answeredCount() == 0) {
            job.answer(JobReplies.ofForward(batch.rest()));
        }
        beginAnswer(out, MessageType.FORWARD_REPLY, id).writeRaw(job.replyArray(), job.replyOffset(), job.replySize());
        send(to);
    }

    private void send(ReplyPath to) {
        to.send(out.bytes(), 0, out.size());
        out.sent();
    }
}
