package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.antientropy.CatchUp;
import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.GossipListener;
import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.SelfReport;
import io.ringtail.cluster.gossip.SentinelState;
import io.ringtail.cluster.hint.HintBatch;
import io.ringtail.cluster.hint.HintDelivery;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.membership.ClusterVersion;
import io.ringtail.cluster.membership.Membership;
import io.ringtail.cluster.membership.MembershipListener;
import io.ringtail.cluster.membership.MembershipSettings;
import io.ringtail.cluster.membership.SpokenVersions;
import io.ringtail.cluster.membership.Surroundings;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.settle.Settlement;
import io.ringtail.cluster.sync.EqualStamps;
import io.ringtail.cluster.sync.SlotSync;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Cleanup;
import io.ringtail.cluster.transfer.Rebalancer;
import io.ringtail.cluster.transfer.Transfers;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Links;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.cluster.transport.Transport;
import io.ringtail.cluster.transport.TransportListener;
import io.ringtail.cluster.watch.KeySizes;
import io.ringtail.cluster.watch.KeyWatch;
import io.ringtail.cluster.watch.OrphanSearch;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.resident.WantedCheckpoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node of a cluster: its store and hints, its place in the cluster, and what its loops share.
 *
 * <p>Opened by the server or a simulation, which keep the store and the hint store and close them afterwards.
 * {@link #start} and everything about links is confined to the control loop. {@link #dataLoop} is called once for each
 * event loop before that. Methods that only answer a question are safe for concurrent use.
 *
 * <p>Long because it creates the parts of a node and tells them of changes, in an order that matters. The decisions are
 * made in those parts.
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

    /** What this node is to its cluster. */
    private enum Standing {
        STRANGER("CLUSTERDOWN this node has not been let into its cluster yet"),
        /** It serves as soon as its clock has been compared with that of another member. */
        LET_IN("CLUSTERDOWN this node has just been let into its cluster: its clock has not been compared with the other nodes' yet"),
        MEMBER(null),
        REMOVED("CLUSTERDOWN this node is not a member of its cluster any more: it has been removed");

        final @Nullable String refusal;

        Standing(@Nullable String refusal) {
            this.refusal = refusal;
        }
    }

    private static final long CLOCK_PERIOD_MILLIS = 1000;
    private static final long FIRST_COMPARISON_PERIOD_MILLIS = 50;
    /**
     * How often a node looks for somebody to compare its clock with before it believes that: a node that is the only
     * one alive is to take writes too. Looks, not time: it may be stopped meanwhile.
     */
    private static final int VAIN_LOOKS_MAX = 200;

    private final NodeOptions options;
    private final Place place;
    private final long selfId;
    private final AgreedClock agreedClock;
    private final NodeClock clock;
    private final LocalCoordinator local;
    private final Leadership leadership;
    private volatile @Nullable Membership membership;
    private volatile Standing standing = Standing.STRANGER;
    private volatile long clockAheadMillis;
    private volatile int clusterClientPort;
    private volatile SentinelState sentinel = SentinelState.NONE;
    private int vainLooks;
    private boolean started;
    private boolean stopped;
    private final Gossiper gossiper;
    private final Calls calls;
    private final ClusterVersion clusterVersion;
    private final SpokenVersions versions;
    /** What the listener was told last; 0 while this node is alone. */
    private int toldVersion;
    private final HintDelivery hintDelivery;
    private final SettledTimes times;
    private final Settlement settlement;
    private final AntiEntropy antiEntropy;
    private final CatchUp catchUp;
    private @Nullable SlotSync slotSync;
    private final Transfers transfers;
    private final Cleanup cleanup;
    private final Rebalancer rebalancer;
    private final List<DataLoop> dataLoops = new ArrayList<>();
    private final AtomicInteger nextLoop = new AtomicInteger();
    private final AtomicLong nextClient;
    /** What stands for a ring until there is one: this node alone, which {@link #isMember} says it is not. */
    private final Ring none;

    public ClusterNode(NodeOptions options, Place place) {
        this.options = options;
        this.place = place;
        Store store = place.store();
        selfId = store.nodeId();
        nextClient = new AtomicLong(place.random().nextLong());
        agreedClock = new AgreedClock(place.wallClock(), place.loop()::nanoTime);
        clock = new NodeClock(
                agreedClock, store.maxHlc(), options.maxDriftMillis(), options.flaws());
        local = new LocalCoordinator(
                store,
                agreedClock,
                clock,
                key -> ring().keepsSiblings(key.bytes(), key.userKeyOffset(), key.userKeySize()),
                options.flaws(),
                options.heldElementsMax());
        none = Ring.of(Topology.alone(
                1, "none", new Member(selfId, "none", 1, 1, 1, ""), 1, List.of(Keyspace.DEFAULT)));
        boolean hasAmnesia = store.mayHaveForgotten() && !options.flaws().contains(Flaw.AMNESIA_IGNORED);
        catchUp = new CatchUp(selfId, store, hasAmnesia ? Amnesia.TOTAL : Amnesia.NONE, place.storeListener());
        leadership = new Leadership(
                store, this, clock, options.quorums(), options.protocolVersion(), place.random().nextLong());
        calls = new Calls(place.transport(), place.loop());
        times = new SettledTimes(options.maxDriftMillis(), options.flaws());
        gossiper = new Gossiper(
                new Gossiper.Self(selfId, place.wallClock().millis(), this::report),
                new Gossiper.Surroundings(place.loop(), place.transport(), calls, place.wallClock(), place.random()),
                options.gossip());
        gossiper.addListener(new GossipListener() {
            @Override
            public void memberDown(long memberId) {}

            @Override
            public void memberUp(long memberId) {
                place.links().alive(memberId);
            }

            @Override
            public void epochHeard(long memberId, long epoch) {
                ClusterNode.this.heardOfEpoch(memberId, epoch);
            }
        });
        clusterVersion = new ClusterVersion(
                options.protocolVersion(), () -> place.loop().execute(this::followVersions));
        versions = spokenVersions(calls);
        place.hints().ageOnlyWhile(() -> clock.refusal() == null);
        hintDelivery = new HintDelivery(
                place.hints(),
                place.loop(),
                new HintWrites(
                        selfId,
                        () -> dataLoops().getFirst(),
                        place.loop(),
                        this,
                        clock,
                        this::keepHere,
                        options.quorums().writeTimeoutMillis()),
                id -> place.transport().isResponsive(id) && !gossiper.isDown(id),
                options.flaws(),
                place.storeListener());
        settlement = new Settlement(
                selfId,
                store,
                place.hints(),
                times,
                new BookkeepersClock(),
                place.loop(),
                () -> gossiper.liveness().states(),
                () -> antiEntropy().timesChanged(),
                options.repair().graceMillis(),
                place.storeListener());
        antiEntropy = new AntiEntropy(
                selfId,
                store,
                times,
                settlement,
                this,
                none,
                clock,
                place.loop(),
                place.random(),
                options.repair(),
                options.flaws());
        transfers = new Transfers(
                selfId,
                store,
                none,
                place.loop(),
                new TransferMessages(
                        () -> dataLoops().getFirst(), antiEntropy::differing, place.loop(), clock, options.quorums().writeTimeoutMillis()),
                options.streamBytesPerSecond(),
                options.flaws(),
                () -> place.hints().count(),
                place.storeListener());
        cleanup = new Cleanup(selfId, store, place.hints(), place.loop(), this::discarded, place.storeListener());
        rebalancer = new Rebalancer(selfId, new RebalancedCluster(), calls, place.loop(), transfers);
    }

    private final class BookkeepersClock implements Settlement.Clock {
        @Override
        public boolean isTrusted() {
            return clock.refusal() == null && gossiper.hasComparedClocks();
        }

        @Override
        public boolean isOpenThrough(long hlc) {
            return leadership.heldThrough(hlc) > 0
                    || place.store().stoppedClocks().earliestMillis(StoppedClocks.RUNNING) <= HybridLogicalClock.millis(hlc);
        }

        @Override
        public long millis() {
            return clock.nowMillis();
        }

        @Override
        public void observe(long hlc) {
            clock.observe(hlc);
        }
    }

    /** What moves the topology on knows of it. */
    private final class RebalancedCluster implements Rebalancer.Cluster {
        @Override
        public boolean isMember() {
            return ClusterNode.this.isMember();
        }

        @Override
        public Ring ring() {
            return ClusterNode.this.ring();
        }

        @Override
        public Liveness liveness() {
            return gossiper.liveness();
        }

        @Override
        public boolean hasLedHandover() {
            return leadership.hasLedHandover(id -> !gossiper.isDown(id));
        }

        @Override
        public boolean isUnderstood(Topology next) {
            return versions.isUnderstood(next);
        }

        @Override
        public boolean isClean(long memberId, long epoch) {
            return memberId == selfId
                    ? cleanup.cleanEpoch() == epoch
                    : gossiper.liveness().states().stream()
                            .anyMatch(state -> state.id() == memberId && state.report().settled().cleanEpoch() == epoch);
        }

        @Override
        public void propose(UnaryOperator<Topology> change, Consumer<ChangeOutcome> answer) {
            membership().propose(change, true, answer);
        }
    }

    private void discarded(TokenRanges ranges) {
        antiEntropy.discarded(ranges);
        for (int i = 0; i < ranges.count(); i++) {
            leadership.stamps.discarded(ranges.first(i), ranges.last(i));
        }
    }

    private SelfReport report() {
        return place.report()
                .get()
                .withSettled(settlement.said().withClean(cleanup.cleanEpoch()))
                .withClusterClientPort(clusterClientPort)
                .withSentinel(sentinel);
    }

    /** Exact: every write takes the write lock and checks there whether the node is frozen. */
    private boolean holdsNoData() {
        // Writers check under this lock whether the node is frozen. So a write is refused, or its data is found here.
        WriteLock lock = place.store().writeLock();
        lock.lock();
        try {
            return place.store().isEmpty() && place.hints().count() == 0 && leadership.heldThrough(Long.MAX_VALUE) == 0;
        } finally {
            lock.unlock();
        }
    }

    private void beforeRing(Ring ring) {
        if (ring.topology().indexOf(selfId) < 0) {
            // Commands go by a ring before the disk has it, and the disk may never take it.
            standing = Standing.REMOVED;
        }
        settlement.ringChanged(ring);
        place.store().residents().hasPeers(!ring.hasOnly(selfId));
        if (!ring.hasOnly(selfId)) {
            // Only a node alone has its readers wait for a spill.
            place.store().spills().finish();
        }
    }

    /** What one loop knows of the members' versions. Gossip also tells of members to which there is no link. */
    SpokenVersions spokenVersions(Calls ofLoop) {
        return new SpokenVersions(
                selfId,
                clusterVersion,
                id -> liveness().isDown(id),
                id -> Math.max(ofLoop.version(id), liveness().protocolVersionOf(id)));
    }

    private void followVersions() {
        Topology topology = ring().topology();
        if (stopped || topology.indexOf(selfId) < 0) {
            return;
        }
        if (topology.hasOnly(selfId)) {
            clusterVersion.ofOnlyMember(isMember() && !place.store().isEmpty());
            toldVersion = 0;
            return;
        }
        if (clusterVersion.reached() < options.protocolVersion()) {
            versions.follow(topology);
        }
        int reached = clusterVersion.reached();
        if (reached == toldVersion) {
            return;
        }
        if (toldVersion != 0 && versions.spokenByAll(topology) < reached) {
            // The cluster has left a member behind. The others cannot see that, so a new handshake tells them.
            topology.members().stream()
                    .filter(member -> member.id() != selfId && !gossiper.isDown(member.id()))
                    .forEach(member -> place.links().contact(member.host(), member.nodePort()));
        }
        try {
            place.membershipListener().versionReached(topology, reached);
            toldVersion = reached;
        } catch (IOException e) {
            // It is tried again in a second.
            place.storeListener().backgroundFailure("write of the cluster's version", e);
        }
    }

    /** A node has said in a handshake which version is the oldest that its cluster takes. From any thread. */
    public void heardOfVersion(long clusterId, long memberId, int oldest) {
        Topology topology = ring().topology();
        if (topology.clusterId() == clusterId && topology.indexOf(memberId) >= 0) {
            clusterVersion.raise(oldest);
        }
    }

    /** Whether no member is, or can come back as, one of an older protocol version. Any thread may ask. */
    public boolean allSpeak(int version) {
        return (isAlone() ? clusterVersion.newest() : clusterVersion.reached()) >= version;
    }

    public ClusterVersion clusterVersion() {
        return clusterVersion;
    }

    private void ringChanged(Ring ring) {
        List<Member> members = ring.topology().members();
        standing = standing(ring);
        gossiper.members(members);
        antiEntropy.ringChanged(ring);
        hintDelivery.members(members.stream().mapToLong(Member::id).toArray());
        transfers.ringChanged(ring);
        cleanup.ringChanged(ring);
        leadership.ringChanged();
        place.store().tombstoneRule(ring.hasOnly(selfId) ? TombstoneRule.ALONE : times);
        followVersions();
    }

    private Standing standing(Ring ring) {
        if (ring.topology().indexOf(selfId) < 0) {
            return Standing.REMOVED;
        }
        boolean isNew = standing == Standing.STRANGER && started;
        return standing == Standing.LET_IN || (isNew && !ring.hasOnly(selfId)) ? Standing.LET_IN : Standing.MEMBER;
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
                        place.loop(), calls, place.links(), this::holdsNoData, place.random(), versions,
                        gossiper::isDown),
                place.topologyFile(),
                place.membershipListener());
        // Before copies can come by it: what this node is given it is not whole of.
        begun.beforeRingChanges(this::beforeRing);
        begun.whenRingChanged(this::ringChanged);
        membership = begun;
        begun.start();
        gossiper.start();
        hintDelivery.start();
        antiEntropy.start(dataLoops().getFirst().repairCarrier());
        settlement.start();
        transfers.start(this::amnesia);
        cleanup.start();
        rebalancer.start();
        if (isMember() && !isAlone()) {
            clock.awaitComparison();
        }
        leadership.start(this::isMember);
        antiEntropy.catchUp(catchUp, leadership::isReelected);
        DataLoop first = dataLoops().getFirst();
        slotSync = new SlotSync(selfId, first.leaders().at, first.loop(), first.calls(), this, antiEntropy);
        slotSync.start();
        antiEntropy.skip(new EqualStamps(leadership.stamps, first.calls(), first.loop()));
        started = true;
        compareClocks();
    }

    private void compareClocks() {
        if (stopped) {
            return;
        }
        followVersions();
        if (isUnsureOfClock() && !gossiper.hasComparedClocks() && vainLooks < VAIN_LOOKS_MAX) {
            vainLooks++;
            place.loop().schedule(this::compareClocks, FIRST_COMPARISON_PERIOD_MILLIS);
            return;
        }
        if (isAlone()) {
            agreedClock.trustOwn();
        } else {
            agreedClock.agreeWith(gossiper.clockBases());
        }
        long aheadMillis = gossiper.estimatedClockOffsetMillis();
        clock.confirm(aheadMillis);
        clockAheadMillis = aheadMillis;
        if (standing == Standing.LET_IN) {
            standing = Standing.MEMBER;
        }
        place.loop().schedule(this::compareClocks, standing == Standing.STRANGER ? FIRST_COMPARISON_PERIOD_MILLIS : CLOCK_PERIOD_MILLIS);
    }

    /** Whether others are there to be heard before this node makes versions by its clock. */
    private boolean isUnsureOfClock() {
        return standing == Standing.LET_IN || (clock.refusal() != null && isMember() && !isAlone());
    }

    /**
     * How far this node's clock is ahead of the median of the others', negative when it is behind; 0 when nothing is
     * known of theirs.
     */
    public long clockAheadMillis() {
        return clockAheadMillis;
    }

    /**
     * Ends what the control loop does, and gives the event loops' parts back. Nothing of the node is used afterwards.
     */
    public void stop() {
        stopped = true;
        Membership begun = membership;
        if (begun != null) {
            begun.stop();
        }
        gossiper.stop();
        hintDelivery.stop();
        antiEntropy.stop();
        settlement.stop();
        transfers.stop();
        cleanup.stop();
        rebalancer.stop();
        leadership.stop();
        if (slotSync != null) {
            slotSync.stop();
        }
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
        long timeoutMillis = 2L * options.quorums().readTimeoutMillis() + options.quorums().writeTimeoutMillis();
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
        return new TransportListener() {
            private final MessageReader reader = new MessageReader();

            @Override
            public void request(ReplyPath from, byte[] message, int offset, int size) {
                MessageType type = reader.begin(message, offset, size);
                if (type == MessageType.GOSSIP) {
                    gossiper.request(from, message, offset, size);
                    return;
                }
                if (type == MessageType.TRANSFERS) {
                    transfers.request(from, reader);
                    return;
                }
                if (type == MessageType.JOIN) {
                    followVersions();
                }
                Membership begun = membership;
                if (begun != null && !begun.request(from, type, reader)) {
                    throw new MalformedMessageException(type + " on a control link");
                }
            }

            @Override
            public void reply(long memberId, byte[] message, int offset, int size) {
                calls.reply(memberId, message, offset, size);
            }

            @Override
            public void linkUp(long memberId) {
                Membership begun = membership;
                if (begun != null) {
                    begun.linkUp(memberId);
                }
            }

            @Override
            public void linkDown(long memberId) {
                calls.linkDown(memberId);
                Membership begun = membership;
                if (begun != null) {
                    begun.linkDown(memberId);
                }
            }
        };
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
        return catchUp.amnesia();
    }

    /** How many of its partitions this node may have forgotten writes of. */
    public int partitionsCatchingUp() {
        return catchUp.partitionsBehind(ring());
    }

    /** How many of its slots take the slower way through quorum reads. */
    public long slotsOutOfSync() {
        return leadership.stamps.layout().outOfSyncCount();
    }

    /** Whether this node is a member of a cluster, including a cluster of one. */
    public boolean isMember() {
        return standing == Standing.MEMBER;
    }

    /** Whether the ring has no other node than this one. That is also so before the node has been let in. */
    public boolean isAlone() {
        return ring().hasOnly(selfId);
    }

    /**
     * Why commands on data are refused, as an error reply: this node is no member, yet or any more. Null when it is
     * one.
     */
    public @Nullable String refusal() {
        return standing.refusal;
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

    public Leadership leadership() {
        return leadership;
    }

    /**
     * The mean time, of late, that a member takes to answer this node's reads, in microseconds: that of the loops that
     * have asked it. 0 when none has.
     */
    public long readMicros(long memberId) {
        return meanOfLoops(loop -> loop.quorums().readMicros(memberId));
    }

    /** The same for writes, a sync under {@code appendfsync always} included. */
    public long writeMicros(long memberId) {
        return meanOfLoops(loop -> loop.quorums().writeMicros(memberId));
    }

    private long meanOfLoops(ToLongFunction<DataLoop> micros) {
        return (long) dataLoops().stream().mapToLong(micros).filter(each -> each > 0).average().orElse(0);
    }

    /** Slots locked by commands under way. */
    public int lockedSlots() {
        return leadership.locks.heldCount();
    }

    /**
     * Merges what was kept for another and is this node's now; whether all of it is kept: not when some of it has
     * become others' since that was asked. Blocks on the disk.
     */
    boolean keepHere(HintBatch batch, List<Integer> indexes) {
        Store store = place.store();
        Key key = new Key();
        Record record = new Record();
        try (StoreSession session = store.session()) {
            for (int index : indexes) {
                batch.key(index, key);
                store.writeLock().lock();
                try {
                    if (store.refusal() != null || isFrozen() || !keeps(key)) {
                        return false;
                    }
                    Acceptance ignored = times.acceptCopy(session, key, batch.record(index, record), true);
                } finally {
                    store.writeLock().unlock();
                }
            }
        } catch (IOException e) {
            return false;
        }
        return syncLog();
    }

    private boolean keeps(Key key) {
        Ring now = ring();
        Keyspace keyspace = now.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        return now.replicas(keyspace, key.token()).contains(now.topology().indexOf(selfId));
    }

    /** Syncs all that was written so far, whatever the policy; whether that worked. Blocks on the disk. */
    boolean syncLog() {
        try {
            long ignored = place.store().append();
            place.store().awaitDurable();
            return true;
        } catch (IOException e) {
            place.storeListener().backgroundFailure("sync of the commit log", e);
            return false;
        }
    }

    /** A name for a client, by which other nodes know whose commands they carry out; none before had it. */
    long newClientName() {
        return nextClient.incrementAndGet();
    }

    Store store() {
        return place.store();
    }

    public AgreedClock agreedClock() {
        return agreedClock;
    }

    /** A watch over this node's keys, which the caller starts and stops. One runs at a time. */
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
        return hintDelivery;
    }

    /** How far what replicas hold is settled, and tombstones may go. */
    public Settlement settlement() {
        return settlement;
    }

    /** The times that follow from it. */
    public SettledTimes settledTimes() {
        return times;
    }

    public AntiEntropy antiEntropy() {
        return antiEntropy;
    }

    /** What this node hands over. */
    public Transfers transfers() {
        return transfers;
    }

    /** What moves partitions to where they should be. */
    public Rebalancer rebalancer() {
        return rebalancer;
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

    /** The hints' disk takes nothing. */
    void hintsFailed(IOException cause) {
        place.storeListener().backgroundFailure("write of hints", cause);
    }

    /** Where writes are kept for members that cannot be reached. */
    HintSink hintSink() {
        return new HintSink() {
            @Override
            public boolean add(long targetId, Key key, Record record) {
                return place.hints().add(targetId, key, record);
            }

            @Override
            public boolean addClear(long targetId, int database, long hlc) {
                return place.hints().addClear(targetId, database, hlc);
            }

            @Override
            public boolean isBrought(long targetId) {
                return place.hints().isBrought(targetId);
            }
        };
    }
}
