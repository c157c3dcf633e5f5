package io.ringtail.server.job.transaction;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.Message;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.job.run.MonitorFeed;
import io.ringtail.server.job.run.Preparation;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.job.script.BackgroundRun;
import io.ringtail.server.job.script.ScriptRuns;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.WatchedKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at the commands of a transaction.
 *
 * <p>Commands on data run first, in the exclusive section. They only stage changes, so the transaction can start again
 * as any command can. What could not be taken back follows the commit, in its order: commands such as
 * {@code CONFIG SET} and {@code INFO}, which may also wait, and counting and monitoring.
 *
 * <p>An error that Redis gives too becomes the reply of its command, and the others go on. Any other failure ends the
 * attempt before its commit, and is the reply of {@code EXEC}.
 *
 * <p>Made for each attempt; confined to its thread.
 */
public final class TransactionRun {
    private static final byte[] NOTHING = {};

    /**
     * @param database and the protocol are those that the command began with
     * @param reply is kept if the transaction has deferred commands
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(
            int database,
            int protocol,
            long nanos,
            int replyBytes,
            @Nullable String error,
            byte[] reply) {}

    /** How far it has come. A suspended transaction goes on from there. */
    private static final class Progress {
        final List<Step> steps = new ArrayList<>();
        boolean defers;
        /** Or another command that runs on a script thread. */
        boolean hasScripts;

        boolean needsWorker;
        /** The index of the last command that may write, if another one comes before it; otherwise -1. */
        int lastOfSeveralWrites = -1;

        boolean hasBegun;
        int database;
        int protocol;
        long keptBytes;
    }

    private final RunContext context;
    private final ScriptRuns scripts;
    private final Call call;
    private final Job job;
    private final ClientState client;
    private final ReplyWriter reply;
    private final QueuedTransaction queued;
    private final Progress progress;
    private final List<Step> steps;

    /** Whether replies are kept with their steps. */
    private final boolean defers;
    /** Whether a command has missed a record. The others still run, so that all missing records are fetched at once. */
    private boolean misses;
    /** Of the next command. */
    private int database;

    public TransactionRun(RunContext context, ScriptRuns scripts, Job job, QueuedTransaction queued) {
        if (queued.transaction().failed()) {
            throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
        }
        this.context = context;
        this.scripts = scripts;
        this.job = job;
        this.queued = queued;
        call = context.call();
        client = job.client();
        reply = call.reply();
        database = job.caller().database();
        Suspension suspension = client.suspension();
        boolean isDistributed = call.execution().isDistributed();
        progress = suspension == null
                ? plan(queued, isDistributed)
                : suspension.part(Progress.class, () -> plan(queued, isDistributed));
        progress.hasScripts |= client.findings().has(Finding.IN_BACKGROUND);
        steps = progress.steps;
        defers = progress.defers || client.findings().isLong();
        if (progress.needsWorker && !call.execution().mayBlock()) {
            throw Pause.WORKER.restart();
        }
    }

    private static Progress plan(QueuedTransaction queued, boolean isDistributed) {
        Progress planned = new Progress();
        int writes = 0;
        for (int i = 0; i < queued.count(); i++) {
            Command command = queued.command(i);
            planned.defers |= QueuedTransaction.isDeferred(command);
            planned.hasScripts |=
                    isDistributed ? QueuedTransaction.maySuspend(command) : command.has(CommandFlag.SCRIPT);
            planned.needsWorker |= command.has(CommandFlag.WORKER) && !isDistributed;
            if (command.has(CommandFlag.WRITE) && ++writes > 1) {
                planned.lastOfSeveralWrites = i;
            }
        }
        return planned;
    }

    public boolean hasScripts() {
        return progress.hasScripts;
    }

    /** Runs the commands on data, unless a watched key has changed. */
    public void stage() {
        Suspension suspension = client.suspension();
        if (suspension != null) {
            Progress ignored = suspension.part(Progress.class, () -> progress);
        }
        for (WatchedKey watched : progress.hasBegun ? List.<WatchedKey>of() : queued.watched()) {
            if (!watched.isUnchanged(call.data(), call.record(), call.trees()::entriesVersion)) {
                reply.nullArray();
                return;
            }
        }
        int firstDatabase = database;
        int protocol = reply.protocolVersion();
        ReplyWriter out = defers ? new ReplyWriter() : reply;
        if (progress.hasBegun) {
            select(progress.database, progress.protocol);
        }
        out.protocolVersion(reply.protocolVersion());
        reply.arrayHeader(queued.count());
        try {
            for (int i = steps.size(); i < queued.count(); i++) {
                call.execution().holdsChanges(i <= progress.lastOfSeveralWrites);
                steps.add(stage(queued.command(i), queued.request(i), out));
            }
            if (misses) {
                throw Reroute.FETCH.restart();
            }
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            progress.hasBegun = true;
            progress.database = database;
            progress.protocol = out.protocolVersion();
            select(firstDatabase, protocol);
            throw e;
        }
        reply.protocolVersion(out.protocolVersion());
    }

    private Step stage(Command command, Request request, ReplyWriter out) {
        int before = database;
        int protocol = out.protocolVersion();
        if (QueuedTransaction.isDeferred(command)) {
            return new Step(before, protocol, 0, 0, null, NOTHING);
        }
        int mark = out.mark();
        int published = call.messages().count();
        long startNanos = call.clockNanos();
        String error = null;
        try {
            call.begin(command, request, out, database);
            if (QueuedTransaction.isLongRead(command) && call.execution().isDistributed()) {
                BackgroundRun.runCommand(context, job, command);
            } else {
                scripts.handle(job, command);
            }
            database = command.name().equals("select") ? call.database() : database;
            call.execution().overlay.keep(Savepoint.COMMAND);
        } catch (ScriptAbort e) {
            throw e;
        } catch (Restart e) {
            if (!command.has(CommandFlag.SCRIPT)) {
                List<Message> ignored = call.messages().takeFrom(published);
            }
            if (client.awaitsElements()) {
                // They may be too many for an event loop. As a part of its own, the command can go to a worker.
                boolean mayPart = !client.isLed();
                throw mayPart && Preparation.elementsWanted(command, request) > 1 ? Reroute.PARTS.restart() : e;
            }
            if (e.cause() != Reroute.FETCH || progress.hasScripts) {
                throw e;
            }
            misses = true;
            call.execution().overlay.rollBack(Savepoint.COMMAND);
            out.rollback(mark);
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // After a miss the next attempt decides. What a worker has committed early cannot be taken back.
            if (!CommandErrors.isAsInRedis(e)
                    && !misses
                    && !call.execution().overlay.hasCommitted()) {
                throw e;
            }
            context.rollBack(Savepoint.COMMAND, published);
            error = context.errorOf(command, e);
            out.rollback(mark);
            out.error(error);
        }
        call.startClock();
        int replyBytes = out.mark() - mark;
        byte[] kept = (defers && !misses) ? take(out) : NOTHING;
        return new Step(before, protocol, call.clockNanos() - startNanos, replyBytes, error, kept);
    }

    private byte[] take(ReplyWriter out) {
        ByteBuf bytes = Objects.requireNonNull(out.drain(UnpooledByteBufAllocator.DEFAULT));
        try {
            MemoryBudget memory = context.services().data().memory();
            long wanted = progress.keptBytes + bytes.readableBytes();
            if (!memory.hasRoomFor(wanted)) {
                if (!call.execution().overlay.hasCommitted()) {
                    throw new CommandFailure(memory.refusal(wanted));
                }
                return ("-" + memory.refusal(wanted) + "\r\n").getBytes(StandardCharsets.UTF_8);
            }
            progress.keptBytes = wanted;
            return ByteBufUtil.getBytes(bytes);
        } finally {
            bytes.release();
        }
    }

    /** Does what follows the commit. */
    public void finish(StepRunner deferred) {
        int lastDatabase = database;
        int protocol = reply.protocolVersion();
        try {
            for (int i = 0; i < steps.size(); i++) {
                Step step = steps.get(i);
                Command command = queued.command(i);
                select(step.database, step.protocol);
                if (QueuedTransaction.isDeferred(command)) {
                    if (!deferred.runStep(job.step(command, queued.request(i), step.database), reply)) {
                        throw new IllegalStateException(command.fullName() + " cannot be run in a transaction");
                    }
                } else {
                    reply.raw(step.reply, 0, step.reply.length);
                    call.begin(command, queued.request(i), reply, step.database);
                    context.count(
                            job, job.origin(), command, queued.request(i), step.nanos, step.replyBytes, step.error);
                }
                Session session = job.session();
                if (session != null) {
                    int after = i + 1 < steps.size() ? steps.get(i + 1).database : lastDatabase;
                    MonitorFeed.send(context.services(), session, after, queued.request(i));
                }
            }
        } finally {
            select(lastDatabase, protocol);
        }
    }

    private void select(int selected, int protocol) {
        database = selected;
        reply.protocolVersion(protocol);
        Session session = job.session();
        if (session != null && (session.database() != selected || session.protocolVersion() != protocol)) {
            session.database(selected);
            session.protocolVersion(protocol);
        }
    }
}
