package io.ringtail.server.command.path;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a cluster with commands about the client's node or connection, such as {@code INFO}, {@code CONFIG}
 * and {@code CLIENT}. Any node may commit a transaction, and only the client's node can answer these commands.
 *
 * <p>So the commands on data go first, as a transaction of their own. If that is committed, the others run here in
 * their order, on the event loop or on a worker as each needs. {@code EXEC} is run again for each of these steps.
 *
 * <p>Kept in the client's {@link Transaction}; confined to the thread that runs the client's command.
 */
final class SplitTransaction implements Parts {
    private final List<Request> queue;
    private final List<Command> commands;
    private final Part onData;
    private final List<byte[]> replies = new ArrayList<>();
    /** To {@link #onData}; null until it has come. */
    private byte @Nullable [] answer;

    private Iterator<byte[]> answers = List.<byte[]>of().iterator();

    private SplitTransaction(CommandTable table, Session session, Transaction transaction) {
        queue = transaction.queue();
        commands = queue.stream().map(table::require).toList();
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < queue.size(); i++) {
            if (isHello(commands.get(i))) {
                requests.add(protocolOnly(queue.get(i)));
            } else if (!runsHere(commands.get(i))) {
                requests.add(queue.get(i));
            }
        }
        onData = new Part(session.database(), true, requests, List.copyOf(session.watched()));
    }

    /** Of a session that has sent {@code EXEC}. A session with the id 0 runs a part, or runs for another node. */
    static boolean isNeeded(CommandTable table, Session session) {
        Transaction transaction = session.transaction();
        if (transaction == null || transaction.failed() || session.id() == 0) {
            return false;
        }
        for (Request queued : transaction.queue()) {
            if (runsHere(table.require(queued))) {
                return true;
            }
        }
        return false;
    }

    static Outcome begin(CommandTable table, Session session) {
        if (!session.state().unsettled.isEmpty()) {
            return Outcome.BEHIND;
        }
        Transaction transaction = Objects.requireNonNull(session.transaction());
        SplitTransaction split = new SplitTransaction(table, session, transaction);
        transaction.begun(split);
        session.connection().runParts(split);
        return Outcome.AWAITED;
    }

    /** Whether a queued command has to run at the client's node, in the client's session. */
    private static boolean runsHere(Command command) {
        return isHello(command) || TransactionRun.isDeferred(command);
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
    public void answer(Connection client) {
        List<byte[]> each = Parts.isError(reply()) ? null : TransactionParts.elements(reply());
        if (each == null) {
            Parts.super.answer(client);
        } else {
            answers = each.iterator();
            client.runAgain();
        }
    }

    // ---- the others

    /** Goes on as far as this thread can. When all commands have run, it answers and ends the transaction. */
    Outcome finish(Runner runner, Session session, ReplyWriter reply) {
        boolean isOnWorker = runner.call.execution().mayBlock();
        while (replies.size() < queue.size()) {
            Command command = commands.get(replies.size());
            Request request = queue.get(replies.size());
            if (!runsHere(command)) {
                replies.add(answers.next());
                int count = runner.call.databaseCount();
                session.database(TransactionRun.databaseAfter(command, request, session.database(), count));
            } else if (command.has(CommandFlag.WORKER) != isOnWorker) {
                // A postponed command goes back to the event loop.
                return isOnWorker ? Outcome.POSTPONED : Outcome.NEEDS_WORKER;
            } else {
                replies.add(run(runner, command, session, request));
            }
            MonitorFeed.send(runner.services, session, request);
        }
        session.endTransaction();
        MonitorFeed.send(runner.services, session, Dispatcher.EXEC);
        reply.protocolVersion(session.protocolVersion());
        reply.arrayHeader(replies.size());
        replies.forEach(each -> reply.raw(each, 0, each.length));
        return Outcome.ANSWERED;
    }

    private byte[] run(Runner runner, Command command, Session session, Request request) {
        if (isHello(command)) {
            byte[] ignored = answers.next();
        }
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(session.protocolVersion());
        try {
            boolean ignored = runner.call.execution().begin(session.state());
        } catch (QuorumException e) {
            // This node has left its cluster since the commit.
            out.error(String.valueOf(e.getMessage()));
            return out.takeBytes();
        }
        if (runner.run(command, session, request, out) != null) {
            out.error("TRYAGAIN " + command.fullName() + " cannot wait in a transaction; the other commands were run");
        }
        return out.takeBytes();
    }
}
