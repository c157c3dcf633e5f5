package io.ringtail.server.conversation;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.path.Dispatcher;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.WatchedKey;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@link Parts} of a command beside its client's connection, which waits, and is answered as it is when a
 * command was forwarded.
 *
 * <p>Made for each such command. Confined to the event loop of its client.
 */
final class PartedCommand {
    private final EventLoopContext context;
    private final Session client;
    private final Parts parts;
    private final long startNanos = System.nanoTime();
    private byte[] @Nullable [] replies = new byte[0][];
    private int missing;

    private PartedCommand(EventLoopContext context, Session client, Parts parts) {
        this.context = context;
        this.client = client;
        this.parts = parts;
    }

    static void run(EventLoopContext context, Session client, Parts parts) {
        PartedCommand command = new PartedCommand(context, client, parts);
        context.loop.execute(command::goOn);
    }

    private void goOn() {
        List<byte[]> answered = Arrays.asList(replies);
        if (!parts.blocks()) {
            carryOut(parts.next(answered));
            return;
        }
        Thread.ofVirtual().name("parts").start(() -> {
            List<Parts.Part> next = parts.next(answered);
            EventLoopLoop.execute(context.loop, () -> carryOut(next));
        });
    }

    private void carryOut(List<Parts.Part> next) {
        if (next.isEmpty()) {
            Request logged = parts.logged();
            if (logged != null) {
                context.dispatcher.logIfSlow(client, logged, System.nanoTime() - startNanos);
            }
            parts.answer(client.connection());
            return;
        }
        replies = new byte[next.size()][];
        missing = next.size();
        // Parts that run at the same time would be heard in any order.
        int together = context.services.messaging().mayHearCommands() ? 1 : next.size();
        for (int i = 0; i < together; i++) {
            begin(next, i, together);
        }
    }

    /** @param together how many parts run at the same time */
    private void begin(List<Parts.Part> all, int index, int together) {
        Parts.Part part = all.get(index);
        Request request = part.transaction() ? Dispatcher.EXEC : part.requests().getFirst();
        SideRun run = new SideRun(context, client.peer(), part.database(), client.protocolVersion(), new SideRun.Task() {
            @Override
            public Outcome run(Session session, ReplyWriter out) {
                return context.dispatcher.run(session, request, out);
            }

            @Override
            public Request forWorker() {
                return request;
            }

            @Override
            public void answered(byte[] reply) {
                replies[index] = reply;
                if (--missing == 0) {
                    // Not from within a turn's end, which goes over the connections that have answered.
                    context.loop.execute(PartedCommand.this::goOn);
                } else if (index + together < all.size()) {
                    context.loop.execute(() -> begin(all, index + together, together));
                }
            }
        });
        Session session = run.session();
        session.name(client.name());
        session.principal(client.principal());
        session.announced(true);
        session.trying(parts.logged() != null);
        session.state().actFor(client.state());
        if (part.transaction()) {
            for (WatchedKey watched : part.watched()) {
                session.watch(watched);
            }
            session.beginTransaction();
            for (Request each : part.requests()) {
                boolean ignored = session.transaction() != null && session.transaction().add(each, true);
            }
        }
        run.begin();
    }
}
