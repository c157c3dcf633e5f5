package io.ringtail.server.data;

import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import io.ringtail.cluster.antientropy.RepairOptions;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.gossip.GossipOptions;
import io.ringtail.cluster.gossip.SelfReport;
import io.ringtail.cluster.hint.HintOptions;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.membership.MembershipSettings;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.node.NodeOptions;
import io.ringtail.cluster.node.Retirement;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.engine.DataGuard;
import io.ringtail.engine.DiskReserve;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreStatistics;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.ThreadNice;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.engine.sstable.Compression;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.command.service.LastBackup;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.config.FileFailure;
import io.ringtail.server.config.Settings;
import io.ringtail.server.config.SmallFile;
import io.ringtail.server.loop.ControlLoop;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.loop.OffloadPool;
import io.ringtail.server.loop.Sockets;
import io.ringtail.server.metrics.Metrics;
import io.ringtail.server.peer.LoopLinks;
import io.ringtail.server.peer.PeerFaults;
import io.ringtail.server.peer.PeerMetrics;
import io.ringtail.server.peer.PeerNetwork;
import io.ringtail.server.peer.PeerOptions;
import io.ringtail.server.security.Security;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data of one node of a cluster: its store and hints on disk, its links to other nodes, and the {@link ClusterNode}
 * that ties them together. Opened by the command line; closed with the server.
 *
 * <p>Order of a life: {@link #open} opens the files; {@link #openLoop} is called for each event loop; {@link #start}
 * opens the node port and takes up the node's place in its cluster; {@link #leave} ends the links while the loops still
 * run; {@link #close} closes the files.
 */
public final class ClusterDataSource implements DataSource {

    private static final int RETIREMENT_SECONDS_MAX = 7;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDataSource.class);
    private static final int OFFLOAD_THREADS = 4;
    /** As much as compaction gives way. */
    private static final int UNHURRIED_NICE = 10;
    private static final int CONTROL_ANSWER_SECONDS = 10;
    private static final long STORE_PAUSE_NANOS = 1_000_000_000L;

    private final Configuration configuration;
    private final Store store;
    private final HintStore hints;
    private final StoreEvents events;
    private final StoreEvents hintEvents;
    private final OffloadPool pool;
    private final ControlLoop control;
    private final PeerNetwork network;
    private final ClusterNode node;
    private final HostProcess process;
    private final FirstChange firstChange;
    private final View view = new View();
    private volatile long lastFlushMillis = System.currentTimeMillis();
    private volatile @Nullable String refusedByCluster;
    private boolean othersServe;
    /** Reads that {@code INFO} counts no more. */
    private volatile long hitsBefore;

    private volatile long missesBefore;
    private final MemoryBudget memory;
    private final LoadReport load;
    private final VersionFile versionFile;
    private final NodeFile functions;
    private final NodeFile users;
    private final NodeFile peers;
    private final LastBackup lastBackup;

    private ClusterDataSource(
            Configuration configuration,
            HostProcess process,
            StoreOptions options,
            Store store,
            HintStore hints,
            StoreEvents events,
            StoreEvents hintEvents) {
        this.configuration = configuration;
        this.process = process;
        firstChange = new FirstChange(process::compilersGiveWay);
        this.store = store;
        this.hints = hints;
        this.events = events;
        this.hintEvents = hintEvents;
        configuration.whenChanged(
                Settings.LOG_ARCHIVE_BYTES_MAX,
                settings -> store.backups().archiveBytesMax(settings.number(Settings.LOG_ARCHIVE_BYTES_MAX)));
        load = new LoadReport(options.directory());
        // Released programs open the hints first, so those have to stop them before they change anything.
        versionFile = new VersionFile(
                NodeFile.clusterVersion(options.fileSystem(), options.directory(), store.nodeId()),
                List.of(hints.store(), store));
        functions = NodeFile.functions(options.fileSystem(), options.directory(), store.nodeId());
        users = NodeFile.users(options.fileSystem(), options.directory(), store.nodeId());
        peers = NodeFile.peers(options.fileSystem(), options.directory(), store.nodeId());
        lastBackup = new LastBackup(
                NodeFile.lastBackup(options.fileSystem(), options.directory(), store.nodeId()),
                () -> view.node().ring().topology().clusterId(),
                System::currentTimeMillis);
        memory = MemoryBudget.of(
                Runtime.getRuntime().maxMemory(),
                PlatformDependent.maxDirectMemory(),
                configuration.number(Settings.MEMORY_LIMIT) / 4);
        Sockets sockets = Sockets.best();
        pool = new OffloadPool(OFFLOAD_THREADS, ClusterDataSource::giveWay);
        control = new ControlLoop(sockets, pool);
        PeerOptions peerOptions = PeerOptions.of(
                configuration, store.nodeId(), System.currentTimeMillis(), configuration.clientPort());
        network = new PeerNetwork(
                peerOptions, sockets, control.loop(), pool, new PeerFaults(), new PeerMetrics());
        QuorumOptions quorums = new QuorumOptions(
                configuration.integer(Settings.WRITE_TIMEOUT),
                configuration.integer(Settings.READ_TIMEOUT),
                Math.min(configuration.number(Settings.PENDING_WRITE_BYTES_MAX), memory.limitBytes() / 2),
                memory,
                Set.of());
        node = new ClusterNode(
                new NodeOptions(
                        quorums,
                        GossipOptions.DEFAULT.withPeriodMillis(configuration.number(Settings.GOSSIP_INTERVAL)),
                        RepairOptions.DEFAULT
                                .withPace(
                                        configuration.number(Settings.REPAIR_RATE),
                                        configuration.number(Settings.REPAIR_INTERVAL) * 1000)
                                .withGrace(graceMillis(configuration)),
                        configuration.number(Settings.CLOCK_DRIFT_MAX) * 1000,
                        ClusterSettings.streamRates(configuration),
                        NodeOptions.DEFAULT_HELD_ELEMENTS_MAX,
                        (int) configuration.number(Settings.FORWARDED_MESSAGE_RATE),
                        (int) configuration.number(Settings.SOLE_LEADER_RATE),
                        ProtocolVersion.NEWEST),
                new ClusterNode.Place(
                        store,
                        hints,
                        new TopologyFile(options.fileSystem(), options.directory(), store.nodeId()),
                        WallClock.SYSTEM,
                        control.loop(),
                        network.control(),
                        network,
                        new SplittableRandom(),
                        new MembershipEvents(
                                store.nodeId(),
                                network,
                                process,
                                firstChange,
                                versionFile,
                                reason -> refusedByCluster = reason,
                                ConfiguredEviction.of(configuration)),
                        events,
                        this::report));
        network.versions(node.clusterVersion()::reached, node::heardOfVersion);
        network.compressTo(memberId -> isCompressed(configuration, node, memberId));
        network.control().listener(node.controlListener());
        network.control().turnStarter(new ControlTurn(control.loop().eventLoop(), network.control()));
    }

    private static boolean isCompressed(Configuration configuration, ClusterNode node, long memberId) {
        return switch (configuration.text(Settings.PEER_COMPRESSION)) {
            case "all" -> true;
            case "datacenters" ->
                node.isMember()
                        && node.ring().datacenterOf(memberId) != node.ring().datacenterOf(node.selfId());
            default -> false;
        };
    }

    /**
     * Opens the data directory a configuration names, for a server.
     *
     * @throws IOException when the directory cannot be used; the message is one line that names it
     */
    public static ClusterDataSource open(Configuration configuration) throws IOException {
        return open(configuration, HostProcess.OWN);
    }

    /** Likewise, for a node in any process. */
    public static ClusterDataSource open(Configuration configuration, HostProcess process) throws IOException {
        Path directory = Path.of(configuration.text(Settings.DATA_DIR));
        ThreadFactory threads = NodeThreads.factory("store");
        StoreOptions asked = StoreOptions.of(directory)
                .withMemoryLimit(configuration.number(Settings.MEMORY_LIMIT))
                .withSyncPolicy(policy(configuration.text(Settings.APPENDFSYNC)))
                .withCompression(Compression.valueOf(
                        configuration.text(Settings.COMPRESSION).toUpperCase(Locale.ROOT)))
                .withTombstoneRule(TombstoneRule.KEEP)
                .withCores(configuration.integer(Settings.IO_THREADS))
                .withThreads(task -> threads.newThread(() -> runOn(task)));
        HintOptions hintOptions = HintOptions.of(
                configuration.number(Settings.HINT_BYTES_MAX),
                configuration.number(Settings.HINT_AGE_MAX) * 1000,
                configuration.number(Settings.HINT_RATE));
        StoreEvents events = new StoreEvents();
        letNeighboursGoFirst(configuration, process, asked);
        try {
            DataGuard.refuseNewer(asked.fileSystem(), directory);
            StoreOptions options = DiskReserve.keptBy(asked);
            // The hints first: they need next to nothing, and on a full disk what the store has to flush may take the
            // rest.
            StoreEvents hintEvents = new StoreEvents();
            HintStore hints = HintStore.open(options, hintOptions, hintEvents);
            try {
                Store store = Store.openToServe(options, events);
                return new ClusterDataSource(configuration, process, options, store, hints, events, hintEvents);
            } catch (IOException | RuntimeException e) {
                hints.close();
                throw e;
            }
        } catch (FileSystemException e) {
            throw new IOException("data-dir " + directory + " cannot be used: " + FileFailure.message(e), e);
        }
    }

    @Override
    public LoopData openLoop(EventLoop loop, Runnable beginTurn) {
        LoopLinks links = network.addLoop(loop);
        DataLoop data = node.dataLoop(links.loop(), links, beginTurn);
        links.listener(data);
        links.turnStarter(beginTurn);
        hintEvents.whenDurable(position -> EventLoopLoop.execute(loop, () -> hintsDurable(data, links, position)));
        return new ClusterLoopData(data, links);
    }

    private void hintsDurable(DataLoop data, LoopLinks links, long position) {
        if (position == DURABLE_NO_MORE) {
            data.hintsDurableNoMore(String.valueOf(hints.store().refusal()));
        } else {
            data.hintsDurable(position);
        }
        links.flush();
    }

    @Override
    public void start(int clientPort) throws IOException {
        versionFile.load();
        try {
            lastBackup.load();
        } catch (IOException e) {
            LOG.warn("the time of the last backup is unknown until a member or a backup tells it: {}", e.getMessage());
        }
        int nodePort = network.open();
        MembershipSettings settings =
                ClusterSettings.of(configuration, store.nodeId(), clientPort, nodePort, store.isEmpty());
        CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
        control.loop().execute(() -> {
            try {
                node.start(settings);
                firstChange.await(control.loop(), node, network.control());
                Warmth.await(
                        control.loop(), () -> node.ring().topology().members().size() == 1, process::compilersGiveWay);
                started.complete(null);
            } catch (IOException | RuntimeException e) {
                started.completeExceptionally(e);
            }
        });
        try {
            started.join();
        } catch (CompletionException e) {
            throw new IOException("the node cannot take its place in the cluster: " + e.getCause(), e);
        }
        LOG.info("node {} of cluster '{}' at {}:{} for nodes, {} for clients", settings.self().name(),
                settings.clusterName(), settings.self().host(), nodePort, clientPort);
        if (node.partitionsCatchingUp() > 0 && !node.isAlone()) {
            LOG.warn("this node has lost power, or its data directory is a copy: it counts toward no majority until it"
                    + " has compared its data with all other replicas");
        }
        load.look(control);
        othersServe = FirstLinks.await(node);
        if (othersServe && configuration.integer(Settings.WARM_UP_MAX) > 0) {
            // Nobody waits for this node while it warms up; its neighbours are not to feel it.
            process.compilersGiveWay();
        }
    }

    @Override
    public boolean othersServe() {
        return othersServe;
    }

    @Override
    public boolean beganAfterCrash() {
        return store.beganAfterCrash();
    }

    /** For backups. */
    public Store store() {
        return store;
    }

    /** What commands see of the cluster. */
    private final class View implements ClusterView {
        @Override
        public ClusterNode node() {
            return node;
        }

        @Override
        public PeerFaults faults() {
            return network.faults();
        }

        @Override
        public PeerMetrics traffic() {
            return network.metrics();
        }

        @Override
        public @Nullable String refusal() {
            return refusedByCluster;
        }

        @Override
        public <T> T onControlLoop(Question<T> question) {
            CompletableFuture<T> answered = new CompletableFuture<>();
            control.loop().execute(() -> {
                try {
                    question.ask(answered::complete);
                } catch (RuntimeException e) {
                    answered.completeExceptionally(e);
                }
            });
            String error = "TIMEOUT the outcome is unknown: the cluster did not answer within "
                    + CONTROL_ANSWER_SECONDS + " seconds";
            return ClusterView.await(answered, CONTROL_ANSWER_SECONDS, error);
        }
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    /** What this node says of itself to others, a few times a second. */
    private SelfReport report() {
        return load.of(node, store.statistics(), hints.count(), store.refusal() != null);
    }

    @Override
    public void noteUse() {
        store.noteUse();
    }

    @Override
    public void metrics(Metrics counted) {
        load.metrics(counted);
    }

    @Override
    public ClusterView cluster() {
        return view;
    }

    @Override
    public void retire() {
        // A loop that is stuck must not hold up the stop.
        var unused = new Retirement(node)
                .begin()
                .thenApply(_ -> true)
                .completeOnTimeout(false, RETIREMENT_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void leave(long timeoutMillis) {
        load.stop();
        control.loop().eventLoop().submit(node::stop).awaitUninterruptibly(timeoutMillis, TimeUnit.MILLISECONDS);
        network.close(timeoutMillis);
        control.close(timeoutMillis);
        try {
            pool.close(timeoutMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Opening the data makes a lot to compile; where others of the machine serve clients meanwhile they would feel
     * that.
     */
    private static void letNeighboursGoFirst(Configuration configuration, HostProcess process, StoreOptions options) {
        if (configuration.integer(Settings.WARM_UP_MAX) == 0) {
            return;
        }
        try {
            if (FirstLinks.isNotNeeded(TopologyFile.othersBefore(options.fileSystem(), options.directory()))) {
                process.compilersGiveWay();
            }
        } catch (IOException e) {
            LOG.debug("who else is in the cluster is not known yet: {}", e.toString());
        }
    }

    private static void giveWay() {
        boolean ignored = ThreadNice.yieldToOthers(UNHURRIED_NICE);
    }

    /**
     * Each of the store's threads looks for work in a loop. One that has met the end of the heap begins it again when
     * others have let go of memory.
     */
    private static void runOn(Runnable loop) {
        while (true) {
            try {
                loop.run();
                return;
            } catch (OutOfMemoryError e) {
                LockSupport.parkNanos(STORE_PAUSE_NANOS);
                LOG.error("{} had no memory, and tries again", Thread.currentThread().getName(), e);
            }
        }
    }

    /** Longer than a write may be under way, so that a hint of it is never too late for the books. */
    private static long graceMillis(Configuration configuration) {
        return Math.max(
                configuration.number(Settings.TOMBSTONE_GRACE) * 1000, 2 * configuration.number(Settings.WRITE_TIMEOUT));
    }

    private static SyncPolicy policy(String name) {
        return SyncPolicy.valueOf(name.toUpperCase(Locale.ROOT));
    }

    @Override
    public SmallFile functions() {
        return functions;
    }

    @Override
    public LastBackup lastBackup() {
        return lastBackup;
    }

    @Override
    public SmallFile users() {
        return users;
    }

    @Override
    public void secure(Security security) throws IOException {
        network.secure(security::clusterSecrets, security.tls());
        network.protect(new NodeProtection(security.nodePasswords()), NodeProtection.knownMembers(peers, pool));
    }

    @Override
    public Execution workerExecution() {
        return node.workerExecution();
    }

    @Override
    public void whenDurable(LongConsumer listener) {
        events.whenDurable(listener);
    }

    @Override
    public @Nullable String writeRefusal() {
        return store.refusal();
    }

    @Override
    public @Nullable String writeRefusal(WriteKind kind, long bytes) {
        return store.refusal(kind, bytes);
    }

    @Override
    public boolean asksToWait(WriteKind kind) {
        // Writers of a cache that have outrun eviction wait for it.
        return kind == WriteKind.ADDS
                ? store.isMakingRoom() && node.ring().topology().keyspaces().getFirst().eviction().isOn()
                : store.asksToWait(kind);
    }

    @Override
    public long throttleNanos() {
        return store.throttleNanos();
    }

    @Override
    public boolean readsAwaitSync() {
        return store.syncPolicy() == SyncPolicy.ALWAYS;
    }

    @Override
    public void syncPolicy(String policy) {
        store.syncPolicy(policy(policy));
        hints.store().syncPolicy(policy(policy));
    }

    @Override
    public void flush() throws IOException {
        store.flush();
        lastFlushMillis = System.currentTimeMillis();
    }

    @Override
    public void sync() throws IOException {
        store.append();
        store.awaitDurable();
    }

    @Override
    public long nodeId() {
        return store.nodeId();
    }

    @Override
    public long lastFlushMillis() {
        return lastFlushMillis;
    }

    @Override
    public void resetReads() {
        hitsBefore = node.local().readHits();
        missesBefore = node.local().readMisses();
    }

    @Override
    public DataStatistics statistics() {
        StoreStatistics counted = store.statistics();
        return new DataStatistics(
                Math.max(0, node.local().readHits() - hitsBefore),
                Math.max(0, node.local().readMisses() - missesBefore),
                counted.memtableBytes(),
                counted.memtableEntries(),
                store.residents().bytes(),
                store.residents().count(),
                counted.cacheBytes(),
                counted.cacheHits(),
                counted.cacheMisses(),
                counted.lookupBytes(),
                counted.tableCount(),
                counted.tableBytes(),
                counted.logBytes(),
                counted.logSyncs(),
                counted.lastSyncNanos() / 1000,
                counted.syncLagMillis(),
                counted.logBytesWritten(),
                counted.logBytesWritten() + counted.flushBytesWritten() + counted.compactionBytesWritten(),
                counted.flushes(),
                counted.compactions(),
                counted.flushRunning(),
                counted.compactionRunning());
    }

    @Override
    public long keys(int database) {
        return node.local().estimateKeys(database);
    }

    @Override
    public long keysWithExpiry(int database) {
        return node.local().estimateExpiringKeys(database);
    }

    @Override
    public void close() throws IOException {
        try {
            hints.close();
        } finally {
            store.close();
        }
    }
}
