package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.conversation.EventLoopContext;
import io.ringtail.server.conversation.Limits;
import io.ringtail.server.job.wiring.ClientMemory;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.job.wiring.WorkerPool;
import io.ringtail.server.session.Session;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Serves clients on one event loop without listening: whoever makes it brings their channels. So a simulation has the
 * same requests go the same way as a server's.
 *
 * <p>Confined to the loop, except {@link #durable}.
 */
public final class DirectClients {
    private final EventLoopContext context;

    /** @param workers run what may have to wait for a disk */
    public DirectClients(EventLoop loop, Services services, ThreadPoolExecutor workers) {
        context = new EventLoopContext(
                loop,
                services,
                new WorkerPool(services, workers),
                new Limits(services.configuration(), services.data().memory().valueBytesMax()),
                new ClientMemory(services.data().memory(), services.sessions()));
    }

    /** Has a channel that is being made serve a client. */
    public Session serve(Channel channel) {
        boolean ignored = context.services.sessions().tryEnter(Integer.MAX_VALUE);
        SocketWire handler = new SocketWire(context, channel, true, null);
        channel.pipeline().addLast(handler);
        return handler.session();
    }

    public OwnCommands ownCommands() {
        return context.ownCommands();
    }

    /** To be called once a second, as a listener does: waiting clients renew their places then. */
    public void everySecond() {
        context.everySecond();
    }

    /** The log is durable up to and including {@code position}. */
    public void durable(long position) {
        context.durable(position);
    }

    /** Gives back what the loop holds; the clients are gone. */
    public void close() {
        context.close();
    }
}
