package io.ringtail.server.loop;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A thread with listening sockets, for what a server offers beside its data. So these clients and their handshakes cost
 * the event loops of the data nothing. Opened and closed by the thread that starts the server.
 */
public final class SidePorts implements AutoCloseable {
    private final Sockets sockets = Sockets.best();
    private final EventLoopGroup group;
    private final ChannelGroup channels;

    public SidePorts(String threadName) {
        group = new NodeLoops(1, _ -> threadName, sockets.ioHandlers());
        channels = new DefaultChannelGroup(group.next(), true);
    }

    public EventLoop loop() {
        return group.next();
    }

    /**
     * Listens, and returns the port.
     *
     * @param name of the setting, for the error
     * @param hosts the words of {@code bind}
     * @param portText a number, or {@code auto}
     */
    public int listen(String name, List<String> hosts, String portText, Consumer<Channel> accepted) throws IOException {
        int port = portText.equals("auto") ? 0 : Integer.parseInt(portText);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(sockets.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channels.add(channel);
                        accepted.accept(channel);
                    }
                });
        for (String word : hosts) {
            boolean isOptional = word.startsWith("-");
            String host = isOptional ? word.substring(1) : word;
            var bound = (host.equals("*") ? bootstrap.bind(port) : bootstrap.bind(host, port)).awaitUninterruptibly();
            if (bound.isSuccess()) {
                channels.add(bound.channel());
                port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
            } else if (!isOptional) {
                throw new IOException(
                        name + ": cannot listen on " + host + ":" + port + ": "
                                + bound.cause().getMessage(),
                        bound.cause());
            }
        }
        return port;
    }

    @Override
    public void close() {
        // A loop that is told to stop while it runs tasks may end without closing its sockets.
        channels.close().awaitUninterruptibly();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
