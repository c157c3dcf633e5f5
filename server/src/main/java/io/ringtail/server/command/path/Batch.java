package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.OpenTree;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.session.Session;
import java.util.Objects;

/**
 * Runs the like of a command that follow it in a pipeline, such as many {@code RPUSH}es of one list, as one change of
 * their collection. The first of them has taken the whole path, so the checks for the others are made.
 *
 * <p>Only on a node alone, and only while nobody could tell the difference. If one of the commands fails or has to
 * wait, nothing is changed, and they run one by one. One for each {@link Dispatcher}; confined to its thread.
 */
final class Batch {
    private static final int COMMANDS_MAX = 256;
    private static final int BYTES_MAX = 256 << 10;

    private final Services services;
    private final Runner runner;
    private final Call call;
    private final Request next = new Request();

    /** Commands that run one by one, because their batch has failed. */
    private int singles;

    private int count;
    private int bytes;

    Batch(Services services, Runner runner, Call call) {
        this.services = services;
        this.runner = runner;
        this.call = call;
    }

    /** Returns how many requests it has consumed and answered. */
    int run(Command command, Session session, Request first, RequestDecoder decoder, ReplyWriter reply) {
        if (singles > 0) {
            singles--;
            return 0;
        }
        if (decoder.peekLike(first, 0, next) == 0 || isWatched(session, first)) {
            return 0;
        }
        Execution execution = call.execution();
        OpenTree collection = call.trees().of(Objects.requireNonNull(command.batched()));
        int mark = reply.mark();
        count = 0;
        bytes = 0;
        boolean hasEntered = execution.enter();
        try {
            execution.admit(true);
            collection.beginBatch();
            runAll(command, session, first, decoder, reply);
            collection.commitBatch();
            execution.commit();
        } catch (RuntimeException | OutOfMemoryError e) {
            if (execution.hasCommitted()) {
                // The outcome is unknown, and the connection ends.
                throw e;
            }
            // Each command meets it again, and is answered so.
            reply.rollback(mark);
            singles = count + 1;
            return 0;
        } finally {
            collection.endBatch();
            if (hasEntered && execution.exit()) {
                session.wrote(true);
            }
        }
        long startNanos = call.clockNanos();
        call.startClock();
        for (int i = 0; i < count; i++) {
            runner.count(command, first, (call.clockNanos() - startNanos) / count, null);
        }
        decoder.consume(bytes);
        return count;
    }

    private boolean isWatched(Session session, Request first) {
        return runner.isWatched(session)
                || services.waiting().hasLines(HashSlot.of(first.array(), first.offset(1), first.size(1)));
    }

    private void runAll(Command command, Session session, Request first, RequestDecoder decoder, ReplyWriter reply) {
        while (count < COMMANDS_MAX && bytes + reply.size() < BYTES_MAX) {
            int size = decoder.peekLike(first, bytes, next);
            if (size == 0) {
                return;
            }
            command.handler().run(call.begin(command, next, reply, session.database()));
            bytes += size;
            count++;
        }
    }
}
