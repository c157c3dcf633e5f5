package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.UsedKeys;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.messaging.Outgoing;
import io.ringtail.server.metrics.ThreadMetrics;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.session.Transaction;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one attempt at a command: runs its handler, commits what the handler has staged, and counts it. What the
 * handler throws becomes an error reply. One for each {@link Dispatcher}; confined to its thread.
 */
final class Runner {
    /** A value that was read is let go of after the command when it has more bytes. */
    private static final int KEPT_VALUE_BYTES = 1 << 20;
    private static final long UNREADABLE_LOG_INTERVAL_NANOS = 1_000_000_000L;
    /** A slow log with a lower threshold gets each command timed by itself. */
    private static final long QUICK_NANOS = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(Runner.class);

    final ThreadMetrics threadMetrics;

    final Services services;
    private final Messaging messaging;
    final Call call;
    final ScriptRuns scripts;
    private final Execution execution;
    final UsedKeys usedKeys;
    private long lastUnreadableNanos = System.nanoTime() - UNREADABLE_LOG_INTERVAL_NANOS - 1;

    Runner(Services services, Call call) {
        this.services = services;
        this.messaging = services.messaging();
        this.call = call;
        this.usedKeys = new UsedKeys(services.metrics(), call);
        call.uses(usedKeys);
        this.execution = call.execution();
        this.threadMetrics = services.metrics().newThread(services.table().indexed().size());
        this.scripts = new ScriptRuns(this, call, services.scripts());
    }

    /** Returns null when one reply was written; otherwise why the command has to start again, with nothing done. */
    Restart.@Nullable Reason run(Command command, Session session, Request request, ReplyWriter reply) {
        Suspension suspension = session.state().suspension();
        if (suspension != null && suspension.isAway()) {
            return Restart.Reason.SUSPENDED;
        }
        Transaction transaction = TransactionRun.of(command, session);
        int mark = reply.mark();
        long startNanos = call.clockNanos();
        String error = null;
        call.session(session);
        try {
            while (!attempt(command, transaction, request, reply)) {
                reply.rollback(mark);
            }
        } catch (Restart e) {
            reply.rollback(mark);
            if (e.reason() == Restart.Reason.WORKER) {
                services.metrics().coldReads.increment();
            }
            return e.reason();
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            reply.rollback(mark);
            // One huge allocation that failed leaves the heap as it was, and others may give theirs back.
            if (e instanceof OutOfMemoryError
                    && command.has(CommandFlag.READONLY)
                    && session.state().attempt.retriesForMemory()) {
                return Restart.Reason.LATER;
            }
            error = errorOf(command, e);
            reply.error(error);
        } finally {
            releaseLargeValue();
        }
        session.state().endSuspension();
        call.startClock();
        count(command, request, call.clockNanos() - startNanos, error);
        if (transaction != null) {
            session.endTransaction();
            MonitorFeed.send(services, session, request);
        }
        return null;
    }

    /** The next command may be long in coming, and others need the memory. */
    void releaseLargeValue() {
        if (call.record().tailSize() > KEPT_VALUE_BYTES) {
            byte[] ignored = call.record().clear().ownArray(0);
        }
    }

    /** Returns false when long work has to be done ahead of another attempt. */
    private boolean attempt(Command command, @Nullable Transaction transaction, Request request, ReplyWriter reply) {
        Session session = call.session();
        call.begin(command, request, reply, session.database());
        call.messages().begin(messaging.eventFlags());
        if (execution.isDistributed()) {
            execution.beginReading(command.usesNamedKeysOnly());
        }
        boolean writes = command.has(CommandFlag.WRITE) || transaction != null || command.has(CommandFlag.SCRIPT);
        if (!writes && !command.has(CommandFlag.EXCLUSIVE) && !session.state().attempt.isOvertaken()) {
            if (command.has(CommandFlag.READONLY)) {
                execution.awaitExclusive();
            }
            call.run(command);
            execution.endReading();
            publish(Outgoing.of(messaging, execution, session, call.messages(), false));
            return true;
        }
        boolean isPlain = writes && command.has(CommandFlag.READS_FIRST) && !execution.mayBlock()
                && session.tracker() == null && !isListenedTo();
        if (!isPlain) {
            return attemptExclusive(command, transaction, writes);
        }
        writePlainly(command);
        session.wrote(true);
        return true;
    }

    /** What is left of {@link #attemptExclusive} for most writes of an event loop: small enough to be inlined. */
    private void writePlainly(Command command) {
        boolean hasEntered = execution.enter();
        try {
            execution.admit(true);
            command.handler().run(call);
            execution.commit();
        } finally {
            if (hasEntered && execution.exit()) {
                call.session().wrote(true);
            }
        }
    }

    private boolean attemptExclusive(Command command, @Nullable Transaction transaction, boolean writes) {
        Session session = call.session();
        TransactionRun queue = transaction == null ? null : new TransactionRun(services, this, call, transaction);
        if (execution.worksAhead()) {
            Preparation.prepare(services.table(), call, command, transaction);
        }
        boolean hasScripts = queue == null ? command.has(CommandFlag.SCRIPT) : queue.hasScripts();
        boolean hasEntered = execution.enter();
        Tracker tracker = session.tracker();
        long afterHlc = tracker != null && tracker.noLoop && writes ? messaging.tracking().writes(tracker) : -1;
        try {
            if (hasScripts) {
                scripts.beginAttempt();
            }
            if (writes) {
                execution.admit(command.has(CommandFlag.READS_FIRST) && !isListenedTo());
            }
            if (queue == null) {
                handle(command);
            } else {
                queue.stage();
            }
            execution.endReading();
            Outgoing outgoing = Outgoing.of(messaging, execution, session, call.messages(), writes);
            execution.commit();
            execution.saveTrees();
            publish(outgoing);
            if (tracker != null && transaction != null) {
                TrackedReads.committed(services, tracker, transaction);
            }
        } catch (Restart e) {
            if (e.reason() == Restart.Reason.LONG_WORK) {
                return false;
            }
            throw e;
        } finally {
            if (hasScripts) {
                scripts.endAttempt();
            }
            if (tracker != null && afterHlc >= 0) {
                messaging.tracking().wrote(tracker, afterHlc);
            }
            if (hasEntered && execution.exit()) {
                session.wrote(true);
            }
        }
        if (command.has(CommandFlag.WRITE) || (transaction != null && transaction.writes())) {
            // Even if it has changed nothing: its reply may tell of a write that the log has yet to take.
            session.wrote(true);
        }
        if (queue != null) {
            queue.finish();
        }
        return true;
    }

    /** Runs the handler of the command that has begun in the exclusive section. */
    void handle(Command command) {
        if (command.has(CommandFlag.SCRIPT)) {
            scripts.run(command);
        } else {
            call.run(command);
        }
    }

    /** Whether a write may have something {@link Outgoing}, for which its changes have to be staged. */
    private boolean isListenedTo() {
        return call.messages().wantsEvents() || (execution.isDistributed() && messaging.isTracked());
    }

    private static void publish(@Nullable Outgoing outgoing) {
        if (outgoing != null) {
            outgoing.publish();
        }
    }

    /** The error reply for what a handler has thrown. Logs what is not the client's own fault. */
    String errorOf(Command command, Throwable thrown) {
        String client = call.session().peer();
        return switch (thrown) {
            case CommandException _, ScriptAbort _ -> String.valueOf(thrown.getMessage());
            case QuorumException e -> String.valueOf(e.getMessage());
            case WriteRefusedException e -> CommandErrors.writeRefused(e);
            case UncheckedIOException e -> {
                String reason = (e.getCause() == null ? e : e.getCause()).getMessage();
                // Damage is told once a second, however often it is met.
                if (System.nanoTime() - lastUnreadableNanos > UNREADABLE_LOG_INTERVAL_NANOS) {
                    lastUnreadableNanos = System.nanoTime();
                    LOG.error("command {} cannot read its data: {}", command.fullName(), reason);
                }
                yield "ERR the data cannot be read: " + reason;
            }
            case OutOfMemoryError _ -> {
                LOG.error("command {} of client {} needs more memory than there is", command.fullName(), client);
                yield "OOM there is no memory for this command now";
            }
            default -> {
                LOG.error("command {} failed for client {}", command.fullName(), client, thrown);
                yield "ERR internal error";
            }
        };
    }

    /** Counts a command that was answered, with an error or without. */
    void count(Command command, Request request, long nanosHere, @Nullable String error) {
        count(call.session(), command, request, nanosHere, error);
    }

    /** The same where the command may have run in a deputy's session, for {@code client}. */
    void count(Session client, Command command, Request request, long nanosHere, @Nullable String error) {
        long nanos = command.has(CommandFlag.SCRIPT) ? nanosHere + scripts.takeElsewhereNanos() : nanosHere;
        if (!call.session().isCounted()) {
            return;
        }
        threadMetrics.called(command.index(), nanos);
        usedKeys.note(command, request);
        if (error != null) {
            countError(client, command, error);
            threadMetrics.failed(command.index());
        }
        if (!command.has(CommandFlag.SKIP_SLOWLOG) && !call.session().isTrying()) {
            logIfSlow(call.session(), request, nanos);
        }
        services.latencyEvents().record(command.has(CommandFlag.FAST) ? "fast-command" : "command", nanos);
    }

    void logIfSlow(Session session, Request request, long nanos) {
        if (services.slowLog().wants(nanos)) {
            services.slowLog().add(nanos, SlowLogArguments.of(request), session.peer(), session.name());
        }
    }

    /** Counts like commands that were answered since the clock was read. */
    void countTogether(Command command, int count) {
        long startNanos = call.clockNanos();
        call.startClock();
        long eachNanos = (call.clockNanos() - startNanos) / Math.max(1, count);
        for (int i = 0; i < count && call.session().isCounted(); i++) {
            threadMetrics.called(command.index(), eachNanos);
        }
    }

    /** Whether somebody could tell that commands of a client were run together. */
    boolean isWatched(Session session) {
        return session.replyMode() != ReplyMode.ON
                || session.tracker() != null
                || isListenedTo()
                || services.slowLog().wants(QUICK_NANOS)
                || !services.sessions().monitors().isEmpty();
    }

    /** Answers a command that cannot be run. If it is {@code EXEC}, the transaction is over. */
    Outcome fail(@Nullable Command command, Session session, ReplyWriter reply, String error) {
        if (command != null && TransactionRun.of(command, session) != null) {
            session.endTransaction();
        }
        session.state().endSuspension();
        countRejected(session, command, error);
        reply.error(error);
        return Outcome.ANSWERED;
    }

    void countRejected(Session client, @Nullable Command command, String error) {
        if (command != null) {
            threadMetrics.rejected(command.index());
        }
        countError(client, command, error);
    }

    void countError(Session client, @Nullable Command command, String error) {
        ErrorReplies.written(services.metrics().errors, client, command, error);
    }
}
