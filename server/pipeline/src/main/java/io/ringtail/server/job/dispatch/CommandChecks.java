package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandIndex;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.NamedDatabases;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.WriteGate;
import io.ringtail.server.job.run.CommandErrors;
import io.ringtail.server.job.run.WriteKinds;
import io.ringtail.server.job.transaction.SplitTransaction;
import io.ringtail.server.script.ScriptThreads;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.session.Transaction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks a request up, and makes the checks that need no knowledge of its command, in Redis' order. Behind {@code MULTI}
 * it queues the request. One for each thread that runs jobs; confined to it.
 */
final class CommandChecks {

    private final Services services;
    private final CommandTable table;
    private final Execution execution;
    private final Runner runner;
    private final ScriptThreads scriptThreads;
    private final WriteKinds kinds;
    private final WriteGate gate;

    CommandChecks(Runner runner, WriteKinds kinds, WriteGate gate) {
        this.runner = runner;
        this.kinds = kinds;
        this.gate = gate;
        services = runner.services;
        table = services.table();
        execution = runner.call.execution();
        scriptThreads = services.scripts().threads();
    }

    /**
     * See {@link io.ringtail.server.job.JobExecutor#admit}. A job that has waited is checked again, but not its client.
     */
    JobState admit(Job job, ReplyWriter reply) {
        Session session = job.session();
        if (session != null && !job.isAnnounced()) {
            JobState state = job.isLookedUp() ? JobState.READY : lookUp(job, session, reply);
            state = state == JobState.READY ? checkClient(job, session, reply) : state;
            if (state != JobState.READY) {
                return state;
            }
        } else if (job.parts() instanceof SplitTransaction) {
            // Some of its commands have taken effect, so nothing may refuse it any more.
            return JobState.READY;
        }
        Command command = job.command();
        boolean isDistributed = false;
        try {
            isDistributed = execution.begin(job.client());
        } catch (QuorumException e) {
            boolean usesData = command.has(CommandFlag.RUNS_QUEUE) || command.has(CommandFlag.READONLY);
            if (usesData || !command.has(CommandFlag.STALE)) {
                execution.abandon(job.client());
                return reject(job, command, reply, String.valueOf(e.getMessage()));
            }
        }
        return checkNode(job, reply, isDistributed);
    }

    private JobState lookUp(Job job, Session session, ReplyWriter reply) {
        Request request = job.request();
        Command command = table.find(request.array(), request.offset(0), request.size(0));
        if (command == null) {
            return reject(job, null, reply, CommandErrors.unknownCommand(request));
        }
        CommandIndex subcommands = command.subcommandIndex();
        if (subcommands != null && request.count() > 1) {
            Command subcommand = subcommands.find(request.array(), request.offset(1), request.size(1));
            if (subcommand == null) {
                return reject(job, command, reply, unknownSubcommand(session, command, request));
            }
            command = subcommand;
        }
        if (!command.takes(request.count())) {
            String error = CommandErrors.wrongArity(command);
            return command.has(CommandFlag.RUNS_QUEUE)
                    ? abort(job, command, reply, error)
                    : reject(job, command, reply, error);
        }
        Transaction transaction = command.has(CommandFlag.RUNS_QUEUE) ? session.transaction() : null;
        job.names(command, transaction == null ? null : new QueuedTransaction(table, transaction, session.watched()));
        return JobState.READY;
    }

    /** To Redis, DEBUG is one command, which a user is denied whatever follows. */
    private String unknownSubcommand(Session session, Command command, Request request) {
        String refusal = command.name().equals("debug") ? services.security().refusal(session, command, request) : null;
        return refusal == null ? CommandErrors.unknownSubcommand(command, request) : refusal;
    }

    private JobState checkClient(Job job, Session session, ReplyWriter reply) {
        Command command = job.command();
        if (!session.isAuthenticated()
                && !command.has(CommandFlag.NO_AUTH)
                && services.security().logins().refusal(session, "NOAUTH Authentication required.")
                        instanceof String error) {
            return reject(job, command, reply, error);
        }
        String refusal = session.isRestricted() ? services.security().refusal(session, command, job.request()) : null;
        if (refusal != null) {
            return reject(job, command, reply, refusal);
        }
        if (session.isSubscribed() && session.protocolVersion() == 2 && !command.has(CommandFlag.WHILE_SUBSCRIBED)) {
            return reject(job, command, reply, CommandErrors.whileSubscribed(command));
        }
        Tracker tracker = session.tracker();
        if (tracker != null && !tracker.isKnown) {
            return Wait.POSTPONED;
        }
        String busy = scriptThreads.busyError();
        return busy == null || command.has(CommandFlag.ALLOW_BUSY) ? JobState.READY : reject(job, command, reply, busy);
    }

    private JobState checkNode(Job job, ReplyWriter reply, boolean isDistributed) {
        Command command = job.command();
        QueuedTransaction queued = job.queued();
        boolean isPlaced = job.client().isPlaced();
        if (isPlaced && !isDistributed) {
            // The other nodes have left while it waited for them.
            execution.abandon(job.client());
        }
        Session session = job.session();
        Transaction open = session != null && command.isQueued() ? session.transaction() : null;
        boolean writes = command.has(CommandFlag.WRITE)
                || (queued != null && queued.transaction().writes());
        if (writes || queued != null || command.has(CommandFlag.SCRIPT)) {
            WriteKind kind = kinds.of(job);
            job.client().intent.kind(kind);
            // A job that has begun was checked then. Its parts, which have no session, must not be refused one by one.
            if (writes
                    && services.quotas().isAnyExceeded()
                    && session != null
                    && !job.isAnnounced()
                    && refusalByQuota(job) instanceof String overQuota) {
                return reject(job, command, reply, overQuota);
            }
            boolean mayAdd = writes || queued == null;
            if (mayAdd && open == null && !job.isAnnounced() && services.data().asksToWait(kind)) {
                return Wait.POSTPONED;
            }
            String refusal =
                    writes && !isDistributed ? services.data().writeRefusal(kind, WriteKinds.bytesOf(job)) : null;
            if (refusal != null) {
                return reject(job, command, reply, refusal);
            }
            // A job that has begun may have locks, and a job without a session is a part of one that has begun.
            boolean isNew = session != null && open == null && !job.isAnnounced();
            boolean isNewWrite = isNew && (writes || (job.hasScripts() && !command.has(CommandFlag.READONLY)));
            if (isNewWrite && services.indexing().holdsAny() && awaitsIndexer(job)) {
                return Wait.POSTPONED;
            }
            if (isNewWrite && !gate.tryPass()) {
                return Wait.THROTTLED;
            }
        } else {
            job.client().intent.kind(WriteKind.REMOVES);
            if (command.has(CommandFlag.DENYOOM)
                    && !isDistributed
                    && !job.isAnnounced()
                    && services.data().writeRefusal(WriteKind.ADDS, WriteKinds.bytesOf(job)) instanceof String full) {
                return reject(job, command, reply, full);
            }
        }
        // A placed job may have locks, which others wait for.
        if (services.pause().holds(true) && !isPlaced && isPaused(job)) {
            return Wait.POSTPONED;
        }
        if (open != null) {
            return queue(job, open, reply);
        }
        if (isDistributed && execution.mayBlock() && (writes || queued != null)) {
            // It was sent to a worker while this node was alone, and a worker does not write to a cluster.
            return runner.fail(job, command, reply, "CLUSTERDOWN other nodes have just come to the cluster, try again");
        }
        return JobState.READY;
    }

    private boolean isPaused(Job job) {
        QueuedTransaction queued = job.queued();
        boolean writes = queued == null
                ? mayWrite(job.command(), job.request())
                : IntStream.range(0, queued.count()).anyMatch(i -> mayWrite(queued.command(i), queued.request(i)));
        return services.pause().holds(writes)
                && job.origin().heedsPause()
                && !job.command().has(CommandFlag.NO_AUTH)
                && !job.command().fullName().startsWith("client|");
    }

    private boolean mayWrite(Command command, Request request) {
        return (command.has(CommandFlag.WRITE) && !services.scripts().declaresNoWrites(command, request))
                || command.has(CommandFlag.DEFINES)
                || command.has(CommandFlag.PUBLISHES);
    }

    private @Nullable String refusalByQuota(Job job) {
        QueuedTransaction queued = job.queued();
        String refusal = services.quotas().refusal(job.command(), job.request());
        for (int i = 0; refusal == null && queued != null && i < queued.count(); i++) {
            refusal = services.quotas().refusal(queued.command(i), queued.request(i));
        }
        return refusal;
    }

    private boolean awaitsIndexer(Job job) {
        QueuedTransaction queued = job.queued();
        int database = job.caller().database();
        return queued == null
                ? services.indexing().holds(job.command(), job.request(), database)
                : IntStream.range(0, queued.count())
                        .anyMatch(i -> services.indexing().holds(queued.command(i), queued.request(i), database));
    }

    private JobState queue(Job job, Transaction transaction, ReplyWriter reply) {
        Command command = job.command();
        if (command.has(CommandFlag.NO_MULTI)) {
            return reject(job, command, reply, "ERR Command not allowed inside a transaction");
        }
        if (!transaction.add(job.request(), command.has(CommandFlag.WRITE) || command.has(CommandFlag.DEFINES))) {
            return reject(job, command, reply, "ERR transaction is too large");
        }
        int databaseCount = runner.call.databaseCount();
        transaction.select(
                NamedDatabases.after(command.name(), job.request(), transaction.database(-1), databaseCount));
        reply.queued();
        return JobState.ANSWERED;
    }

    JobState reject(Job job, @Nullable Command command, ReplyWriter reply, String error) {
        if (job.queued() != null) {
            return abort(job, job.command(), reply, error);
        }
        Session session = job.session();
        Transaction transaction = session == null ? null : session.transaction();
        if (transaction != null) {
            transaction.fail();
        }
        return runner.fail(job, command, reply, error);
    }

    /** Refuses {@code EXEC}. The transaction is over in any case: what the client sends next is not to be queued. */
    private JobState abort(Job job, Command exec, ReplyWriter reply, String error) {
        Session session = job.session();
        if (session != null) {
            session.endTransaction();
        }
        if (error.startsWith("CLUSTERDOWN ")) {
            // Redis leaves this code in front, and clients try another node when they see it.
            return runner.fail(job, exec, reply, error);
        }
        String cause = error.startsWith("ERR ") ? error.substring("ERR ".length()) : error;
        return runner.fail(job, exec, reply, "EXECABORT Transaction discarded because of: " + cause);
    }
}
