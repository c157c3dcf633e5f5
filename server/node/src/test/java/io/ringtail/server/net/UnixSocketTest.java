package io.ringtail.server.net;

import static io.ringtail.server.remote.Replies.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.Server;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.loop.Sockets;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that come by {@code unixsocket}, and the file of that socket. */
class UnixSocketTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private Path socket;

    @BeforeEach
    void nameSocket() {
        socket = directory.resolve("redis.sock");
    }

    private static RemoteServer connect(Path path) throws IOException {
        return RemoteServer.connect(new Endpoint("", 0, null, null, null, 60_000, path));
    }

    private static ServerSocketChannel listenOn(Path path) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
    }

    @Test
    void clientsOfTheSocketAreShownAsInRedis() throws IOException {
        try (TestServer server = new TestServer("port", "auto", "unixsocket", socket.toString());
                RawClient monitor = new RawClient(server.port);
                RemoteServer client = connect(socket)) {
            assertThat(text(client.call("CLIENT", "INFO")))
                    .contains(" addr=" + socket + ":0 laddr=" + socket + ":0 ", " flags=U ");
            assertThat(monitor.ask("CLIENT", "INFO")).contains(" flags=N ");
            assertThat(monitor.ask("CLIENT", "LIST", "FLAGS", "U").lines()).hasSize(1);
            assertThat(text(client.call("INFO", "server"))).contains("tcp_port:" + server.port + "\r\n");
            assertThat(text(client.call("CLUSTER", "NODES"))).contains(" 127.0.0.1:" + server.port);
            assertThat(monitor.ask("CONFIG", "GET", "unixsocket")).isEqualTo("[$unixsocket, $" + socket + "]");
            assertThat(monitor.ask("MONITOR")).isEqualTo("+OK");
            client.call("SET", "k", "v");
            assertThat(monitor.reply()).endsWith(" [0 unix:" + socket + "] \"SET\" \"k\" \"v\"");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void passwordAndMaxclientsHoldOnTheSocket() throws IOException {
        try (TestServer _ = new TestServer("unixsocket", socket.toString(), "maxclients", "1", "requirepass", "p");
                RemoteServer first = connect(socket)) {
            assertThatThrownBy(() -> first.call("GET", "k")).hasMessageContaining("NOAUTH");
            first.call("AUTH", "p");
            try (RemoteServer second = connect(socket)) {
                assertThat(second.receive()).isEqualTo(new Reply.Failure("ERR max number of clients reached"));
            }
        }
    }

    @Test
    void clientThatHasShutItsOutputGetsItsReplies() throws IOException {
        try (TestServer _ = new TestServer("unixsocket", socket.toString());
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.write(ByteBuffer.wrap("PING\r\nECHO a\r\n".getBytes(UTF_8)));
            client.shutdownOutput();
            assertThat(Channels.newInputStream(client)).hasBinaryContent("+PONG\r\n$1\r\na\r\n".getBytes(UTF_8));
        }
    }

    @Test
    void socketOfAKilledServerIsReplacedAlsoAtTheLongestPath() throws IOException {
        Path longest = directory.resolve(
                "s".repeat(UnixSocket.PATH_BYTES_MAX - directory.toString().length() - 1));
        listenOn(longest).close();
        try (TestServer _ = new TestServer("unixsocket", longest.toString());
                RemoteServer client = connect(longest)) {
            client.call("PING");
        }
    }

    @Test
    void whatIsInTheWayStaysAndIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "kept");
        try (ServerSocketChannel _ = listenOn(socket)) {
            assertRefused(socket, "it is in use by another server");
            assertThat(socket).exists();
        }
        assertRefused(file, "a file of that name exists, and is no socket");
        assertThat(file).hasContent("kept");
        assertRefused(directory.resolve("s".repeat(107)), "the path is too long");
        assertRefused(directory.resolve("no/s"), "the directory " + directory.resolve("no") + " does not exist");
    }

    private static void assertRefused(Path path, String reason) {
        Configuration configuration = new Configuration();
        configuration.start("unixsocket", path.toString());
        assertThatThrownBy(() -> UnixSocket.makeRoom(configuration))
                .hasMessageStartingWith("cannot listen on unixsocket " + path + ": " + reason);
    }

    @Test
    void onlyAServerWithAKnownPortStartsWithoutItsSocket() throws IOException {
        String missing = directory.resolve("no/s").toString();
        int port;
        try (TestServer any = new TestServer()) {
            port = any.port;
        }
        try (TestServer server =
                        new TestServer("port", "" + port, "cluster-client-port", "off", "unixsocket", missing);
                RawClient client = new RawClient(port)) {
            assertThat(client.ask("PING")).isEqualTo("+PONG");
            assertThat(server.server.unixSocketState()).startsWith("none: ").endsWith("does not exist");
        }
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        configuration.start("unixsocket", missing);
        try (Server server = new Server(configuration, new HeapData(), DataCommands::register)) {
            assertThatThrownBy(server::open).hasMessageEndingWith("does not exist");
        }
    }

    @Test
    void stopLeavesTheSocketOfAnotherServer() throws IOException {
        try (TestServer _ = new TestServer("unixsocket", socket.toString())) {
            Files.delete(socket);
            listenOn(socket).close();
        }
        assertThat(socket).exists();
    }

    @Test
    void nobodyCanReachTheSocketBeforeItHasItsPermissions() throws IOException {
        String group = Files.readAttributes(directory, PosixFileAttributes.class)
                .group()
                .getName();
        Configuration configuration = new Configuration();
        configuration.start("unixsocket", socket.toString());
        configuration.start("unixsocketperm", "0620");
        configuration.start("unixsocketgroup", group);
        for (Sockets sockets : new Sockets[] {Sockets.best(), Sockets.NIO}) {
            EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, sockets.ioHandlers());
            ServerBootstrap bootstrap = new ServerBootstrap()
                    .group(loop)
                    .channel(sockets.listeningOnPath())
                    .childHandler(new ChannelInboundHandlerAdapter());
            try {
                UnixSocket opened = UnixSocket.open(configuration, path -> {
                    assertThat(socket).doesNotExist();
                    assertThat(permissions(path.getParent())).isEqualTo("rwx------");
                    return bootstrap.bind(sockets.addressOf(path));
                });
                assertThat(permissions(socket)).isEqualTo("rw--w----");
                SocketChannel.open(UnixDomainSocketAddress.of(socket)).close();
                opened.close(60_000);
                assertThat(directory).isEmptyDirectory();
            } finally {
                loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void withoutEpollTheEndOfTheInputLeavesTheConnectionOpen() throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, Sockets.NIO.ioHandlers());
        ChannelInboundHandlerAdapter answerAtEnd = new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext context) {
                HalfClosure.allow(context.channel());
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                context.writeAndFlush(Unpooled.copiedBuffer("late", UTF_8)).addListener(ChannelFutureListener.CLOSE);
            }
        };
        try {
            new ServerBootstrap()
                    .group(loop)
                    .channel(Sockets.NIO.listeningOnPath())
                    .childHandler(answerAtEnd)
                    .bind(Sockets.NIO.addressOf(socket))
                    .sync();
            try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                client.shutdownOutput();
                assertThat(Channels.newInputStream(client)).hasContent("late");
            }
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private static String permissions(Path path) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void portZeroOpensNoTcpPort() throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        configuration.start("unixsocket", socket.toString());
        configuration.start("data-dir", directory.resolve("data").toString());
        configuration.start("memory-limit", "64mb");
        configuration.start("partitions", "16");
        ClusterDataSource data = ClusterDataSource.open(configuration);
        try (Server server = new Server(configuration, data, DataCommands::register)) {
            assertThat(server.open()).isEqualTo(Configuration.NO_PORT);
            assertThat(server.clusterClientPort()).isEqualTo(Configuration.NO_PORT);
            try (RemoteServer client = connect(socket)) {
                client.call("SET", "k", "v");
                assertThat(text(client.call("GET", "k"))).isEqualTo("v");
                assertThat(text(client.call("INFO", "server"))).contains("tcp_port:0\r\n");
                assertThat(text(client.call("CLUSTER", "NODES"))).contains(" 127.0.0.1:1@1");
            }
        }
    }
}
