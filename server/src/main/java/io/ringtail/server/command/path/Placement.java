package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Attempt;
import io.ringtail.cluster.execution.ClientState;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.Fetcher;
import io.ringtail.cluster.execution.Unsettled;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a command runs, has it run there, and starts it again when an attempt ends with a {@link Restart}.
 *
 * <p>On a node alone every command runs at once. So do reads and blind writes of one key in a cluster. Any other
 * command runs under the locks of its slots, which their leaders grant. Where no key is strict, it runs at the primary
 * of its slot; with keys of several slots it then runs in parts.
 *
 * <p>One for each {@link Dispatcher}; confined to its thread.
 */
final class Placement {
    private static final String RING_CHANGES =
            "CLUSTERDOWN the cluster is letting nodes in and its partitions change owners, try again";

    /** Arguments of a request that another node takes. */
    private static final int FORWARDED_MAX = 1 << 20;

    private final CommandTable table;
    private final Execution execution;
    private final Runner runner;
    private final Plan plan;
    private final Delegation delegation;
    private final Predicate<Key> mayBeHeard;

    Placement(CommandTable table, Call call, Runner runner, Delegation delegation) {
        this.table = table;
        this.execution = call.execution();
        this.runner = runner;
        this.plan = new Plan(table, call);
        this.delegation = delegation;
        this.mayBeHeard = runner.services.messaging()::mayHearCommands;
    }

    /** Runs a command that needs no place: on a node alone, or on a worker. */
    Outcome runHere(Command command, Session session, Request request, ReplyWriter reply) {
        Restart.Reason reason = runner.run(command, session, request, reply);
        return reason == null ? Outcome.ANSWERED : await(reason, command, session, reply);
    }

    private Outcome await(Restart.Reason reason, Command command, Session session, ReplyWriter reply) {
        if (reason == Restart.Reason.BUSY || reason == Restart.Reason.LATER) {
            session.state().endSuspension();
        }
        return switch (reason) {
            case WORKER -> Outcome.NEEDS_WORKER;
            case BUSY -> Outcome.POSTPONED;
            case SUSPENDED -> leave(session);
            case CALLBACK -> Outcome.AWAITED;
            case LATER -> session.state().attempt.retries()
                    ? Outcome.POSTPONED
                    : runner.fail(command, session, reply, RING_CHANGES);
            case FETCH, LOCK, PARTS, ORDER, LONG_WORK ->
                    throw new IllegalStateException(command.fullName() + ": " + reason);
        };
    }

    /** Starts the thread that a suspended command waits for. A worker leaves that to the client's loop. */
    private Outcome leave(Session session) {
        if (execution.mayBlock()) {
            return Outcome.POSTPONED;
        }
        Objects.requireNonNull(session.state().suspension()).leave(session.connection()::runAgainSoon);
        return Outcome.AWAITED;
    }

    /** Runs a command on an event loop of a cluster, as far as it gets without waiting. */
    Outcome run(Command command, Session session, Request request, ReplyWriter reply) {
        try {
            Outcome outcome = session.state().attempt.isPlaced() ? null : begin(command, session, request, reply);
            while (outcome == null) {
                outcome = attempt(command, session, request, reply);
            }
            return outcome;
        } catch (QuorumException | CommandException e) {
            execution.fetcher().release(session.state());
            return runner.fail(command, session, reply, String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError e) {
            execution.fetcher().release(session.state());
            throw e;
        }
    }

    /** Places a command as far as the table tells. Here and below, null says that its handler is to run now. */
    private @Nullable Outcome begin(Command command, Session session, Request request, ReplyWriter reply) {
        Attempt attempt = session.state().attempt;
        Transaction transaction = TransactionRun.of(command, session);
        attempt.writes = command.has(CommandFlag.WRITE) || transaction != null;
        if (transaction == null ? command.has(CommandFlag.SCRIPT) : plan.hasScripts(transaction)) {
            runner.services.messaging().checkAllUpgraded("a script");
            if (session.unannouncedScripts().get() > 0) {
                return Outcome.POSTPONED;
            }
            attempt.writes = true;
            attempt.needsReplica = true;
            attempt.extraMillis = runner.services.scripts().timeLimitMillis();
        }
        attempt.showsReads &= command.has(CommandFlag.READONLY) && !command.has(CommandFlag.NO_MULTI);
        if (!attempt.writes && attempt.isOvertaken()) {
            // A read keeps writers out as a write does: at the primary, under the slot's lock.
            attempt.writes = plan.clear().addKeys(command, request, session.database()).slot() != Plan.SEVERAL_SLOTS
                    || execution.leads(plan.list(), false, false);
            execution.fetcher().release(session.state());
            attempt.needsReplica = true;
            attempt.showsReads = false;
        }
        Unsettled unsettled = session.state().unsettled;
        if (attempt.isHeard && !unsettled.mayPublish()) {
            return Outcome.BEHIND;
        }
        if (!attempt.writes || (transaction != null && transaction.failed())) {
            // Until they have ended, no store shows a clearing, and nobody counts the copies of a write.
            boolean needsAll = command.firstKey() == 0 && command.name().startsWith("wait");
            return (needsAll ? unsettled.hasWrites() : unsettled.hasBarrier()) ? Outcome.BEHIND : null;
        }
        attempt.writesHere = session.tracker() != null && session.tracker().noLoop;
        // A clearing and a write may each be repeated with a later time, so one has to end before the other begins.
        if (unsettled.hasBarrier() || (Plan.clears(command) && unsettled.hasWrites())) {
            return Outcome.BEHIND;
        }
        if (unsettled.hasReads()) {
            // It must not change what an earlier read has shown and may have to show again.
            plan.clear().addKeys(command, request, session.database());
            if (plan.count() == 0 || plan.find(unsettled::hasRead) != null) {
                return Outcome.BEHIND;
            }
        }
        boolean isPlanned =
                transaction != null || attempt.needsReplica || attempt.needsLocks || Plan.readsThenWrites(command);
        attempt.wanted = attempt.needsReplica ? ValuePart.ALL : Plan.wanted(command);
        return isPlanned ? place(command, session, request, reply) : null;
    }

    private @Nullable Outcome attempt(Command command, Session session, Request request, ReplyWriter reply) {
        ClientState client = session.state();
        Attempt attempt = client.attempt;
        Fetcher fetcher = execution.fetcher();
        if (client.lacksLocks()) {
            boolean isFirst = !attempt.hasLackedLocks;
            fetcher.release(client);
            return isFirst ? place(command, session, request, reply) : awaitLeader(session);
        }
        if (attempt.isPlaced() && command.has(CommandFlag.RUNS_QUEUE)) {
            fetcher.checkAllRead(client);
        }
        int shownBefore = client.unsettled.shownInTurn();
        Restart.Reason reason = runner.run(command, session, request, reply);
        if (reason == null) {
            if (attempt.isPlaced() && attempt.writes) {
                execution.confirm();
                fetcher.release(client);
            } else if (attempt.isPlaced()) {
                fetcher.leave(client);
            }
            return Outcome.ANSWERED;
        }
        if (reason == Restart.Reason.SUSPENDED) {
            return leave(session);
        }
        client.unsettled.unshow(shownBefore);
        if (reason == Restart.Reason.FETCH && attempt.isPlaced()) {
            return fetcher.fetchMissing(client) ? null : Outcome.AWAITED;
        }
        fetcher.release(client);
        return switch (reason) {
            case FETCH -> place(command, session, request, reply);
            case LOCK -> attempt.writes
                    ? placeAtReplica(command, session, request, reply)
                    : begin(command, session, request, reply);
            case ORDER -> begin(command, session, request, reply);
            case PARTS -> delegation.runInParts(command, session, request, reply);
            case WORKER, CALLBACK, LATER, LONG_WORK, BUSY, SUSPENDED -> await(reason, command, session, reply);
        };
    }

    private @Nullable Outcome placeAtReplica(Command command, Session session, Request request, ReplyWriter reply) {
        Attempt attempt = session.state().attempt;
        if (attempt.needsReplica && plan.count() == 0 && attempt.undeclaredKeys().isEmpty()) {
            throw new IllegalStateException(command.fullName() + " changes a collection and names no key");
        }
        attempt.needsReplica = true;
        attempt.wanted = ValuePart.ALL;
        return place(command, session, request, reply);
    }

    /** Brings the records of a command here, or the command to where its slot is locked. */
    private @Nullable Outcome place(Command command, Session session, Request request, ReplyWriter reply) {
        ClientState client = session.state();
        Attempt attempt = client.attempt;
        Unsettled unsettled = client.unsettled;
        Transaction transaction = TransactionRun.of(command, session);
        execution.fetcher().release(client);
        if (transaction == null) {
            plan.clear().addRecords(command, request, session.database());
        } else {
            plan.clear().addTransaction(session, transaction);
        }
        for (Key key : attempt.undeclaredKeys()) {
            plan.addKey(key.database(), key.bytes(), key.userKeyOffset(), key.userKeySize());
        }
        if (!unsettled.isEmpty() && plan.find(key -> unsettled.hasWrite(key) || unsettled.hasRead(key)) != null) {
            return Outcome.BEHIND;
        }
        attempt.needsReplica |= command.has(CommandFlag.CHANGES_COLLECTION);
        boolean clears = transaction == null ? Plan.clears(command) : plan.clears(transaction);
        if (clears && !unsettled.isEmpty()) {
            return Outcome.BEHIND;
        }
        boolean isRead = transaction == null && command.has(CommandFlag.READONLY) && !command.has(CommandFlag.SCRIPT);
        if (attempt.writes && execution.leads(plan.list(), clears, !isRead)) {
            Outcome outcome = placeAtLeader(command, session, request, reply);
            if (!attempt.isPlaced()) {
                execution.fetcher().release(client);
            }
            return outcome;
        }
        if (clears && transaction != null && !session.isForwarded()) {
            return delegation.runInParts(command, session, request, reply);
        }
        boolean locks = attempt.writes
                && plan.count() > 0
                && (!command.has(CommandFlag.KEYWISE) || attempt.needsReplica || attempt.needsLocks
                        || plan.withSiblings() != null);
        if (!locks) {
            return fetch(session, -1);
        }
        if (!attempt.undeclaredKeys().isEmpty()
                || (command.has(CommandFlag.SCRIPT) && plan.slot() == Plan.SEVERAL_SLOTS)) {
            return placeScript(session, request, reply);
        }
        Key leading = plan.leadingKey(command);
        if (leading == null) {
            return delegation.runInParts(command, session, request, reply);
        }
        if (attempt.mayRunBeside && canRunBeside(command, session) && plan.slot() != Plan.SEVERAL_SLOTS) {
            // The connection must not hold writes or reads that are carried out again later.
            return unsettled.isEmpty() ? Outcome.BESIDE : Outcome.BEHIND;
        }
        long primary = session.isForwarded() ? 0 : execution.forwarder().place(client, leading);
        return primary == 0
                ? fetch(session, leading.slot())
                : delegation.forward(primary, leading, session, request, reply);
    }

    /** A command with one lock goes to that lock. Any other borrows its locks, at a replica of its first key. */
    private @Nullable Outcome placeAtLeader(Command command, Session session, Request request, ReplyWriter reply) {
        ClientState client = session.state();
        Attempt attempt = client.attempt;
        // What a client tracks is noted where it is connected.
        boolean stays = attempt.clears || attempt.readsNothing || attempt.writesHere || request.count() > FORWARDED_MAX
                || (session.tracker() != null && command.has(CommandFlag.READONLY))
                || watchesMissingKey(session);
        boolean hasOneLock = !stays && execution.haveOneLock(plan.list());
        if (hasOneLock && attempt.mayRunBeside && canRunBeside(command, session)) {
            return client.unsettled.isEmpty() ? Outcome.BESIDE : Outcome.BEHIND;
        }
        if (!session.isForwarded()) {
            execution.forwarder().count(client);
        }
        if (hasOneLock || !(stays || session.isForwarded() || execution.isReplicaOf(plan.keys()[0]))) {
            Key first = plan.keys()[0];
            long leader = execution.forwarder().place(client, first);
            if (leader == 0 && hasOneLock) {
                return fetch(session, first.slot());
            }
            if (session.isForwarded()) {
                reply.error(Leaders.MOVED);
                return Outcome.ANSWERED;
            }
            return leader > 0 ? delegation.forward(leader, first, session, request, reply) : awaitLeader(session);
        }
        execution.fetcher().fetchLocked(client, plan.keys(), plan.count(), session.connection()::runAgain);
        return Outcome.AWAITED;
    }

    /** A forwarded transaction does not say since when a watched key has been missing. */
    private static boolean watchesMissingKey(Session session) {
        return session.transaction() != null && !session.watched().isEmpty()
                && session.watched().stream().anyMatch(watched -> watched.absence() != null);
    }

    private Outcome awaitLeader(Session session) {
        if (!execution.forwarder().isPatient(session.state())) {
            throw new QuorumException(Leaders.NONE);
        }
        return Outcome.POSTPONED;
    }

    /** A script with keys of several slots runs at the primary of its first key, which borrows the other locks. */
    private Outcome placeScript(Session session, Request request, ReplyWriter reply) {
        Key first = plan.keys()[0];
        long primary = session.isForwarded() ? 0 : execution.forwarder().place(session.state(), first);
        if (primary != 0) {
            return delegation.forward(primary, first, session, request, reply);
        }
        execution.fetcher().fetchLocked(session.state(), plan.keys(), plan.count(), session.connection()::runAgain);
        return Outcome.AWAITED;
    }

    private @Nullable Outcome fetch(Session session, int slot) {
        Runnable resume = session.connection()::runAgain;
        boolean isHere = execution.fetcher().fetch(session.state(), plan.keys(), plan.count(), slot, resume);
        return isHere ? null : Outcome.AWAITED;
    }

    // ---- pipelines

    /** The plan has the command's keys. Commands whose events may be heard run one after the other. */
    private boolean canRunBeside(Command command, Session session) {
        return session.transaction() == null && command.usesNamedKeysOnly() && !command.has(CommandFlag.BLOCKING)
                && plan.find(mayBeHeard) == null;
    }

    /** See {@link Dispatcher#slotToRunBeside}. */
    int slotToRunBeside(Command command, Session session, Request request) {
        if (!command.takes(request.count()) || !command.usesNamedKeysOnly()) {
            return Plan.SEVERAL_SLOTS;
        }
        plan.clear().addKeys(command, request, session.database());
        return canRunBeside(command, session) ? plan.slot() : Plan.SEVERAL_SLOTS;
    }

    /**
     * See {@link Dispatcher#fetchAhead}. A write between the reads is no obstacle: its commit updates their records.
     */
    void fetchAhead(RequestPreview next, Session session) {
        plan.clear();
        for (int i = 0; i < next.count(); i++) {
            Command command = table.find(next.array(), next.nameOffset(i), next.nameSize(i));
            boolean reads = command != null && command.has(CommandFlag.READONLY) && !command.has(CommandFlag.WORKER);
            if (command != null && reads && command.firstKey() == 1) {
                plan.addKey(session.database(), next.array(), next.offset(i), next.size(i));
            }
        }
        execution.fetcher().fetchAhead(session.state(), plan.keys(), plan.count(), next.count());
    }

    /** See {@link Dispatcher#repeat}. */
    Outcome repeat(Session session, List<Request> reads, ReplyWriter reply) {
        ClientState client = session.state();
        try {
            if (execution.begin(client) && !client.attempt.isPlaced()) {
                plan.clear();
                reads.forEach(read -> plan.addRecords(table.require(read), read, session.database()));
                if (fetch(session, -1) != null) {
                    return Outcome.AWAITED;
                }
            }
            for (Request read : reads) {
                Restart.Reason reason = runner.run(table.require(read), session, read, reply);
                if (reason != null) {
                    reply.rollback(0);
                    if (reason == Restart.Reason.FETCH) {
                        return execution.fetcher().fetchMissing(client) ? Outcome.POSTPONED : Outcome.AWAITED;
                    }
                    execution.abandon(client);
                    if (reason == Restart.Reason.LOCK) {
                        throw new QuorumException(Dispatcher.ONE_BY_ONE);
                    }
                    return reason == Restart.Reason.WORKER ? Outcome.NEEDS_WORKER : Outcome.POSTPONED;
                }
            }
        } catch (QuorumException | CommandException e) {
            reply.rollback(0);
            reads.forEach(read -> reply.error(String.valueOf(e.getMessage())));
        }
        return Outcome.ANSWERED;
    }
}
