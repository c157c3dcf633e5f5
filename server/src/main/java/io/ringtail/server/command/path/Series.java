package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.session.Session;
import java.util.BitSet;
import java.util.Set;

/**
 * Runs the quick commands of one name that follow one in a pipeline, as a bulk load sends them. The first has taken the
 * whole path, so the checks for the others are made. They share the exclusive section and one look at the clock; each
 * is committed by itself. One that fails or has to wait ends the series, and takes the whole path.
 *
 * <p>In a cluster only plain {@code SET}s run so. One for each {@link Dispatcher}; confined to its thread.
 */
final class Series {
    private static final int COMMANDS_MAX = 64;
    private static final int ARGUMENTS_MAX = 8;
    private static final int REPLY_BYTES_MAX = 64 << 10;
    /** No client waits for these types, so none has to be served between two commands. */
    private static final Set<String> UNAWAITED_GROUPS = Set.of("string", "hash", "set");

    private final Runner runner;
    private final Call call;
    private final Execution execution;
    private final LookAhead ahead;
    private final Request next = new Request();
    /** By the index of a command. */
    private final BitSet quick = new BitSet();

    private int setIndex = -1;
    private int count;

    Series(Runner runner, LookAhead ahead) {
        this.runner = runner;
        this.call = runner.call;
        this.execution = call.execution();
        this.ahead = ahead;
        for (Command command : runner.services.table().indexed()) {
            quick.set(command.index(), isQuick(command));
            setIndex = command.fullName().equals("set") ? command.index() : setIndex;
        }
    }

    private static boolean isQuick(Command command) {
        boolean isPlain = command.has(CommandFlag.READONLY)
                ? !command.has(CommandFlag.EXCLUSIVE)
                : command.has(CommandFlag.READS_FIRST) && UNAWAITED_GROUPS.contains(command.group());
        return isPlain && command.has(CommandFlag.FAST) && command.firstKey() == 1 && command.lastKey() == 1;
    }

    /** Whether requests of this name and with so many arguments may run as a series. */
    boolean takes(Command command, Request request) {
        return command.index() == setIndex
                ? request.count() == 3
                : quick.get(command.index()) && request.count() <= ARGUMENTS_MAX && !execution.isDistributed();
    }

    /** Returns how many requests it has consumed and answered. */
    int run(Command command, Session session, Request first, RequestDecoder decoder, ReplyWriter reply) {
        int size = reply.size() > REPLY_BYTES_MAX ? 0 : decoder.peekNamesake(first, next);
        boolean isShown = session.state().attempt.replyIndex >= 0;
        if (size == 0 || !isShown || session.isRestricted() || runner.isWatched(session)) {
            return 0;
        }
        count = 0;
        boolean hasEntered = command.has(CommandFlag.WRITE) && execution.enter();
        try {
            while (size > 0 && count < COMMANDS_MAX) {
                ahead.advance(decoder, session);
                if (!runNext(command, session, reply)) {
                    break;
                }
                decoder.consume(size);
                count++;
                runner.usedKeys.note(command, next);
                if (reply.size() > REPLY_BYTES_MAX) {
                    // Only a large value makes a quick command slow.
                    runner.logIfSlow(session, next, System.nanoTime() - call.clockNanos());
                    break;
                }
                size = decoder.peekNamesake(first, next);
            }
        } finally {
            if (hasEntered) {
                boolean ignored = execution.exit();
                session.wrote(true);
            }
            runner.releaseLargeValue();
        }
        runner.countTogether(command, count);
        return count;
    }

    /** Returns false, with nothing done, when the request has to take the whole path. */
    private boolean runNext(Command command, Session session, ReplyWriter reply) {
        int mark = reply.mark();
        try {
            call.begin(command, next, reply, session.database());
            if (execution.isDistributed() && !execution.writesBlindly(call.key(1))) {
                return false;
            }
            session.state().attempt.replyIndex++;
            if (command.has(CommandFlag.WRITE)) {
                execution.admit(true);
                command.handler().run(call);
                execution.commit();
                execution.next();
            } else {
                execution.awaitExclusive();
                command.handler().run(call);
            }
            return true;
        } catch (RuntimeException | OutOfMemoryError e) {
            reply.rollback(mark);
            if (!execution.hasCommitted()) {
                return false;
            }
            // A second run would make the change twice.
            execution.next();
            String error = runner.errorOf(command, e);
            runner.countError(session, command, error);
            runner.threadMetrics.failed(command.index());
            reply.error(error);
            return true;
        }
    }
}
