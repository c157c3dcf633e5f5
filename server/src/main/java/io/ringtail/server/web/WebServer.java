package io.ringtail.server.web;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.loop.Sockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Listens on {@code console-port} and {@code metrics-port}. It has a thread of its own, so that browsers and their
 * handshakes cost the event loops of clients nothing. Opened and closed by the thread that starts the server.
 */
public final class WebServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 128;
    /** A connection carries one request, and ends after this time whatever has come of it. */
    private static final int CONNECTION_SECONDS = 20;

    private final Services services;
    private final Routes routes;
    private final Sockets sockets = Sockets.best();
    private final EventLoopGroup loop;
    private final ChannelGroup channels;
    private volatile boolean serves;
    /** Confined to the loop. */
    private int connections;

    public WebServer(Services services, OwnCommands commands) {
        this.services = services;
        routes = new Routes(services, commands);
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("web", true), sockets.ioHandlers());
        channels = new DefaultChannelGroup(loop.next(), true);
    }

    /** Listens at the addresses of {@code bind}; returns the port. */
    public int listen(Setting setting) throws IOException {
        Configuration configuration = services.configuration();
        int port = configuration.text(setting).equals("auto") ? 0 : configuration.integer(setting);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loop)
                .channel(sockets.listening())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, setting.equals(Settings.CONSOLE_PORT));
                    }
                });
        for (String word : configuration.words(Settings.BIND)) {
            boolean isOptional = word.startsWith("-");
            String host = isOptional ? word.substring(1) : word;
            var bound = (host.equals("*") ? bootstrap.bind(port) : bootstrap.bind(host, port)).awaitUninterruptibly();
            if (bound.isSuccess()) {
                channels.add(bound.channel());
                port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
            } else if (!isOptional) {
                throw new IOException(setting.name() + ": cannot listen on " + host + ":" + port + ": "
                        + bound.cause().getMessage(), bound.cause());
            }
        }
        return port;
    }

    /** Until this is called, connections are closed. */
    public void serve() {
        serves = true;
    }

    private void accept(Channel channel, boolean isConsole) {
        if (!serves || connections == CONNECTIONS_MAX) {
            channel.close();
            return;
        }
        connections++;
        channels.add(channel);
        var deadline = channel.eventLoop().schedule((Runnable) channel::close, CONNECTION_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> {
            connections--;
            deadline.cancel(false);
        });
        if (services.configuration().differs(Settings.TLS_PORT)) {
            channel.pipeline().addLast(services.security().tls().forClient(channel.alloc()));
        }
        channel.pipeline().addLast(new HttpServerCodec(), new Exchange(routes, isConsole));
    }

    @Override
    public void close() {
        // A loop that is told to stop while it runs tasks may end without closing its sockets.
        channels.close().awaitUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
