package io.ringtail.server.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.util.concurrent.EventExecutor;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Settings;
import io.ringtail.server.conversation.EventLoopContext;
import io.ringtail.server.conversation.Limits;
import io.ringtail.server.job.wiring.ClientMemory;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.job.wiring.WorkerPool;
import io.ringtail.server.loop.Addresses;
import io.ringtail.server.loop.BusyPoll;
import io.ringtail.server.loop.NodeLoops;
import io.ringtail.server.loop.Sockets;
import io.ringtail.server.security.Accounts;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's event loops and the sockets it listens on. Made by the server's assembly, which calls {@link #reserve},
 * perhaps {@link #warmUp}, {@link #serve}, {@link #dismissClients} and {@link #close}, once each and in this order.
 */
public final class Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final int ACCEPTED_AT_ONCE_MAX = 64;

    /** Monitoring and health checks stay below this. */
    private static final int BUSY_COMMANDS_PER_SECOND = 100;
    private static final byte[] TOO_MANY = ascii("-ERR max number of clients reached\r\n");
    private static final byte[] PROTECTED = ascii("-DENIED Redis protocol is served to this machine only, because protected-mode is on and there is"
            + " no password. Set requirepass, or protected-mode no where the network is trusted, to serve other"
            + " machines.\r\n");
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private final Services services;
    private final WorkerPool workers;
    private final EventLoopGroup loops;
    private final Map<EventExecutor, EventLoopContext> contexts = new IdentityHashMap<>();
    private final List<Channel> channels = new ArrayList<>();
    private final Sockets sockets = Sockets.best();
    private ReservedAddresses reserved = ReservedAddresses.NONE;
    private @Nullable UnixSocket unixSocket;
    private String unixSocketState = "";

    public Listener(Services services) {
        Configuration configuration = services.configuration();
        this.services = services;
        Limits limits = new Limits(configuration, services.data().memory().valueBytesMax());
        this.workers = WorkerPool.ofThreads(services, configuration.integer(Settings.WORKER_THREADS));
        Map<Executor, BusyPoll> polls = new IdentityHashMap<>();
        IoHandlerFactory io = loop ->
                sockets.ioHandlers(polls.computeIfAbsent(loop, _ -> new BusyPoll(System::nanoTime))).newHandler(loop);
        this.loops = new NodeLoops(configuration.integer(Settings.IO_THREADS), number -> "event-loop-" + number, io);
        ClientMemory clientMemory = new ClientMemory(services.data().memory(), services.sessions());
        for (EventExecutor loop : loops) {
            EventLoopContext context = new EventLoopContext((EventLoop) loop, services, workers, limits, clientMemory);
            context.polls(Objects.requireNonNull(polls.get(loop)));
            contexts.put(loop, context);
        }
        services.data().whenDurable(this::durable);
    }

    private void durable(long position) {
        for (EventLoopContext context : contexts.values()) {
            context.durable(position);
        }
    }

    /**
     * Takes every address that is to be listened on, without listening: who connects is refused until {@link #serve},
     * and tries another node. Returns the port, which matters when any free one was asked for.
     *
     * @throws IOException naming the address that cannot be had
     */
    public int reserve() throws IOException {
        if (services.configuration().needsUnixSocket()) {
            Path ignored = UnixSocket.makeRoom(services.configuration());
        }
        reserved = ReservedAddresses.of(services.configuration());
        services.maps().tcpAddress(reserved.tcpAddress());
        if (reserved.clusterClientPort() != reserved.port()) {
            services.maps().ownPortOfClusterClients(reserved.clusterClientPort());
        }
        return reserved.port();
    }

    /**
     * Where clients that know clusters are served, from {@link #reserve} on: a port of their own, or that of all
     * clients.
     */
    public int clusterClientPort() {
        return reserved.clusterClientPort();
    }

    /**
     * Has the server serve itself until it is warm, but not for longer than the configuration allows, nor much longer
     * than until {@code isSkipped}. Between {@link #reserve} and {@link #serve}.
     */
    public void warmUp(BooleanSupplier isSkipped) {
        int millisMax = services.configuration().integer(Settings.WARM_UP_MAX);
        if (millisMax == 0 || isSkipped.getAsBoolean()) {
            return;
        }
        WarmUp.run(this::connect, millisMax, isSkipped);
        services.resetStatistics();
        services.slowLog().clear();
        services.metrics().traffic.largeRequests.clear();
        services.metrics().traffic.largeReplies.clear();
        int ignored = services.latencyEvents().resetAll();
    }

    private Channel connect(InetSocketAddress client) throws IOException {
        var connected = new Bootstrap()
                .group(loops)
                .channel(sockets.connected())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, WarmUp.ANSWER_MILLIS_MAX)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        boolean ignored = services.sessions().tryEnter(Integer.MAX_VALUE);
                        serve(channel, true, null).database(WarmUp.DATABASE);
                    }
                })
                .connect(client)
                .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException("cannot connect to " + client, connected.cause());
        }
        return connected.channel();
    }

    /**
     * Listens, and serves whoever comes.
     *
     * @throws IOException naming the address that cannot be listened on
     */
    public void serve() throws IOException {
        ServerBootstrap bootstrap = acceptor(sockets.listening(), null)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true);
        // Not every system lets one socket listen where another is bound.
        reserved.close();
        for (ReservedAddresses.Reserved address : reserved.addresses()) {
            var bound = bootstrap.bind(address.address()).awaitUninterruptibly();
            if (bound.isSuccess()) {
                channels.add(bound.channel());
            } else if (!address.optional()) {
                throw ReservedAddresses.refused(address.address(), bound.cause());
            }
        }
        if (services.configuration().differs(Settings.UNIXSOCKET)) {
            serveUnixSocket(services.configuration());
        }
        for (EventLoopContext context : contexts.values()) {
            context.loop.scheduleAtFixedRate(context::everySecond, 1, 1, TimeUnit.SECONDS);
        }
        loops.next().scheduleAtFixedRate(this::measureRates, 1, 1, TimeUnit.SECONDS);
    }

    /** @param socketPath as clients are shown it; null for TCP */
    private ServerBootstrap acceptor(Class<? extends ServerChannel> kind, @Nullable String socketPath) {
        return new ServerBootstrap()
                .group(loops, loops)
                .channel(kind)
                .option(ChannelOption.SO_BACKLOG, services.configuration().integer(Settings.TCP_BACKLOG))
                // Else a loop accepts one connection in each iteration, and under load many clients wait for long.
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator()
                        .respectMaybeMoreData(false)
                        .maxMessagesPerRead(ACCEPTED_AT_ONCE_MAX))
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, socketPath);
                    }
                });
    }

    /** Released versions ignored the setting, so a server that has a known port goes on without its socket. */
    private void serveUnixSocket(Configuration configuration) throws IOException {
        ServerBootstrap bootstrap = acceptor(sockets.listeningOnPath(), configuration.text(Settings.UNIXSOCKET));
        try {
            unixSocket = UnixSocket.open(configuration, path -> bootstrap.bind(sockets.addressOf(path)));
            unixSocketState = unixSocket.path().toAbsolutePath().normalize().toString();
        } catch (IOException e) {
            if (configuration.needsUnixSocket()) {
                throw e;
            }
            LOG.warn("{}; clients are served by TCP only", e.getMessage());
            unixSocketState = "none: " + e.getMessage();
        }
    }

    /** For people: the path of the Unix socket, or why there is none; empty if none is wanted. After {@link #serve}. */
    public String unixSocketState() {
        return unixSocketState;
    }

    public OwnCommands ownCommands() {
        return contexts.values().iterator().next().ownCommands();
    }

    /** Runs a short task on an event loop, again and again until the end. */
    public void every(long millis, Runnable task) {
        loops.next().scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void measureRates() {
        services.metrics().tick();
        if (services.metrics().rates().commandsPerSecond() >= BUSY_COMMANDS_PER_SECOND) {
            services.data().noteUse();
        }
    }

    private void accept(Channel channel, @Nullable String socketPath) {
        services.metrics().connectionsReceived.increment();
        Sessions sessions = services.sessions();
        boolean isTcp = socketPath == null;
        if (isTcp) {
            maybeEncrypt(channel);
        }
        Accounts accounts = services.security().accounts();
        boolean isOpen = accounts.isOpen();
        if (isTcp && isOpen && services.configuration().isYes(Settings.PROTECTED_MODE)
                && !Addresses.isLoopback(channel.remoteAddress())) {
            refuse(channel, PROTECTED);
            return;
        }
        if (!ConnectionCost.tryCount(channel, services.data().memory())
                || !sessions.tryEnter(services.configuration().integer(Settings.MAXCLIENTS))) {
            refuse(channel, TOO_MANY);
            return;
        }
        if (isTcp) {
            keepAlive(channel);
        }
        Session session = serve(channel, isOpen, socketPath);
        services.security().logins().begin(session, isOpen);
        if (reserved.isForClusterClients(channel.localAddress())) {
            session.state().answeredTokens(services.maps()::ownTokens);
        }
    }

    /** The port of cluster clients is announced to all of them, so it speaks whatever the other ports speak. */
    private void maybeEncrypt(Channel channel) {
        int tlsPort = reserved.tlsPort();
        boolean isRequired = tlsPort == reserved.port()
                || (channel.localAddress() instanceof InetSocketAddress local && local.getPort() == tlsPort);
        if (tlsPort != 0 && (isRequired || reserved.isForClusterClients(channel.localAddress()))) {
            TlsGate.install(channel, services.security().tls(), isRequired);
        }
    }

    /** Where clients are served with TLS, from {@link #reserve} on; 0 for nowhere. */
    public int tlsPort() {
        return reserved.tlsPort();
    }

    private Session serve(Channel channel, boolean authenticated, @Nullable String socketPath) {
        EventLoopContext context = contexts.get(channel.eventLoop());
        if (context == null) {
            throw new IllegalStateException("a connection on an unknown event loop");
        }
        SocketWire handler = new SocketWire(context, channel, authenticated, socketPath);
        HalfClosure.allow(channel);
        channel.pipeline().addLast(handler);
        return handler.session();
    }

    private void refuse(Channel channel, byte[] error) {
        services.metrics().connectionsRejected.increment();
        channel.writeAndFlush(Unpooled.wrappedBuffer(error)).addListener(ChannelFutureListener.CLOSE);
    }

    private void keepAlive(Channel channel) {
        int seconds = services.configuration().integer(Settings.TCP_KEEPALIVE);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
        if (seconds > 0 && sockets == Sockets.EPOLL) {
            channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, seconds);
            channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, Math.max(1, seconds / 3));
            channel.config().setOption(EpollChannelOption.TCP_KEEPCNT, 3);
        }
    }

    /** Takes no more connections, and ends those that there are when their commands are answered. */
    public void dismissClients() {
        long timeoutMillis = services.configuration().number(Settings.SHUTDOWN_TIMEOUT) * 1000;
        reserved.close();
        for (Channel channel : channels) {
            channel.close().awaitUninterruptibly(timeoutMillis);
        }
        if (unixSocket != null) {
            unixSocket.close(timeoutMillis);
        }
        Dismissal.ofAll(services, timeoutMillis);
    }

    /** Closes the connections that are left, and ends the threads. */
    public void close() throws InterruptedException {
        long timeoutMillis = services.configuration().number(Settings.SHUTDOWN_TIMEOUT) * 1000;
        for (Session session : services.sessions().all()) {
            session.connection().kill();
        }
        workers.close(timeoutMillis);
        services.data().leave(timeoutMillis);
        for (EventLoopContext context : contexts.values()) {
            context.loop.submit(context::close).awaitUninterruptibly(timeoutMillis);
        }
        loops.shutdownGracefully(0, timeoutMillis, TimeUnit.MILLISECONDS).awaitUninterruptibly(timeoutMillis);
    }

    /** Completes when every event loop has run a task. */
    public CompletableFuture<?> pingLoops() {
        return CompletableFuture.allOf(contexts.keySet().stream()
                .map(loop -> CompletableFuture.runAsync(() -> {}, loop))
                .toArray(CompletableFuture[]::new));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
