package io.ringtail.server;

import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.admin.ControlCommands;
import io.ringtail.server.command.backup.BackupCommands;
import io.ringtail.server.command.migrate.MigrateCommand;
import io.ringtail.server.command.service.ChangeReaders;
import io.ringtail.server.command.service.ClusterMaps;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.Indexing;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Quotas;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.data.NativeCode;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.messaging.Messaging;
import io.ringtail.server.metrics.LatencyEvents;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.metrics.SlowLog;
import io.ringtail.server.net.Listener;
import io.ringtail.server.script.Scripts;
import io.ringtail.server.security.Security;
import io.ringtail.server.session.Pause;
import io.ringtail.server.session.Sessions;
import io.ringtail.server.waiting.WaitQueues;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running server: wires configuration, data, commands and sockets together, and takes them apart again in the right
 * order.
 *
 * <p>Made by the command line, or by a test: two of them can share a JVM. {@link #open} and {@link #close} are called
 * by one thread; {@code SHUTDOWN} only asks that thread ({@link #awaitStop}).
 */
public final class Server implements AutoCloseable {
    /** After a crash the warm-up ends when the process has used so much. */
    public static final Duration CRASH_START_CPU_TIME = Duration.ofMillis(3500);

    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    private final DataSource data;
    private final Services services;
    private final Listener listener;
    private final Upkeep upkeep = new Upkeep();
    private final CountDownLatch stopAsked = new CountDownLatch(1);
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean skipsWarmUp;
    private volatile boolean flushOnStop;

    /**
     * @param data closed together with the server
     * @param dataCommands registers the commands about keys and values
     */
    public Server(Configuration configuration, DataSource data, Consumer<CommandTable> dataCommands) {
        this.data = data;
        services = services(configuration, data, dataCommands, this::stop, upkeep::register);
        listener = new Listener(services);
    }

    /**
     * What commands work on, with all commands but those of {@link Upkeep}.
     *
     * @param stop told that the server is to end, and whether memory is to be written to tables before
     */
    public static Services services(
            Configuration configuration, DataSource data, Consumer<CommandTable> dataCommands, Consumer<Boolean> stop) {
        return services(configuration, data, dataCommands, stop, _ -> {});
    }

    private static Services services(
            Configuration configuration,
            DataSource data,
            Consumer<CommandTable> dataCommands,
            Consumer<Boolean> stop,
            Consumer<Services> moreCommands) {
        CommandTable table = new CommandTable();
        Sessions sessions = new Sessions();
        Services services = new Services(
                configuration,
                sessions,
                new Messaging(configuration, sessions, data.memory()),
                new Scripts(configuration, data.functions(), data::wallMillis),
                new Security(configuration, table, sessions, data.users()),
                new WaitQueues(),
                new Pause(),
                new Indexing(),
                new Quotas(data),
                new ChangeReaders(),
                new Metrics(),
                new SlowLog(),
                new LatencyEvents(),
                data,
                table,
                NodeIds.longName(data.nodeId()),
                new ClusterMaps(data),
                new AtomicBoolean(),
                stop);
        data.metrics(services.metrics());
        dataCommands.accept(table);
        ControlCommands.register(table, services);
        BackupCommands.register(table, services);
        MigrateCommand.register(table, services);
        moreCommands.accept(services);
        table.freeze();
        followConfiguration(configuration, services);
        return services;
    }

    private static void followConfiguration(Configuration configuration, Services services) {
        DataSource data = services.data();
        configuration.whenChanged(
                Settings.LATENCY_MONITOR_THRESHOLD,
                settings -> services.latencyEvents()
                        .thresholdMillis(settings.number(Settings.LATENCY_MONITOR_THRESHOLD)));
        configuration.whenChanged(
                Settings.APPENDFSYNC, settings -> data.syncPolicy(settings.text(Settings.APPENDFSYNC)));
        configuration.whenChanged(Settings.REPAIR_RATE, settings -> paceRepair(settings, data));
        configuration.whenChanged(Settings.REPAIR_INTERVAL, settings -> paceRepair(settings, data));
    }

    private static void paceRepair(Configuration settings, DataSource data) {
        ClusterView cluster = data.cluster();
        if (cluster != null) {
            cluster.node()
                    .antiEntropy()
                    .pace(settings.number(Settings.REPAIR_RATE), settings.number(Settings.REPAIR_INTERVAL) * 1000);
        }
    }

    /**
     * Listens; returns the port.
     *
     * @throws IOException naming the address that cannot be listened on
     */
    public int open() throws IOException {
        NativeCode.logForbiddenCalls();
        services.security().open();
        data.secure(services.security());
        services.scripts().open();
        int port = listener.reserve();
        ClusterView cluster = data.cluster();
        if (cluster != null) {
            cluster.node().clusterClientPort(listener.clusterClientPort());
            cluster.node().leadership().warmsUp(true);
        }
        upkeep.open(services, listener);
        data.start(port);
        services.security().awaitHeard();
        if (data.othersServe()) {
            listener.warmUp(() -> skipsWarmUp || (data.beganAfterCrash() && hasUsedUpCrashStart()));
        }
        if (cluster != null) {
            cluster.node().leadership().warmsUp(false);
        }
        listener.serve();
        services.metrics().collectorPauses.start();
        services.metrics().longTurns.start(watch -> NodeThreads.startDispensable("turn-watch", watch));
        upkeep.start(listener);
        if (tlsPort() != 0) {
            LOG.info("clients are served with TLS on port {}", tlsPort());
        }
        return port;
    }

    /** Nobody has planned for the absence of a node that has crashed, so its warm-up gets only what the replay leaves. */
    private static boolean hasUsedUpCrashStart() {
        Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(CRASH_START_CPU_TIME);
        return used.compareTo(CRASH_START_CPU_TIME) >= 0;
    }

    /** Ends what {@link #open} does for clients that will not come, if it is at that. Safe for concurrent use. */
    public void skipWarmUp() {
        skipsWarmUp = true;
    }

    public Services services() {
        return services;
    }

    private void stop(boolean flush) {
        flushOnStop = flush;
        stopAsked.countDown();
    }

    /** Waits until a client has asked for {@code SHUTDOWN}, or {@link #requestStop} was called. */
    public void awaitStop() throws InterruptedException {
        stopAsked.await();
    }

    /** {@link #awaitStop()}, for so long at most; whether the server is to stop. */
    public boolean awaitStop(long millis) throws InterruptedException {
        return stopAsked.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Where clients that know clusters are served, once it is {@linkplain #open open}. */
    public int clusterClientPort() {
        return listener.clusterClientPort();
    }

    /** Where clients are served with TLS, once it is {@linkplain #open open}; 0 for nowhere. */
    public int tlsPort() {
        return listener.tlsPort();
    }

    /** The path of the Unix socket, or why there is none, once it is {@linkplain #open open}; empty if none is set. */
    public String unixSocketState() {
        return listener.unixSocketState();
    }

    /** The port of the console, the metrics or the Sentinel, once it is {@linkplain #open open}; 0 for none. */
    public int webPort(Setting setting) {
        return upkeep.port(setting);
    }

    /** Lets {@link #awaitStop} return. Safe for concurrent use, from a signal's thread too. */
    public void requestStop() {
        stopAsked.countDown();
    }

    /** Ends what is under way, closes the connections, then the data. */
    @Override
    public void close() throws IOException {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        services.metrics().collectorPauses.stop();
        services.metrics().longTurns.stop();
        upkeep.stopping();
        listener.dismissClients();
        services.data().retire();
        upkeep.close();
        services.messaging().close();
        services.security().tls().close();
        try {
            services.scripts().threads().close();
            listener.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("interrupted while closing connections");
        }
        if (flushOnStop) {
            data.flush();
        }
        data.close();
    }
}
