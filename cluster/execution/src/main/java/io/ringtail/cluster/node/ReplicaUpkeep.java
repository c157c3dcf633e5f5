package io.ringtail.cluster.node;

import io.ringtail.cluster.antientropy.AntiEntropy;
import io.ringtail.cluster.antientropy.CatchUp;
import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.hint.HintBatch;
import io.ringtail.cluster.hint.HintDelivery;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.membership.SpokenVersions;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.ring.Amnesia;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.settle.Settlement;
import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.sync.EqualStamps;
import io.ringtail.cluster.sync.SlotSync;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Cleanup;
import io.ringtail.cluster.transfer.OtherSenders;
import io.ringtail.cluster.transfer.Rebalancer;
import io.ringtail.cluster.transfer.Transfers;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.StoppedClocks;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What keeps a node's replicas equal to the others and where the ring wants them: hints, anti-entropy, the settling of
 * deletions, and moving partitions. It makes these parts and tells them of changes, in an order that matters. Confined to
 * the control loop, except where a method says that it blocks on the disk.
 */
final class ReplicaUpkeep {
    private final ClusterNode node;
    private final ClusterNode.Place place;
    private final Gossiper gossiper;
    private final SpokenVersions versions;
    private final long selfId;
    private final NodeClock clock;
    private final Leadership leadership;

    final CatchUp catchUp;
    final CopyCheck copyCheck;
    final HintDelivery hintDelivery;
    final SettledTimes times;
    final Settlement settlement;
    final AntiEntropy antiEntropy;
    final Transfers transfers;
    final Cleanup cleanup;
    final Rebalancer rebalancer;
    private final OtherSenders otherSenders;
    private @Nullable SlotSync slotSync;

    /** Whether this node may be removed at any moment, because it has said that it keeps no hints. */
    private volatile boolean isAboutToGo;

    ReplicaUpkeep(
            ClusterNode node,
            ClusterNode.Place place,
            Gossiper gossiper,
            Calls calls,
            SpokenVersions versions,
            Ring none) {
        this.node = node;
        this.place = place;
        this.gossiper = gossiper;
        this.versions = versions;
        selfId = node.selfId();
        clock = node.clock();
        leadership = node.leadership();
        NodeOptions options = node.options();
        Store store = place.store();
        boolean hasAmnesia = (store.mayHaveForgotten() || CopyCheck.isCopy(store))
                && !options.flaws().contains(Flaw.AMNESIA_IGNORED);
        catchUp = new CatchUp(selfId, store, hasAmnesia ? Amnesia.TOTAL : Amnesia.NONE, place.storeListener());
        times = new SettledTimes(options.maxDriftMillis(), options.flaws());
        place.hints().ageOnlyWhile(() -> clock.refusal() == null);
        place.hints().oweWhile(this::isSloppy, () -> node.ring().topology().hasSloppyKeyspace());
        ReplicaSender sender = new ReplicaSender(
                this::firstLoop, place.loop(), clock, options.quorums().writeTimeoutMillis());
        HintWrites hintWrites = new HintWrites(selfId, sender, node, this::keepHere);
        hintDelivery = new HintDelivery(
                place.hints(),
                place.loop(),
                (target, batch, told) -> mayDeliverHints() && hintWrites.send(target, batch, told),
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
                // A copy must not become whole, or learn a horizon, before it has been checked.
                () -> isQuarantined() ? List.of() : gossiper.liveness().states(),
                this::timesChanged,
                options.repair().graceMillis(),
                place.storeListener());
        copyCheck = new CopyCheck(
                new CopyCheck.Parts(
                        store,
                        place.hints(),
                        leadership.log,
                        place.loop(),
                        place.storeListener(),
                        node,
                        clock,
                        settlement,
                        catchUp,
                        gossiper::liveness,
                        this::discarded),
                options,
                calls);
        antiEntropy = new AntiEntropy(
                selfId,
                store,
                times,
                settlement,
                node,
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
                new TransferMessages(sender, antiEntropy::differing),
                options.streamRates(),
                options.flaws(),
                () -> place.hints().count(),
                place.storeListener());
        otherSenders = new OtherSenders(calls, place.loop(), gossiper::isDown);
        cleanup = new Cleanup(selfId, store, place.hints(), place.loop(), this::discarded, place.storeListener());
        rebalancer = new Rebalancer(selfId, new RebalancedCluster(), calls, place.loop(), transfers);
    }

    private ShardLoop firstLoop() {
        return node.dataLoops().getFirst().leaders().at;
    }

    private boolean isQuarantined() {
        return copyCheck.isQuarantined();
    }

    /** The cluster has gone on without the writes that only a node which it has shut out still has. */
    private boolean mayDeliverHints() {
        return !isQuarantined()
                && (!node.ring().topology().shutsOut(selfId)
                        || node.options().flaws().contains(Flaw.LOST_MEMBER_DELIVERS_HINTS));
    }

    private void timesChanged() {
        antiEntropy.timesChanged();
    }

    void ringChanged(Ring ring) {
        isAboutToGo = ring.topology().transition().isLeaving(selfId) && !Placement.ownsAny(ring.topology(), selfId);
        antiEntropy.ringChanged(ring);
        hintDelivery.members(
                ring.topology().members().stream().mapToLong(Member::id).toArray());
        transfers.ringChanged(ring);
        cleanup.ringChanged(ring);
    }

    void start() {
        copyCheck.start();
        hintDelivery.start();
        antiEntropy.start(node.dataLoops().getFirst().repairCarrier());
        settlement.start();
        transfers.takeTurnsWith(otherSenders);
        transfers.start(node::amnesia);
        cleanup.start();
        rebalancer.start();
    }

    /** Starts what needs leaders. */
    void startSyncing() {
        antiEntropy.catchUp(catchUp, leadership.local::isReelected);

        slotSync = new SlotSync(firstLoop(), antiEntropy);
        slotSync.start();
        antiEntropy.skip(new EqualStamps(firstLoop()));
    }

    void stop() {
        copyCheck.stop();
        hintDelivery.stop();
        antiEntropy.stop();
        settlement.stop();
        transfers.stop();
        cleanup.stop();
        rebalancer.stop();
        if (slotSync != null) {
            slotSync.stop();
        }
    }

    private final class BookkeepersClock implements Settlement.Clock {
        @Override
        public boolean isTrusted() {
            return clock.refusal() == null && gossiper.hasComparedClocks();
        }

        @Override
        public boolean isOpenThrough(long hlc) {
            return leadership.heldThrough(hlc) > 0
                    || place.store().stoppedClocks().earliestMillis(StoppedClocks.RUNNING)
                            <= HybridLogicalClock.millis(hlc);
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
            return node.isMember();
        }

        @Override
        public Ring ring() {
            return node.ring();
        }

        @Override
        public Liveness liveness() {
            return gossiper.liveness();
        }

        @Override
        public boolean hasLedHandover() {
            return leadership.local.hasLedHandover(id -> !gossiper.isDown(id));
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
                            .anyMatch(state -> state.id() == memberId
                                    && state.report().settled().cleanEpoch() == epoch);
        }

        @Override
        public void propose(UnaryOperator<Topology> change, Consumer<ChangeOutcome> answer) {
            node.membership().propose(change, true, answer);
        }
    }

    private void discarded(TokenRanges ranges) {
        antiEntropy.discarded(ranges);
        for (int i = 0; i < ranges.count(); i++) {
            leadership.stamps.discarded(ranges.first(i), ranges.last(i));
        }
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
                    if (store.refusal() != null || node.isFrozen() || !keeps(key)) {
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

    private boolean isSloppy(Key key) {
        return node.ring()
                .keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize())
                .sloppy();
    }

    private boolean keeps(Key key) {
        Ring now = node.ring();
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

    /** Where writes are kept for members that cannot be reached. */
    HintSink hintSink() {
        return new HintSink() {
            @Override
            public boolean add(long targetId, Key key, Record record) {
                // No write may count on a hint whose holder is about to go.
                return place.hints().add(targetId, key, record) && !(isAboutToGo && isSloppy(key));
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

    /** The hints' disk takes nothing. */
    void hintsFailed(IOException cause) {
        place.storeListener().backgroundFailure("write of hints", cause);
    }

    /** Exact: every write takes the write lock and checks there whether the node is frozen. */
    boolean holdsNoData() {
        // Writers check under this lock whether the node is frozen. So a write is refused, or its data is found here.
        WriteLock lock = place.store().writeLock();
        return lock.callLocked(() ->
                place.store().isEmpty() && place.hints().count() == 0 && leadership.heldThrough(Long.MAX_VALUE) == 0);
    }
}
