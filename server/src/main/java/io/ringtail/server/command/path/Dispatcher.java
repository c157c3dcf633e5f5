package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandIndex;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.TypeSettings;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.metrics.ThreadMetrics;
import io.ringtail.server.script.ScriptThreads;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.session.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entrance of the path that every command takes. It looks a request up and makes the checks that need no knowledge
 * of the command, in Redis' order; {@link Placement} goes on from there.
 *
 * <p>One for each thread that runs commands, an event loop or a worker; confined to it. On a node alone it allocates
 * nothing for a command that goes well.
 *
 * <p>Invariant: when {@link #run} returns {@link Outcome#ANSWERED} exactly one reply was written, else none.
 */
public final class Dispatcher {
    public static final Request EXEC = Request.of("EXEC".getBytes(StandardCharsets.US_ASCII));
    /** The error with which {@link #repeat} says that each read has to run by itself. No client sees it. */
    public static final String ONE_BY_ONE = "ALONE a read needs its leader";

    /** Requests behind one that waits whose records are fetched with its own. */
    private static final int FETCHED_AHEAD_MAX = 63;

    private final Services services;
    private final CommandTable table;
    private final Execution execution;
    private final Call call;
    private final Runner runner;
    private final Placement placement;
    private final RequestPreview fetchPreview = new RequestPreview(FETCHED_AHEAD_MAX);
    private final LookAhead ahead;
    private final Series series;
    private final WriteKinds kinds;
    private final RequestPreview nextPreview = new RequestPreview(1);

    /** The command of the last request, if its like may follow in a series. */
    private @Nullable Command batched;
    private final ScriptThreads scriptThreads;
    private long startNanos;

    /** @param execution this thread's, which the caller closes */
    public Dispatcher(Services services, Execution execution) {
        this.services = services;
        this.execution = execution;
        table = services.table();
        scriptThreads = services.scripts().threads();
        call = new Call(execution);
        runner = new Runner(services, call);
        placement = new Placement(table, call, runner, new Delegation(table, call));
        ahead = new LookAhead(table, call);
        series = new Series(runner, ahead);
        kinds = new WriteKinds(table);
        call.keeps(services.data().memory().valueBytesMax());
        services.configuration().whenChanged(Settings.PROTO_MAX_BULK_LEN, settings ->
                call.limits(settings.integer(Settings.DATABASES), settings.integer(Settings.PROTO_MAX_BULK_LEN)));
        for (Setting each :
                List.of(Settings.HLL_SPARSE_MAX_BYTES, Settings.STREAM_NODE_MAX_ENTRIES, Settings.DUMP_BACK_LENGTH)) {
            services.configuration().whenChanged(each, settings -> call.typeSettings(new TypeSettings(
                    settings.number(Settings.HLL_SPARSE_MAX_BYTES),
                    settings.number(Settings.STREAM_NODE_MAX_ENTRIES),
                    settings.text(Settings.DUMP_BACK_LENGTH).equals("narrow"))));
        }
    }

    /** Runs one request of {@code session}, or says why not. */
    public Outcome run(Session session, Request request, ReplyWriter reply) {
        batched = null;
        Command command = table.find(request.array(), request.offset(0), request.size(0));
        if (command == null) {
            return reject(session, reply, null, CommandErrors.unknownCommand(request));
        }
        CommandIndex subcommands = command.subcommandIndex();
        if (subcommands != null && request.count() > 1) {
            Command subcommand = subcommands.find(request.array(), request.offset(1), request.size(1));
            if (subcommand == null) {
                return reject(session, reply, command, unknownSubcommand(session, command, request));
            }
            command = subcommand;
        }
        if (!command.takes(request.count())) {
            return reject(session, reply, command, CommandErrors.wrongArity(command));
        }
        Transaction transaction = TransactionRun.of(command, session);
        if (transaction != null && transaction.begun() instanceof SplitTransaction split) {
            // Its commands on data are committed, so nothing may refuse it any more.
            return split.finish(runner, session, reply);
        }
        return check(command, session, request, reply);
    }

    /** To Redis, DEBUG is one command, which a user is denied whatever follows. */
    private String unknownSubcommand(Session session, Command command, Request request) {
        String refusal = command.name().equals("debug") ? services.security().refusal(session, command, request) : null;
        return refusal == null ? CommandErrors.unknownSubcommand(command, request) : refusal;
    }

    /** Looks whether the client and the node are in a state for the command. */
    private Outcome check(Command command, Session session, Request request, ReplyWriter reply) {
        if (!session.isAuthenticated() && !command.has(CommandFlag.NO_AUTH)) {
            return reject(session, reply, command, "NOAUTH Authentication required.");
        }
        // An announced request has passed, and may hold a lock by now. Sessions with the id 0 run parts of one.
        if (session.isRestricted() && !session.isAnnounced() && session.id() != 0) {
            String refusal = services.security().refusal(session, command, request);
            if (refusal != null) {
                return reject(session, reply, command, refusal);
            }
        }
        if (session.isSubscribed() && session.protocolVersion() == 2 && !command.has(CommandFlag.WHILE_SUBSCRIBED)) {
            return reject(session, reply, command, CommandErrors.whileSubscribed(command));
        }
        Tracker tracker = session.tracker();
        if (tracker != null && !tracker.isKnown) {
            return Outcome.POSTPONED;
        }
        String busy = scriptThreads.busyError();
        if (busy != null && !session.isAnnounced() && session.id() != 0 && !command.has(CommandFlag.ALLOW_BUSY)) {
            return reject(session, reply, command, busy);
        }
        boolean isDistributed = false;
        try {
            isDistributed = execution.begin(session.state());
        } catch (QuorumException e) {
            boolean usesData = command.has(CommandFlag.RUNS_QUEUE) || command.has(CommandFlag.READONLY);
            if (usesData || !command.has(CommandFlag.STALE)) {
                execution.abandon(session.state());
                return reject(session, reply, command, String.valueOf(e.getMessage()));
            }
        }
        return admit(command, session, request, reply, isDistributed);
    }

    private Outcome admit(Command command, Session session, Request request, ReplyWriter reply, boolean isDistributed) {
        boolean isPlaced = session.state().attempt.isPlaced();
        if (isPlaced && !isDistributed) {
            // The other nodes have left while it waited for them.
            execution.abandon(session.state());
        }
        Transaction transaction = session.transaction();
        boolean runsQueue = transaction != null && command.has(CommandFlag.RUNS_QUEUE);
        boolean writes = command.has(CommandFlag.WRITE) || (transaction != null && runsQueue && transaction.writes());
        WriteKind kind = transaction != null && runsQueue ? kinds.of(transaction) : kinds.of(command);
        session.state().attempt.commandKind = kind;
        boolean isQueued = transaction != null && command.isQueued();
        if ((writes || command.has(CommandFlag.SCRIPT)) && !isQueued && !isPlaced && !session.isAnnounced()
                && !session.isForwarded() && services.data().asksToWait(kind)) {
            return Outcome.POSTPONED;
        }
        long bytes = transaction != null && runsQueue ? transaction.bytes() : WriteKinds.bytesOf(request);
        String refusal = writes && !isDistributed ? services.data().writeRefusal(kind, bytes) : null;
        if (refusal != null) {
            return reject(session, reply, command, refusal);
        }
        // A placed command may have its slot's lock, which others wait for. A pause is for this node's own clients.
        if (services.pause().holds(writes) && !isPlaced && !session.isForwarded()
                && !command.has(CommandFlag.NO_AUTH) && !command.fullName().startsWith("client|")) {
            return Outcome.POSTPONED;
        }
        if (transaction != null && isQueued) {
            return queue(session, transaction, command, request, reply);
        }
        if (isDistributed && execution.mayBlock() && (writes || runsQueue)) {
            // It was sent to a worker while this node was alone, and a worker does not write to a cluster.
            return runner.fail(
                    command, session, reply, "CLUSTERDOWN other nodes have just come to the cluster, try again");
        }
        return start(command, session, request, reply, isDistributed);
    }

    private Outcome start(Command command, Session session, Request request, ReplyWriter reply, boolean isDistributed) {
        if (command.has(CommandFlag.PUBLISHES)) {
            if (!session.state().unsettled.mayPublish()) {
                return Outcome.BEHIND;
            }
            if (services.pause().holds(true) || services.messaging().isCongested(session)) {
                return Outcome.POSTPONED;
            }
        }
        if (command.has(CommandFlag.TRACES)) {
            return trace(session, command, request, reply);
        }
        if (command.has(CommandFlag.WORKER) && !execution.mayBlock()) {
            // No store shows a write before its leader has committed it.
            return session.state().unsettled.hasWrites() ? Outcome.BEHIND : Outcome.NEEDS_WORKER;
        }
        announce(session, command, request);
        if (isDistributed && command.has(CommandFlag.RUNS_QUEUE) && SplitTransaction.isNeeded(table, session)) {
            return SplitTransaction.begin(table, session);
        }
        if (command.has(CommandFlag.BLOCKING) && mayWait(command, session, request)) {
            Outcome inCluster = session.state().unsettled.isEmpty() ? Outcome.MAY_WAIT : Outcome.BEHIND;
            return isDistributed ? inCluster : runOrWait(command, session, request, reply);
        }
        if (series.takes(command, request) && session.connection().mayWait()) {
            batched = command;
        }
        return isDistributed && !execution.mayBlock()
                ? placement.run(command, session, request, reply)
                : placement.runHere(command, session, request, reply);
    }

    /** Runs the like of the request that was just answered: see {@link Series}. Returns how many. */
    public int runLike(Session session, Request answered, RequestDecoder decoder, ReplyWriter reply) {
        Command command = batched;
        if (command == null) {
            return 0;
        }
        return series.run(command, session, answered, decoder, reply);
    }

    private static boolean mayWait(Command command, Session session, Request request) {
        Taking taking = command.taking();
        return taking != null && session.connection().mayWait() && taking.timeoutMillis(request) != Taking.NO_WAIT;
    }

    private Outcome runOrWait(Command command, Session session, Request request, ReplyWriter reply) {
        int mark = reply.mark();
        long beginNanos = call.clockNanos();
        session.trying(true);
        Outcome outcome = placement.runHere(command, session, request, reply);
        session.trying(false);
        if (outcome == Outcome.ANSWERED && Taking.isNothing(reply.mark() - mark)) {
            reply.rollback(mark);
            return Outcome.WAITS;
        }
        if (outcome == Outcome.ANSWERED) {
            logIfSlow(session, request, call.clockNanos() - beginNanos);
        }
        return outcome == Outcome.NEEDS_WORKER ? Outcome.MAY_WAIT : outcome;
    }

    /** For a command that was {@linkplain Session#isTrying run in tries or parts}, when it is answered. */
    public void logIfSlow(Session session, Request request, long nanos) {
        runner.logIfSlow(session, request, nanos);
    }

    private Outcome reject(Session session, ReplyWriter reply, @Nullable Command command, String error) {
        Transaction transaction = session.transaction();
        if (command != null && command.has(CommandFlag.RUNS_QUEUE)
                && (transaction != null || error.equals(CommandErrors.wrongArity(command)))) {
            // It is over in any case: what the client sends next is not to be queued.
            session.endTransaction();
            String cause = error.startsWith("ERR ") ? error.substring(4) : error;
            return runner.fail(command, session, reply, "EXECABORT Transaction discarded because of: " + cause);
        }
        if (transaction != null) {
            transaction.fail();
        }
        return runner.fail(command, session, reply, error);
    }

    /** Runs reads again that replicas have not confirmed, each with a reply, on records fetched for all of them. */
    public Outcome repeat(Session session, List<Request> reads, ReplyWriter reply) {
        return placement.repeat(session, reads, reply);
    }

    /** A command that was carried out elsewhere has been answered. If it was a transaction, that has ended. */
    public void forwarded(Session session, byte[] reply, int offset) {
        Transaction transaction = session.transaction();
        if (transaction == null) {
            return;
        }
        session.endTransaction();
        boolean wasRun = reply[offset] == '*' && reply[offset + 1] != '-';
        for (Request queued : wasRun ? transaction.queue() : List.<Request>of()) {
            Command command = table.require(queued);
            session.database(TransactionRun.databaseAfter(command, queued, session.database(), call.databaseCount()));
            MonitorFeed.send(services, session, queued);
        }
        MonitorFeed.send(services, session, EXEC);
    }

    /** Has the keys of the reads among the next requests fetched together with those of the command that waits. */
    public void fetchAhead(RequestDecoder decoder, Session session) {
        // A tracked key has to be remembered before it is read.
        if (session.transaction() == null && session.tracker() == null && session.state().isFetching()) {
            decoder.preview(fetchPreview);
            placement.fetchAhead(fetchPreview, session);
        }
    }

    /** The slot of all keys of a request that can run beside others of its client; -1 when it has to wait for them. */
    public int slotToRunBeside(Session session, Request request) {
        Command command = table.resolve(request);
        if (command == null || services.pause().isActive()) {
            return -1;
        }
        int slot = placement.slotToRunBeside(command, session, request);
        // What runs beside the connection is not checked again.
        return slot >= 0 && Security.check(session, command, request) == null ? slot : -1;
    }

    Runner runner() {
        return runner;
    }

    /** Whether scripts have taken so long since {@link #startClock} that other clients should go first. */
    public boolean hasRunScriptsLong() {
        return runner.scripts.isLateAfter(startNanos);
    }

    public ThreadMetrics threadMetrics() {
        return runner.threadMetrics;
    }

    /** Notes that the commands that follow begin now, and that what was looked ahead at before is no longer there. */
    public void startClock() {
        call.startClock();
        startNanos = call.clockNanos();
        ahead.forget();
    }

    /** After each request: has the keys of the next ones brought closer. */
    public void lookAhead(RequestDecoder decoder, Session session) {
        ahead.advance(decoder, session);
    }

    /** The requests that had come are all run: what was fetched ahead and not asked for is let go. */
    public void forgetFetched(Session session) {
        if (session.state().hasFetched()) {
            execution.abandon(session.state());
        }
    }

    /** Whether the next request in {@code decoder} seems to have a key in the same slot as {@code request}. */
    public boolean isFollowedInItsSlot(RequestDecoder decoder, Session session, Request request) {
        decoder.preview(nextPreview);
        return nextPreview.count() > 0
                && HashSlot.of(nextPreview.array(), nextPreview.offset(0), nextPreview.size(0))
                        == slotToRunBeside(session, request);
    }

    /** Notes that a request of {@code session}, which names a command, is begun elsewhere. */
    public void announce(Session session, Request request) {
        Command command = table.resolve(request);
        if (command != null) {
            announce(session, command, request);
        }
    }

    /** Once for a request, however often it is run until it is answered. */
    private void announce(Session session, Command command, Request request) {
        if (session.isAnnounced()) {
            return;
        }
        session.announced(true);
        session.began(command.fullName());
        Tracker tracker = session.tracker();
        if (tracker != null) {
            TrackedReads.begin(services, tracker, command, request, execution.isDistributed());
        }
        if (TransactionRun.of(command, session) == null) {
            MonitorFeed.send(services, session, request);
        }
    }

    /** The client is gone while a command of its waited. */
    public void abandon(Session session) {
        execution.abandon(session.state());
    }

    /** Has the command that the arguments are run beside this connection, which waits for its reply. */
    private Outcome trace(Session session, Command tracing, Request request, ReplyWriter reply) {
        byte[][] arguments = new byte[request.count() - 1][];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = request.bytes(i + 1);
        }
        Request traced = Request.of(arguments);
        Command command = table.resolve(traced);
        if (command == null) {
            return reject(session, reply, tracing, CommandErrors.unknownCommand(traced));
        }
        if (!command.usesNamedKeysOnly()) {
            return reject(session, reply, tracing, "ERR " + command.fullName()
                    + " cannot be traced: only commands that read or write the keys they name can");
        }
        String refusal = command.takes(traced.count()) ? services.security().refusal(session, command, traced) : null;
        if (refusal != null) {
            return reject(session, reply, tracing, refusal);
        }
        if (!session.state().unsettled.isEmpty()) {
            return Outcome.BEHIND;
        }
        session.began(tracing.fullName());
        session.connection().trace(traced);
        return Outcome.AWAITED;
    }

    private Outcome queue(
            Session session, Transaction transaction, Command command, Request request, ReplyWriter reply) {
        if (command.has(CommandFlag.NO_MULTI)) {
            return reject(session, reply, command, "ERR Command not allowed inside a transaction");
        }
        boolean writes = command.has(CommandFlag.WRITE);
        if (!transaction.add(request, writes)) {
            return reject(session, reply, command, "ERR transaction is too large");
        }
        reply.queued();
        return Outcome.ANSWERED;
    }
}
