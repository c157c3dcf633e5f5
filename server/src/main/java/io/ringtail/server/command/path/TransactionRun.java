package io.ringtail.server.command.path;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Message;
import io.ringtail.server.command.Numbers;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import io.ringtail.server.session.WatchedKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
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
 * <p>Made by {@link Runner}; confined to its thread.
 */
final class TransactionRun {
    /** Commands without data that run in their turn: they have no effect, or later commands depend on it. */
    private static final Set<String> IN_TURN = Set.of("select", "hello", "ping", "echo", "script|load");
    private static final byte[] NOTHING = {};

    /**
     * @param database and the protocol are those that the command began with
     * @param reply is kept if the transaction has deferred commands
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(int database, int protocol, long nanos, @Nullable String error, byte[] reply) {}

    /** How far it has come. A suspended transaction goes on from there. */
    private static final class Progress {
        final List<Step> steps = new ArrayList<>();
        Command[] commands = {};
        boolean defers;
        boolean hasScripts;
        boolean needsWorker;
        /** The index of the last command that may write, if another one comes before it; otherwise -1. */
        int lastOfSeveralWrites = -1;
        boolean hasBegun;
        int database;
        int protocol;
        long keptBytes;
    }

    private final Services services;
    private final Runner runner;
    private final Call call;
    private final Session session;
    private final ReplyWriter reply;
    private final List<Request> queue;
    private final Command[] commands;
    private final Progress progress;
    private final List<Step> steps;

    /** Whether replies are kept with their steps. */
    private final boolean defers;
    /** Whether a command has missed a record. The others still run, so that all missing records are fetched at once. */
    private boolean misses;

    TransactionRun(Services services, Runner runner, Call call, Transaction transaction) {
        if (transaction.failed()) {
            throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
        }
        this.services = services;
        this.runner = runner;
        this.call = call;
        session = call.session();
        reply = call.reply();
        queue = transaction.queue();
        Suspension suspension = session.state().suspension();
        Supplier<Progress> first = () -> plan(services.table(), transaction.queue(), call.execution().isDistributed());
        progress = suspension == null ? first.get() : suspension.part(Progress.class, first);
        commands = progress.commands;
        steps = progress.steps;
        defers = progress.defers || session.state().attempt.isLong();
        if (progress.needsWorker && !call.execution().mayBlock()) {
            throw Restart.Reason.WORKER.restart();
        }
    }

    private static Progress plan(CommandTable table, List<Request> queue, boolean isDistributed) {
        Progress planned = new Progress();
        int writes = 0;
        planned.commands = new Command[queue.size()];
        for (int i = 0; i < queue.size(); i++) {
            Command command = table.require(queue.get(i));
            planned.commands[i] = command;
            planned.defers |= isDeferred(command);
            planned.hasScripts |= isDistributed ? maySuspend(command) : command.has(CommandFlag.SCRIPT);
            planned.needsWorker |= command.has(CommandFlag.WORKER) && !isDistributed;
            if (command.has(CommandFlag.WRITE) && ++writes > 1) {
                planned.lastOfSeveralWrites = i;
            }
        }
        return planned;
    }

    boolean hasScripts() {
        return progress.hasScripts;
    }

    /** The transaction that a command runs; null unless it is {@code EXEC} behind {@code MULTI}. */
    static @Nullable Transaction of(Command command, Session session) {
        return command.has(CommandFlag.RUNS_QUEUE) ? session.transaction() : null;
    }

    /** The database that is selected after a queued command. */
    static int databaseAfter(Command command, Request request, int before, int databaseCount) {
        return command.name().equals("select") ? database(request, 1, before, databaseCount) : before;
    }

    /** The database that an argument names; {@code otherwise} when it names none. */
    static int database(Request request, int argument, int otherwise, int databaseCount) {
        try {
            long index = Numbers.parseLong(request.array(), request.offset(argument), request.size(argument));
            return index < 0 || index >= databaseCount ? otherwise : (int) index;
        } catch (CommandException e) {
            return otherwise;
        }
    }

    /** Whether a command of a cluster's transaction may go on at another thread: a script, or a {@link LongRead}. */
    static boolean maySuspend(Command command) {
        return command.has(CommandFlag.SCRIPT) || isLongRead(command);
    }

    static boolean isLongRead(Command command) {
        return command.has(CommandFlag.WORKER) && command.has(CommandFlag.READONLY);
    }

    /** Whether a command uses no data, and so runs behind the commit. */
    static boolean isDeferred(Command command) {
        return !command.has(CommandFlag.READONLY) && !command.has(CommandFlag.WRITE)
                && !command.has(CommandFlag.PUBLISHES)
                && !IN_TURN.contains(command.fullName());
    }

    /** Runs the commands on data, unless a watched key has changed. */
    void stage() {
        Suspension suspension = session.state().suspension();
        if (suspension != null) {
            Progress ignored = suspension.part(Progress.class, () -> progress);
        }
        for (WatchedKey watched : progress.hasBegun ? List.<WatchedKey>of() : session.watched()) {
            if (!watched.isUnchanged(call.data(), call.record())) {
                reply.nullArray();
                return;
            }
        }
        int database = session.database();
        int protocol = reply.protocolVersion();
        ReplyWriter out = defers ? new ReplyWriter() : reply;
        if (progress.hasBegun) {
            select(progress.database, progress.protocol);
        }
        out.protocolVersion(reply.protocolVersion());
        reply.arrayHeader(commands.length);
        try {
            for (int i = steps.size(); i < commands.length; i++) {
                call.execution().holdsChanges(i <= progress.lastOfSeveralWrites);
                steps.add(stage(commands[i], queue.get(i), out));
            }
            if (misses) {
                throw Restart.Reason.FETCH.restart();
            }
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            progress.hasBegun = true;
            progress.database = session.database();
            progress.protocol = out.protocolVersion();
            select(database, protocol);
            throw e;
        }
        reply.protocolVersion(out.protocolVersion());
    }

    private Step stage(Command command, Request request, ReplyWriter out) {
        int database = session.database();
        int protocol = out.protocolVersion();
        if (isDeferred(command)) {
            return new Step(database, protocol, 0, null, NOTHING);
        }
        int mark = out.mark();
        int published = call.messages().count();
        long startNanos = call.clockNanos();
        String error = null;
        try {
            call.begin(command, request, out, database);
            if (isLongRead(command) && call.execution().isDistributed()) {
                LongRead.step(services, call, command);
            } else {
                runner.handle(command);
            }
            call.execution().keep();
        } catch (ScriptAbort e) {
            throw e;
        } catch (Restart e) {
            if (!command.has(CommandFlag.SCRIPT)) {
                List<Message> ignored = call.messages().takeFrom(published);
            }
            if (session.state().awaitsElements()) {
                // They may be too many for an event loop. As a part of its own, the command can go to a worker.
                boolean mayPart = !session.state().attempt.isLed;
                throw mayPart && Preparation.elementsWanted(command, request) > 1 ? Restart.Reason.PARTS.restart() : e;
            }
            if (e.reason() != Restart.Reason.FETCH || progress.hasScripts) {
                throw e;
            }
            misses = true;
            call.execution().rollBack();
            out.rollback(mark);
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // After a miss the next attempt decides. What a worker has committed early cannot be taken back.
            if (!CommandErrors.isAsInRedis(e) && !misses && !call.execution().hasCommitted()) {
                throw e;
            }
            call.execution().rollBack();
            List<Message> ignored = call.messages().takeFrom(published);
            error = runner.errorOf(command, e);
            out.rollback(mark);
            out.error(error);
        }
        call.startClock();
        byte[] kept = (defers && !misses) ? take(out) : NOTHING;
        return new Step(database, protocol, call.clockNanos() - startNanos, error, kept);
    }

    private byte[] take(ReplyWriter out) {
        ByteBuf bytes = Objects.requireNonNull(out.drain(UnpooledByteBufAllocator.DEFAULT));
        try {
            MemoryBudget memory = services.data().memory();
            long wanted = progress.keptBytes + bytes.readableBytes();
            if (!memory.hasRoomFor(wanted)) {
                if (!call.execution().hasCommitted()) {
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
    void finish() {
        int database = session.database();
        int protocol = reply.protocolVersion();
        try {
            for (int i = 0; i < steps.size(); i++) {
                Step step = steps.get(i);
                select(step.database, step.protocol);
                if (!isDeferred(commands[i])) {
                    reply.raw(step.reply, 0, step.reply.length);
                    runner.count(commands[i], queue.get(i), step.nanos, step.error);
                } else if (runner.run(commands[i], session, queue.get(i), reply) != null) {
                    throw new IllegalStateException(commands[i].fullName() + " cannot be run in a transaction");
                }
                session.database(i + 1 < steps.size() ? steps.get(i + 1).database : database);
                MonitorFeed.send(services, session, queue.get(i));
            }
        } finally {
            select(database, protocol);
        }
    }

    private void select(int database, int protocol) {
        session.database(database);
        session.protocolVersion(protocol);
        reply.protocolVersion(protocol);
    }
}
