package io.ringtail.server.conversation;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.path.ErrorReplies;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.session.Session;
import java.util.BitSet;

/**
 * Commands of one connection that wait for other nodes at the same time. So a pipeline of {@code INCR}s does not make
 * one round trip after the other. No two of them have keys in the same slot.
 *
 * <p>Made with the first such command. Confined to the connection's event loop.
 *
 * <p>Invariant: {@code slots}, {@code count} and {@code bytes} belong to commands that have begun and are not answered.
 * While there are any, the connection itself runs no command.
 */
final class SideBySide {
    /** Commands, and bytes of their requests, beyond which no further one is taken. */
    private static final int MAX = 64;
    private static final int MAX_BYTES = 256 * 1024;

    private final EventLoopContext context;
    private final Session client;
    private final BitSet slots = new BitSet();
    private int count;
    private long bytes;

    SideBySide(EventLoopContext context, Session client) {
        this.context = context;
        this.client = client;
    }

    /** Whether there are any: what comes next is to be run beside them, or after them. */
    boolean isBusy() {
        return count > 0;
    }

    /** Whether another one can be begun now. */
    boolean takes(int slot) {
        return slot >= 0 && !slots.get(slot) && count < MAX && bytes <= MAX_BYTES;
    }

    /**
     * Begins one.
     *
     * @param request is kept
     * @param reply is told what it answers
     */
    void begin(Request request, int slot, HeldReply reply) {
        int size = request.array().length;
        slots.set(slot);
        count++;
        bytes += size;
        SideRun run =
                new SideRun(context, client.peer(), client.database(), client.protocolVersion(), new SideRun.Task() {
            @Override
            public Outcome run(Session session, ReplyWriter out) {
                return context.dispatcher.run(session, request, out);
            }

            @Override
            public Request forWorker() {
                return request;
            }

            @Override
            public void answered(byte[] replies) {
                slots.clear(slot);
                count--;
                bytes -= size;
                client.sent(replies.length);
                context.dispatcher.threadMetrics().sent(replies.length);
                Command command = context.services.table().resolve(request);
                ErrorReplies.delivered(context.services.metrics().errors, command, replies, 0);
                reply.arrived(replies);
            }
        });
        Session session = run.session();
        session.name(client.name());
        session.announced(true);
        session.state().actFor(client.state());
        run.begin();
    }
}
