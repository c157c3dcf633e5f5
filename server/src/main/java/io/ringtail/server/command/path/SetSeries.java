package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.Restart;
import io.ringtail.cluster.execution.WriteRefusedException;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.session.Session;

/**
 * Runs the plain {@code SET}s that follow one in a pipeline, as a bulk load sends them. The first has taken the whole
 * path, so the checks for the others are made. They share the exclusive section and one look at the clock; each is
 * committed by itself. One that fails or has to wait ends the series, and takes the whole path.
 *
 * <p>One for each {@link Dispatcher}; confined to its thread.
 */
final class SetSeries {
    private static final int COMMANDS_MAX = 64;

    private final Runner runner;
    private final Call call;
    private final LookAhead ahead;
    private final Request next = new Request();

    SetSeries(Runner runner, LookAhead ahead) {
        this.runner = runner;
        this.call = runner.call;
        this.ahead = ahead;
    }

    /** Returns how many requests it has consumed and answered. */
    int run(Command set, Session session, Request first, RequestDecoder decoder, ReplyWriter reply) {
        int size = decoder.peekNamesake(first, next);
        if (size == 0 || session.state().attempt.replyIndex < 0 || session.isRestricted() || runner.isWatched(session)) {
            return 0;
        }
        Execution execution = call.execution();
        int count = 0;
        int mark = reply.mark();
        boolean hasEntered = execution.enter();
        try {
            execution.admit(true);
            for (; size > 0 && count < COMMANDS_MAX; size = decoder.peekNamesake(first, next)) {
                ahead.advance(decoder, session);
                if (!execution.writesBlindly(call.begin(set, next, reply, session.database()).key(1))) {
                    break;
                }
                session.state().attempt.replyIndex++;
                set.handler().run(call);
                execution.commit();
                decoder.consume(size);
                count++;
                mark = reply.mark();
                runner.usedKeys.note(set, next);
            }
        } catch (Restart | CommandException | QuorumException | WriteRefusedException | OutOfMemoryError e) {
            reply.rollback(mark);
        } finally {
            if (hasEntered && execution.exit()) {
                session.wrote(true);
            }
        }
        runner.countTogether(set, count);
        return count;
    }
}
