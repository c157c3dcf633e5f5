package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.SelfReport;
import io.ringtail.cluster.gossip.SentinelState;
import io.ringtail.cluster.hint.HintDelivery;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.membership.ClusterVersion;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.membership.MembershipListener;
import io.ringtail.cluster.membership.MembershipSettings;
import io.ringtail.cluster.membership.Surroundings;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.settle.Settlement;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Rebalancer;
import io.ringtail.cluster.transfer.Transfers;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Links;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.Transport;
import io.ringtail.cluster.transport.TransportListener;
import io.ringtail.cluster.watch.KeySizes;
import io.ringtail.cluster.watch.KeyWatch;
import io.ringtail.cluster.watch.OrphanSearch;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.resident.WantedCheckpoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node of a cluster: its store and hints, its place in the cluster, and what its loops share.
 *
 * <p>Opened by the server or a simulation, which keep the store and the hint store and close them afterwards.
 * {@link #start} and everything about links is confined to the control loop. {@link #dataLoop} is called once for each
 * event loop before that. Methods that only answer a question are safe for concurrent use.
 *
 * <p>It makes the parts of a node, and tells them of changes. The decisions are made in those parts.
 */
public final class ClusterNode implements RingView {
    /** Where the node is and what it has. The loop, transport and links are the control loop's. */
    public record Place(
            Store store,
            HintStore hints,
            TopologyFile topologyFile,
            WallClock wallClock,
            Loop loop,
            Transport transport,
            Links links,
            RandomGenerator random,
            MembershipListener membershipListener,
            StoreListener storeListener,
            Supplier<SelfReport> report) {}

    private final NodeOptions options;
    private final Place place;
    private final long selfId;
    private final AgreedClock agreedClock;
    private final NodeClock clock;
    private final LocalCoordinator local;
    private final Leadership leadership;

    /** Null until {@link #start}. */
    volatile @Nullable Membership membership;

    private volatile int clusterClientPort;
    private volatile SentinelState sentinel = SentinelState.NONE;
    private final Gossiper gossiper;
    private final Calls calls;
    private final NodeVersions versions;
    final NodeStanding standing;
    private final ReplicaUpkeep upkeep;
    private final ControlMessages messages;
    private final NodeCatalog catalog;
    private final List<DataLoop> dataLoops = new ArrayList<>();
    private final AtomicInteger nextLoop = new AtomicInteger();
    private final AtomicLong nextClient;
    /** What stands for a ring until there is one: this node alone, which {@link #isMember} says it is not. */
    private final Ring none;

    private final Turnover turnover = new Turnover();

    public ClusterNode(NodeOptions options, Place place) {
        this.options = options;
        this.place = place;
        Store store = place.store();
        selfId = store.nodeId();
        nextClient = new AtomicLong(place.random().nextLong());
        agreedClock = new AgreedClock(place.wallClock(), place.loop()::nanoTime);
        clock = new NodeClock(agreedClock, store.maxHlc(), options.maxDriftMillis(), options.flaws());
        local = new LocalCoordinator(
                store,
                agreedClock,
                clock,
                key -> ring().keepsSiblings(key.bytes(), key.userKeyOffset(), key.userKeySize()),
                options.flaws(),
                options.heldElementsMax());
        none = Ring.of(
                Topology.alone(1, "none", new Member(selfId, "none", 1, 1, 1, ""), 1, List.of(Keyspace.DEFAULT)));
        leadership = new Leadership(
                store,
                this,
                clock,
                options.quorums(),
                options.protocolVersion(),
                place.random().nextLong());
        calls = new Calls(place.transport(), place.loop());
        catalog = new NodeCatalog(this, store, place.loop());

        gossiper = new Gossiper(
                new Gossiper.Self(selfId, place.wallClock().millis(), this::report),
                new Gossiper.Surroundings(place.loop(), place.transport(), calls, place.wallClock(), place.random()),
                options.gossip());
        versions = new NodeVersions(this, place, gossiper, calls);
        standing = new NodeStanding(this, place.loop(), gossiper, versions);
        upkeep = new ReplicaUpkeep(this, place, gossiper, calls, versions.spoken(), none);
        messages = new ControlMessages(this, gossiper, calls, place.links());
        gossiper.addListener(messages);
    }

    private SelfReport report() {
        return place.report()
                .get()
                .withProtocolVersion(options.protocolVersion())
                .withSettled(upkeep.settlement.said().withClean(upkeep.cleanup.cleanEpoch()))
                .withClusterClientPort(clusterClientPort)
                .withSentinel(sentinel);
    }

    private void beforeRing(Ring ring) {
        standing.beforeRing(ring);
        upkeep.copyCheck.beforeRing(ring);
        upkeep.settlement.ringChanged(ring);
        place.store().residents().hasPeers(!ring.hasOnly(selfId));
        if (!ring.hasOnly(selfId)) {
            // Only a node alone has its readers wait for a spill.
            place.store().spills().finish();
            if (!options.flaws().contains(Flaw.TREE_OUTLIVES_PARTITION)) {
                place.store().residents().endTrees();
            }
        }
    }

    /** A node has said in a handshake which version is the oldest that its cluster takes. From any thread. */
    public void heardOfVersion(long clusterId, long memberId, int oldest) {
        versions.heardOfVersion(clusterId, memberId, oldest);
    }

    /** Whether no member is, or can come back as, one of an older protocol version. Any thread may ask. */
    public boolean allSpeak(int version) {
        return versions.allSpeak(version);
    }

    public ClusterVersion clusterVersion() {
        return versions.clusterVersion();
    }

    private void ringChanged(Ring ring) {
        standing.ringChanged(ring);
        gossiper.members(ring.topology().members());
        upkeep.ringChanged(ring);
        leadership.ringChanged();
        place.store().tombstoneRule(ring.hasOnly(selfId) ? TombstoneRule.ALONE : upkeep.times);
        versions.followVersions();
        catalog.ringChanged();
        turnover.follow(ring.topology(), place.store(), place.storeListener());
    }

    /**
     * Takes up the node's place in its cluster, or begins to look for one. On the control loop, when the node can be
     * reached at the address that the settings give.
     *
     * @throws io.ringtail.engine.io.CorruptionException when the topology file is damaged
     */
    public void start(MembershipSettings settings) throws IOException {
        Membership begun = new Membership(
                settings,
                new Surroundings(
                        place.loop(),
                        calls,
                        place.links(),
                        upkeep::holdsNoData,
                        place.random(),
                        versions.spoken(),
                        gossiper::isDown),
                place.topologyFile(),
                place.membershipListener());
        // Before copies can come by it: what this node is given it is not whole of.
        begun.beforeRingChanges(this::beforeRing);
        begun.whenRingChanged(this::ringChanged);
        begun.whenCatalogChanged(catalog::decided);
        membership = begun;
        begun.start();
        gossiper.start();
        upkeep.start();
        standing.start();
        leadership.start(() -> refusal() == null, this::allSpeak, options.soleLeaderRate());
        upkeep.startSyncing();
    }

    /**
     * How far this node's clock is ahead of the median of the others', negative when it is behind; 0 when nothing is
     * known of theirs.
     */
    public long clockAheadMillis() {
        return standing.clockAheadMillis();
    }

    /** Ends what the control loop does, and gives the event loops' parts back. The node is not used afterwards. */
    public void stop() {
        standing.stop();
        versions.stop();
        Membership begun = membership;
        if (begun != null) {
            begun.stop();
        }
        gossiper.stop();
        upkeep.stop();
        leadership.stop();
        catalog.stop();
    }

    /**
     * What one event loop has.
     *
     * @param beginTurn called when something waits for the turn's end, so that there will be one
     */
    public DataLoop dataLoop(Loop loop, Transport transport, Runnable beginTurn) {
        DataLoop made = new DataLoop(this, loop, transport, beginTurn);
        synchronized (dataLoops) {
            if (dataLoops.isEmpty()) {
                made.whenLinkChanges(leadership::linkChanged);
            }
            dataLoops.add(made);
        }
        return made;
    }

    /** An execution for a worker, whose requests are made on one of the event loops in turn. */
    public Execution workerExecution() {
        List<DataLoop> loops = dataLoops();
        DataLoop loop = loops.get(Math.floorMod(nextLoop.getAndIncrement(), loops.size()));
        long timeoutMillis =
                2L * options.quorums().readTimeoutMillis() + options.quorums().writeTimeoutMillis();
        return Execution.onWorker(local, loop.peers(), timeoutMillis);
    }

    /**
     * Says where this node serves clients that know clusters, which others tell such clients. To be called before
     * {@link #start}.
     */
    public void clusterClientPort(int port) {
        clusterClientPort = port;
    }

    /** Where this node serves clients that know clusters; 0 until that has been said. */
    public int clusterClientPort() {
        return clusterClientPort;
    }

    /** What gossip tells of this node's Sentinel from now on. */
    public void sentinel(SentinelState state) {
        sentinel = state;
    }

    /** The event loops' parts, in the order they were made. */
    public List<DataLoop> dataLoops() {
        synchronized (dataLoops) {
            return List.copyOf(dataLoops);
        }
    }

    /** What the control loop's links are to tell. */
    public TransportListener controlListener() {
        return messages;
    }

    // ---- what everybody may ask

    @Override
    public Ring ring() {
        Membership begun = membership;
        Ring ring = begun == null ? null : begun.ring();
        return ring == null ? none : ring;
    }

    @Override
    public Amnesia amnesia() {
        return upkeep.catchUp.amnesia();
    }

    /** How many of its partitions this node may have forgotten writes of. */
    public int partitionsCatchingUp() {
        return upkeep.catchUp.partitionsBehind(ring());
    }

    /** How many of its slots take the slower way through quorum reads. */
    public long slotsOutOfSync() {
        return leadership.stamps.layout().outOfSyncCount();
    }

    /** Whether this node is a member of a cluster, including a cluster of one. */
    public boolean isMember() {
        return standing.isMember();
    }

    /** Whether this node runs on a copy that may still hold what was deleted since. */
    public boolean isQuarantined() {
        return upkeep.copyCheck.isQuarantined();
    }

    /** Whether the ring has no other node than this one. That is also so before the node has been let in. */
    public boolean isAlone() {
        return ring().hasOnly(selfId);
    }

    /**
     * Why commands on data are refused, as an error reply: this node is no member, or is not sure of its data or of
     * the time yet. Null when they are served.
     */
    public @Nullable String refusal() {
        String refusal = standing.refusal();
        return refusal != null ? refusal : upkeep.copyCheck.refusal();
    }

    @Override
    public boolean isFrozen() {
        Membership begun = membership;
        return begun != null && begun.isFrozen();
    }

    @Override
    public void heardOfEpoch(long memberId, long epoch) {
        place.loop().execute(() -> {
            Membership begun = membership;
            if (begun != null) {
                begun.heardOfEpoch(memberId, epoch);
            }
        });
    }

    public long selfId() {
        return selfId;
    }

    public NodeOptions options() {
        return options;
    }

    public NodeClock clock() {
        return clock;
    }

    public LocalCoordinator local() {
        return local;
    }

    public NodeCatalog catalog() {
        return catalog;
    }

    public Leadership leadership() {
        return leadership;
    }

    /**
     * The mean time, of late, that a member takes to answer this node's reads, in microseconds: that of the loops that
     * have asked it. 0 when none has.
     */
    public long readMicros(long memberId) {
        return DataLoop.mean(dataLoops(), loop -> loop.quorums().readMicros(memberId));
    }

    /** The same for writes, a sync under {@code appendfsync always} included. */
    public long writeMicros(long memberId) {
        return DataLoop.mean(dataLoops(), loop -> loop.quorums().writeMicros(memberId));
    }

    /** Slots locked by commands under way. */
    public int lockedSlots() {
        return leadership.local.locks.heldCount();
    }

    /** A name for a client, by which other nodes know whose commands they carry out; none before had it. */
    long newClientName() {
        return nextClient.incrementAndGet();
    }

    public Store store() {
        return place.store();
    }

    public AgreedClock agreedClock() {
        return agreedClock;
    }

    /** A watch over this node's keys, which the caller starts and stops. */
    public KeyWatch watch(Loop loop, long bytesMax, KeyWatch.Listener listener) {
        return new KeyWatch(place.store(), agreedClock, loop, bytesMax, listener);
    }

    /** The author of the versions that this node makes. */
    public long actor() {
        return place.store().actor();
    }

    public OrphanSearch orphanSearch() {
        return new OrphanSearch(place.store());
    }

    public WantedCheckpoints wantedCheckpoints() {
        return place.store().residents().wantedCheckpoints();
    }

    public KeySizes keySizes() {
        return new KeySizes(place.store());
    }

    public HintStore hints() {
        return place.hints();
    }

    public HintDelivery hintDelivery() {
        return upkeep.hintDelivery;
    }

    /** How far what replicas hold is settled, and tombstones may go. */
    public Settlement settlement() {
        return upkeep.settlement;
    }

    /** The times that follow from it. */
    public SettledTimes settledTimes() {
        return upkeep.times;
    }

    public AntiEntropy antiEntropy() {
        return upkeep.antiEntropy;
    }

    /** What this node hands over. */
    public Transfers transfers() {
        return upkeep.transfers;
    }

    /** What moves partitions to where they should be. */
    public Rebalancer rebalancer() {
        return upkeep.rebalancer;
    }

    /** @throws IllegalStateException before {@link #start} */
    public Membership membership() {
        Membership begun = membership;
        if (begun == null) {
            throw new IllegalStateException("the node has not been started");
        }
        return begun;
    }

    public Liveness liveness() {
        return gossiper.liveness();
    }

    /** Requests of the control loop under way. */
    public int pendingControlCalls() {
        return calls.pendingCount();
    }

    ReplicaUpkeep upkeep() {
        return upkeep;
    }

    NodeVersions versions() {
        return versions;
    }
}
