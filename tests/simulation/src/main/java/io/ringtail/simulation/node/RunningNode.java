package io.ringtail.simulation.node;

import io.ringtail.cluster.antientropy.RepairOptions;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.GossipOptions;
import io.ringtail.cluster.gossip.SelfReport;
import io.ringtail.cluster.hint.HintOptions;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.membership.MembershipListener;
import io.ringtail.cluster.membership.MembershipSettings;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.node.NodeOptions;
import io.ringtail.cluster.node.Retirement;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.ReaderCatalog;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import io.ringtail.cluster.transfer.StreamRates;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Links;
import io.ringtail.cluster.view.BulkOptions;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.sstable.Compression;
import io.ringtail.search.index.IndexHome;
import io.ringtail.server.Server;
import io.ringtail.server.changes.NameMessages;
import io.ringtail.server.checkpoint.CheckpointCommand;
import io.ringtail.server.checkpoint.Checkpointer;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Survey;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.feed.FeedCommands;
import io.ringtail.server.feed.Feeds;
import io.ringtail.server.orphan.CollectCommand;
import io.ringtail.server.psync.PsyncCommands;
import io.ringtail.server.search.command.SearchCommands;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.Workload;
import io.ringtail.simulation.check.Gauge;
import io.ringtail.simulation.check.Held;
import io.ringtail.simulation.check.IndexEqualsStore;
import io.ringtail.simulation.check.RingAgreement.Adoption;
import io.ringtail.simulation.world.SimulatedLoop;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One life of a production node: stores without threads on the machine's disk, a control loop and the
 * {@linkplain NodeClients loops} that clients are spread over.
 *
 * <p>Made by {@link RunningNodeFactory}. Confined to the world's thread. Frees the stores' memory in {@link #crash} or
 * {@link #close}.
 */
final class RunningNode implements SimulatedNode {
    private static final Path DIRECTORY = Path.of("/ringtail");
    private static final int CLIENT_PORT = 6379;
    private static final int STAGED_BYTES_STEP = 700;
    private static final int TIMEOUT_MILLIS = 1_500;
    private static final HintOptions HINTS = HintOptions.of(64 << 20, 3_600_000, 64 << 20);
    private static final HintOptions NO_HINTS = HintOptions.of(0, 3_600_000, 64 << 20);

    /** Where nothing but hints mends, no hint is refused because the books are closed. */
    private static final long GRACE_WITHOUT_REPAIR_MILLIS = 60_000;

    private static final long MAINTENANCE_MILLIS = 100;
    private static final int MAINTENANCE_STEPS_MAX = 20;

    private final NodeFactory.Setup setup;
    private final NodeSizes sizes;
    private final SimulatedMachine machine;
    private final SimulatedLoop controlLoop;
    private final SimulatedTransport controlTransport;
    private final Store store;
    private final HintStore hints;
    private final ClusterNode node;
    private final List<NodeClients> loops = new ArrayList<>();
    private final Services services;
    private final StoreSession reader;
    private final @Nullable SimulatedSearch search;
    private @Nullable Feeds feeds;
    private @Nullable SimulatedOutflow outflow;
    private boolean syncing;
    private @Nullable Topology fingerprinted;
    private String fingerprint = "";

    RunningNode(
            NodeFactory.Setup setup, NodeWaits waits, NodeSizes sizes, Map<Integer, Integer> reachedVersions,
            Supplier<IndexHome> indexes)
            throws IOException {
        this.setup = setup;
        this.sizes = sizes;
        this.machine = setup.machine();
        if (!setup.flaws().isEmpty()) {
            machine.world().witnesses().mute();
        }
        controlLoop = machine.newLoop("control");
        int cacheBytes = sizes.cacheBytes().get(machine.random().nextInt(sizes.cacheBytes().size()));
        StoreOptions options = StoreOptions.of(DIRECTORY)
                .withFileSystem(machine.disk())
                .withSyncPolicy(setup.program().syncPolicy())
                .withCompression(Compression.NONE)
                .withSizes(sizes.bufferBytes(), cacheBytes, sizes.bufferBytes(), sizes.bufferBytes())
                .withTombstoneRule(TombstoneRule.KEEP)
                .withMemtableAge(waits.memtableAgeMillis())
                .withCores(setup.dataLoops())
                .withSources(new StoreSources(
                        machine.clock()::millis, machine.world()::nowNanos, machine.random()::nextLong))
                .withoutThreads();
        if (setup.flaws().contains(Flaw.START_WITHOUT_LISTING)) {
            UnlistedStart.plant(machine.disk(), DIRECTORY);
        }
        store = Store.openToServe(options, tellingLoops(NodeClients::durable));
        hints = openHints(options);
        reader = store.session();
        controlTransport = machine.world().network().open(controlLoop, 0, store.nodeId(), new NodeDialect(this::node));
        RepairOptions repair = setup.mending().repairs()
                ? sizes.repair().withGrace(waits.graceMillis())
                : sizes.repair().withPace(sizes.repair().bytesPerSecond(), 0).withGrace(GRACE_WITHOUT_REPAIR_MILLIS);
        QuorumOptions quorums = new QuorumOptions(TIMEOUT_MILLIS, TIMEOUT_MILLIS, NodeClients.PENDING_BYTES_MAX,
                MemoryBudget.UNLIMITED, sizes.entryChangesMax(), setup.flaws());
        node = new ClusterNode(
                new NodeOptions(
                        quorums,
                        GossipOptions.DEFAULT,
                        repair,
                        waits.driftMaxMillis(),
                        StreamRates.DEFAULT,
                        sizes.heldElementsMax(),
                        sizes.forwardedMessageRate(),
                        NodeOptions.DEFAULT_SOLE_LEADER_RATE,
                        setup.program().protocolVersion()),
                new ClusterNode.Place(
                        store,
                        hints,
                        new TopologyFile(machine.disk(), DIRECTORY, store.nodeId()),
                        machine.clock(),
                        controlLoop,
                        controlTransport,
                        new AllLinks(),
                        machine.random(),
                        new MembershipListener() {
                            @Override
                            public void joined(Topology topology) {
                                epochBegan(topology.withCatalog(ReaderCatalog.EMPTY));
                            }

                            @Override
                            public void epochBegan(Topology topology) {
                                setup.topologies()
                                        .accept(new Adoption(
                                                machine.index(),
                                                machine.life(),
                                                topology.epoch(),
                                                fingerprint(topology)));
                            }

                            @Override
                            public int rememberedVersion(Topology topology) {
                                return reachedVersions.getOrDefault(machine.index(), ProtocolVersion.OLDEST);
                            }

                            @Override
                            public void versionReached(Topology topology, int version) {
                                reachedVersions.put(machine.index(), version);
                            }
                        },
                        StoreListener.NONE,
                        this::report));
        node.local().bulkOptions(bulkOptions());
        NodeData data = new NodeData(store, node, machine.clock());
        Configuration configuration = new Configuration();
        configuration.start("repair-interval", Long.toString(repair.intervalMillis() / 1000));
        configuration.start("repair-rate", Long.toString(repair.bytesPerSecond()));
        services = Server.services(configuration, data, this::register, flush -> {});
        services.scripts().simulate(new SimulatedScheduler(controlLoop, machine.random()));
        for (int i = 0; i < setup.dataLoops(); i++) {
            loops.add(new NodeClients(
                    setup, node, store, data, services, machine.newLoop("data-" + i), i + 1, this::syncSoon));
        }
        search = setup.program().hasSearch()
                ? new SimulatedSearch(node, services, loops.getFirst(), DIRECTORY, indexes.get())
                : null;
        if (setup.program().hasSearch()) {
            NameMessages messages = new NameMessages(node);
            Survey survey = new Survey(node);
            feeds = new Feeds(services, node, messages, loops.getFirst().ownCommands(), survey);
            outflow = new SimulatedOutflow(services, node, loops.getFirst(), messages, survey);
        }
    }

    private void register(CommandTable table) {
        DataCommands.register(table);
        CollectCommand.register(table);
        CheckpointCommand.register(table);
        if (setup.program().hasSearch()) {
            SearchCommands.register(table, () -> Objects.requireNonNull(search).context());
            FeedCommands.register(table, () -> Objects.requireNonNull(feeds));
            PsyncCommands.register(table, () -> Objects.requireNonNull(outflow).followers);
        }
    }

    /** From run to run a spill takes all elements of a long command, most of them, or those of large ones only. */
    private BulkOptions bulkOptions() {
        int stagedBytesMax = STAGED_BYTES_STEP * Math.floorMod(machine.world().seed() / 2, 4);
        int longBytes = BulkOptions.DEFAULT.longBytes();
        return new BulkOptions(sizes.longCount(), longBytes, stagedBytesMax, stagedBytesMax, setup.flaws());
    }

    ClusterNode node() {
        return node;
    }

    private HintStore openHints(StoreOptions options) throws IOException {
        try {
            StoreListener listener = tellingLoops((loop, position) -> loop.data().hintsDurable(position));
            return HintStore.open(options, setup.mending().hints() ? HINTS : NO_HINTS, listener);
        } catch (IOException e) {
            store.abandon();
            throw e;
        }
    }

    private StoreListener tellingLoops(ObjLongConsumer<NodeClients> ofDurable) {
        return new StoreListener() {
            @Override
            public void durable(long position) {
                loops.forEach(loop -> loop.loop().execute(() -> ofDurable.accept(loop, position)));
            }
        };
    }

    /** The control loop's links and the data loop's are to the same members. */
    private final class AllLinks implements Links {
        @Override
        public void members(List<Member> others) {
            List<Member> copy = List.copyOf(others);
            controlTransport.members(copy);
            loops.forEach(loop -> loop.loop().execute(() -> loop.members(copy)));
        }

        @Override
        public void meet(String host, int port, LongConsumer reached) {
            controlTransport.meet(host, port, reached);
        }
    }

    private SelfReport report() {
        return new SelfReport(epoch(), 0, 0, hints.count(), 0, store.refusal() != null);
    }

    /** Where the machine stands, if the cluster's keyspaces ask. */
    private String datacenter() {
        boolean counts = setup.keyspaces().stream().anyMatch(keyspace -> keyspace.replication().isPerDatacenter());
        return counts && setup.site().datacenter().isEmpty()
                ? Workload.datacenterName(machine.index())
                : setup.site().datacenter();
    }

    @Override
    public void follow(String request, Predicate<byte[]> taker, Runnable closed) {
        Objects.requireNonNull(outflow).follow(request, taker, closed);
    }

    @Override
    public void start() {
        if (outflow != null && setup.keyspaces().stream().anyMatch(Keyspace::hasQuota)) {
            loops.getFirst().loop().execute(outflow::measureQuotas);
        }
        loops.forEach(NodeClients::start);
        controlTransport.start(node.controlListener());
        MembershipSettings settings = new MembershipSettings(
                "simulated",
                new Member(store.nodeId(), machine.host(), SimulatedMachine.NODE_PORT, CLIENT_PORT,
                        setup.site().weight(), setup.site().rack(), datacenter()),
                sizes.partitions(),
                setup.keyspaces(),
                setup.contacts().stream().map(host -> new Seed(host, SimulatedMachine.NODE_PORT)).toList(),
                setup.flaws());
        controlLoop.execute(() -> {
            try {
                node.start(settings);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        maintainLater();
        new NodeOrphans(node, store, controlLoop, loops.getFirst().ownCommands()).start();
        new Checkpointer(node.wantedCheckpoints(), loops.getFirst().ownCommands()).start();
    }

    // ---- the disk

    /** Does what the stores' threads would do, on another thread than the loop's. */
    private void maintainLater() {
        controlLoop.schedule(
                () -> {
                    boolean ignored = controlLoop.offload(this::maintain);
                    maintainLater();
                },
                MAINTENANCE_MILLIS);
    }

    private void syncSoon() {
        if (!syncing) {
            syncing = controlLoop.offload(this::maintain);
        }
    }

    private void maintain() {
        syncing = false;
        int steps = 0;
        // A spill is merged a chunk at a time, so that commands and faults come in between.
        while (steps < MAINTENANCE_STEPS_MAX && store.runMaintenance() && !store.spills().isMerging()) {
            steps++;
        }
        while (steps < 2 * MAINTENANCE_STEPS_MAX && hints.store().runMaintenance()) {
            steps++;
        }
    }

    // ---- members

    @Override
    public void reweigh(long memberId, int weight) {
        propose(now -> {
            int index = now.indexOf(memberId);
            if (index < 0) {
                return now;
            }
            List<Member> members = new ArrayList<>(now.members());
            members.set(index, members.get(index).withWeight(weight));
            Topology next = now.next(members, now.owners(), now.keyspaces());
            // A cluster that began with older programs is regrouped by the first such change after its upgrade.
            boolean regroups = !now.hasTeams() && !now.transition().isMoving() && node.allSpeak(ProtocolVersion.TEAMS);
            return regroups ? next.regrouped() : next;
        });
    }

    @Override
    public void regroup() {
        propose(now -> now.members().size() == 1 ? now : TransitionGoal.of(now.regrouped()).begun(List.of()));
    }

    @Override
    public void sendAway(long memberId) {
        propose(now -> now.indexOf(memberId) < 0 ? now : now.next(now.transition().withDeparture(memberId, 0)));
    }

    @Override
    public void lose(Set<Long> memberIds) {
        controlLoop.execute(() -> node.membership().lose(memberIds, _ -> {}));
    }

    @Override
    public void propose(UnaryOperator<Topology> change) {
        controlLoop.execute(() -> {
            if (node.isMember()) {
                node.membership().propose(change, false, outcome -> {});
            }
        });
    }

    @Override
    public boolean knows(long memberId) {
        return node.ring().topology().indexOf(memberId) >= 0;
    }

    @Override
    public boolean isSettled() {
        Topology topology = node.ring().topology();
        Transition transition = topology.transition();
        return !transition.isMoving()
                && transition.departures().isEmpty()
                && TransitionGoal.of(topology).moves().isEmpty();
    }

    // ---- what checkers ask for

    @Override
    public void crash() {
        free(End.KILLED);
    }

    @Override
    public void close() {
        free(End.RUN_OVER);
    }

    @Override
    public CompletableFuture<?> retire() {
        return new Retirement(node).begin();
    }

    @Override
    public void stop() {
        free(End.STOPPED);
    }

    @Override
    public Store store() {
        return store;
    }

    private enum End {
        KILLED,
        STOPPED,
        RUN_OVER
    }

    private void free(End end) {
        boolean dead = end == End.KILLED;
        try {
            if (!dead) {
                node.stop();
            }
            if (search != null) {
                search.close();
            }
            if (outflow != null) {
                outflow.close();
            }
            services.scripts().threads().close();
            loops.forEach(NodeClients::close);
            reader.close();
            hints.store().abandon();
            if (end == End.STOPPED) {
                store.close();
            } else {
                store.abandon();
            }
        } catch (IOException e) {
            if (!dead) {
                throw new UncheckedIOException(e);
            }
        } catch (InterruptedException e) {
            throw new AssertionError("simulated threads end without a wait", e);
        }
    }

    @Override
    public boolean isReady() {
        return node.isMember();
    }

    @Override
    public Entrance entrance(int client) {
        return loops.get(client % loops.size()).connection(client);
    }

    @Override
    public long memberId() {
        return store.nodeId();
    }

    @Override
    public List<Long> replicas(byte[] key) {
        Ring ring = node.ring();
        Keyspace keyspace = ring.keyspace(key, 0, key.length);
        ReplicaSet set = ring.replicas(keyspace, new Key().set(0, key).token());
        List<Member> members = ring.topology().members();
        return Arrays.stream(set.preference(), 0, set.count()).mapToObj(index -> members.get(index).id()).toList();
    }

    @Override
    public long epoch() {
        return node.isMember() ? node.ring().epoch() : 0;
    }

    @Override
    public String topologyFingerprint() {
        Topology topology = node.ring().topology();
        if (topology != fingerprinted) {
            // Asked for at every step, and seldom another.
            fingerprint = fingerprint(topology);
            fingerprinted = topology;
        }
        return fingerprint;
    }

    private static String fingerprint(Topology topology) {
        MessageWriter bytes = new MessageWriter();
        TopologyCodec.write(bytes.begin(MessageType.DECIDED), topology);
        return topology + " " + Integer.toHexString(Arrays.hashCode(Arrays.copyOf(bytes.bytes(), bytes.size())));
    }

    @Override
    public long hintCount() {
        return hints.count();
    }

    @Override
    public List<Gauge> gauges() {
        List<Gauge> gauges = new ArrayList<>();
        gauges.add(new Gauge("control calls pending", node.pendingControlCalls(), Calls.MAX_PENDING));
        gauges.add(new Gauge("hint bytes", hints.bytes(), HINTS.bytesMax()));
        loops.forEach(loop -> loop.addGauges(gauges));
        return gauges;
    }

    @Override
    public Map<String, Long> leftovers() {
        Map<String, Long> leftovers = new TreeMap<>();
        // This flaw keeps them, and is to be found by what clients see.
        if (!setup.flaws().contains(Flaw.VOID_ENTRY_ADOPTED)) {
            leftovers.put("proposals held", node.leadership().heldThrough(Long.MAX_VALUE));
        }
        leftovers.put("shards without a leader", node.leadership().leaderlessCount());
        leftovers.put("partitions catching up", (long) node.partitionsCatchingUp());
        leftovers.put("slots locked", (long) node.lockedSlots());
        loops.forEach(loop -> loop.addLeftovers(leftovers));
        return leftovers;
    }

    @Override
    public boolean reachesAll() {
        return loops.stream().allMatch(loop -> loop.data().reachesAll());
    }

    @Override
    public void forEachKey(BiConsumer<Key, Record> visitor) {
        try (RecordCursor cursor = reader.scan(0, -1)) {
            while (cursor.next()) {
                if (!cursor.key().hasSubkey()) {
                    visitor.accept(cursor.key(), cursor.record());
                }
            }
        }
    }

    @Override
    public List<IndexEqualsStore.Documents> documents(String field) {
        return Objects.requireNonNull(search).documents(field);
    }

    @Override
    public void walk(ConsistencyLevel level, Consumer<@Nullable List<String>> whenOver) {
        loops.getFirst().walk(level, whenOver);
    }

    @Override
    public @Nullable Held beyond(long throughHlc, String key, Held held, @Nullable Held header) {
        SettledTimes times = node.settledTimes();
        Record record = HeldRecords.record(held);
        long through = Held.isMember(key) && held.causal() != null
                ? times.forgottenThrough(HeldRecords.record(header), record)
                : times.forgottenThrough(record);
        boolean isForgotten = !record.isEmpty() && Long.compareUnsigned(through, throughHlc) <= 0;
        return isForgotten ? null : HeldRecords.beyond(throughHlc, held, header);
    }

    @Override
    public long settledThroughHlc(String key) {
        long token = new Key().set(0, Held.keyOf(key).getBytes(StandardCharsets.UTF_8)).token();
        return node.settledTimes().byPartition().latestSettled(token, token);
    }

    @Override
    public long confirmationLookups() {
        return node.dataLoops().stream().mapToLong(DataLoop::confirmationLookups).sum();
    }

    @Override
    public Map<String, Integer> stampPositions() {
        return HeldRecords.stampPositions(reader, node.leadership().stamps.layout());
    }

    @Override
    public @Nullable Object stamp(int position) {
        StampLayout layout = node.leadership().stamps.layout();
        int count = position < layout.size() ? layout.at(position).readableCount() : SlotStamp.NOT_IN_SYNC;
        return count == SlotStamp.NOT_IN_SYNC ? null : new Stamp(layout.at(position).base(), count);
    }

    @Override
    public boolean hasDelayedBundles() {
        return node.dataLoops().stream().anyMatch(loop -> loop.bundles().delayedCount() > 0);
    }

    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public Map<String, Held> contents() {
        return HeldRecords.contents(reader);
    }

    @Override
    public String toString() {
        return machine + " " + HexFormat.of().toHexDigits(store.nodeId());
    }
}
