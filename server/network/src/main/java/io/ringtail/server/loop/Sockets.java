package io.ringtail.server.loop;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SelectStrategy;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;

/** The kinds of socket there are, by what an event loop must be made of to serve them. */
public enum Sockets {
    EPOLL,
    NIO;

    /** The best that this machine has. */
    public static Sockets best() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    public IoHandlerFactory ioHandlers() {
        return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    /** For one loop. */
    public IoHandlerFactory ioHandlers(SelectStrategy waiting) {
        return this == EPOLL
                ? EpollIoHandler.newFactory(0, () -> waiting)
                : NioIoHandler.newFactory(SelectorProvider.provider(), () -> waiting);
    }

    public Class<? extends ServerChannel> listening() {
        return this == EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public Class<? extends ServerChannel> listeningOnPath() {
        return this == EPOLL ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
    }

    /** The address that {@link #listeningOnPath} binds to. */
    public SocketAddress addressOf(Path path) {
        return this == EPOLL ? new DomainSocketAddress(path.toString()) : UnixDomainSocketAddress.of(path);
    }

    public Class<? extends SocketChannel> connected() {
        return this == EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }
}
