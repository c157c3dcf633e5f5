package io.ringtail.server.cli;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code supervised}: tells systemd that the server serves, as a unit of {@code Type=notify} has to, by a datagram to
 * the socket that systemd names in {@code NOTIFY_SOCKET}.
 */
final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private Supervisor() {}

    /**
     * Says {@code READY=1}.
     *
     * @param setting no, systemd, upstart or auto
     * @param socket from the environment; null when nobody is to be told
     */
    static void ready(String setting, @Nullable String socket) {
        if (setting.equals("no") || (setting.equals("auto") && socket == null)) {
            return;
        }
        if (setting.equals("upstart")) {
            LOG.warn("supervised upstart: Upstart is not told that this server serves; only systemd can be");
        } else if (socket == null) {
            LOG.warn("supervised systemd: there is no NOTIFY_SOCKET to tell that this server serves; does its unit say Type=notify?");
        } else if (!Epoll.isAvailable()) {
            LOG.warn("supervised {}: systemd cannot be told here", setting);
        } else {
            send(socket, "READY=1\nSTATUS=Ready to accept connections\n");
        }
    }

    static void send(String socket, String message) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            // An address that begins with @ is abstract: no file has it.
            DomainSocketAddress systemd = new DomainSocketAddress(socket.startsWith("@") ? "\0" + socket.substring(1) : socket);
            ChannelFuture connected = new Bootstrap()
                    .group(loop)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(systemd)
                    .awaitUninterruptibly();
            ChannelFuture sent = connected.isSuccess()
                    ? connected.channel().writeAndFlush(Unpooled.copiedBuffer(message, StandardCharsets.US_ASCII)).awaitUninterruptibly()
                    : connected;
            if (!sent.isSuccess()) {
                LOG.warn("systemd cannot be told at {} that this server serves: {}", socket, String.valueOf(sent.cause()));
            }
            connected.channel().close().awaitUninterruptibly();
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
