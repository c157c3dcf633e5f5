package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Forwarder;
import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.view.Restart;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Has a command carried out elsewhere while its connection waits: at another node, or in {@link Parts}. Either way
 * {@link Connection#answerForwarded} brings the reply. One for each {@link Dispatcher}; confined to its thread.
 */
final class Delegation {
    /** How the node that was to carry a command out hands it back. */
    private static final String IN_PARTS_ERROR = "INPARTS this command has to be carried out in parts";
    private static final byte[] IN_PARTS = "-INPARTS ".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] MOVED = ("-" + Leaders.MOVED + "\r\n").getBytes(StandardCharsets.US_ASCII);

    private static final Map<String, CollectionType> TYPES_OF_GROUPS = Map.of(
            "set", CollectionType.SET,
            "hash", CollectionType.HASH,
            "list", CollectionType.LIST,
            "sorted-set", CollectionType.SORTED_SET,
            "geo", CollectionType.SORTED_SET,
            "stream", CollectionType.STREAM);

    private final CommandTable table;
    private final Call call;
    private final MessageWriter outgoing = new MessageWriter();

    Delegation(CommandTable table, Call call) {
        this.table = table;
        this.call = call;
    }

    Outcome forward(long primary, Key key, Session session, Request request, ReplyWriter reply) {
        if (session.state().unsettled.hasWrites()) {
            return Outcome.BEHIND;
        }
        Command command = table.require(request);
        Request kept = command.has(CommandFlag.FIRST_KEY) ? request.copy() : request;
        ForwardedRequest.write(outgoing, session, request, reply, call.data().nowMillis());
        ByteBuffer body = ByteBuffer.wrap(outgoing.bytes(), 0, outgoing.size()).position(ForwardedRequest.BODY_OFFSET);
        call.execution().forwarder().forward(session.state(), key, primary, body, (array, offset, size) -> {
            Forwarder forwarder = call.execution().forwarder();
            if (Arrays.equals(array, offset, offset + size, MOVED, 0, MOVED.length)
                    && forwarder.isPatient(session.state())) {
                forwarder.retrySoon(session.state(), session.connection()::runAgain);
                return;
            }
            boolean mayComeBack = command.has(CommandFlag.FIRST_KEY) || command.has(CommandFlag.RUNS_QUEUE);
            Parts parts = mayComeBack && isInParts(array, offset, size) ? partsOf(command, session, kept) : null;
            if (parts == null) {
                session.connection().answerForwarded(array, offset, size);
            } else {
                session.connection().runParts(parts);
            }
        });
        return Outcome.AWAITED;
    }

    private static boolean isInParts(byte[] array, int offset, int count) {
        return count > IN_PARTS.length
                && Arrays.equals(array, offset, offset + IN_PARTS.length, IN_PARTS, 0, IN_PARTS.length);
    }

    /** For commands without a leader. Each part commits by itself. */
    Outcome runInParts(Command command, Session session, Request request, ReplyWriter reply) {
        if (session.isForwarded()) {
            reply.error(IN_PARTS_ERROR);
            return Outcome.ANSWERED;
        }
        if (!session.state().unsettled.isEmpty()) {
            return Outcome.BEHIND;
        }
        Transaction transaction = session.transaction();
        if (transaction != null && !mayBeWritten(transaction, session.database())) {
            return Outcome.POSTPONED;
        }
        Parts parts = partsOf(command, session, request);
        if (parts == null) {
            throw new CommandException("CROSSSLOT Keys in request don't hash to the same slot");
        }
        session.connection().runParts(parts);
        return Outcome.AWAITED;
    }

    /** Throws before the first part if another is sure to be refused. False when that is not known yet. */
    private boolean mayBeWritten(Transaction transaction, int firstDatabase) {
        Plan written = new Plan(table, call);
        int database = firstDatabase;
        try {
            for (Request queued : transaction.queue()) {
                Command command = table.require(queued);
                database = TransactionRun.databaseAfter(command, queued, database, call.databaseCount());
                if (!command.has(CommandFlag.WRITE)) {
                    continue;
                }
                CollectionType type = TYPES_OF_GROUPS.get(command.group());
                if (type != null) {
                    call.execution().checkVersion(type);
                }
                written.clear().addKeys(command, queued, database).list().forEach(call.execution()::checkWritable);
            }
            return true;
        } catch (Restart e) {
            return false;
        }
    }

    private @Nullable Parts partsOf(Command command, Session session, Request request) {
        Transaction transaction = session.transaction();
        return transaction == null
                ? CommandParts.of(command, request, session.database(), call.databaseCount())
                : TransactionParts.of(table, session, transaction, call.databaseCount());
    }
}
