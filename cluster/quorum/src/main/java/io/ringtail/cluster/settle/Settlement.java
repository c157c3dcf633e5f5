package io.ringtail.cluster.settle;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.gossip.Settled;
import io.ringtail.cluster.hint.HintStore;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Advances the {@linkplain SettledTimes times} of this node: closes it for older writes, learns from gossip how far the
 * others are, and notes when everything has been compared with all other replicas.
 *
 * <p>What other nodes rely on is durable before it is announced: the time through which this node is closed, and the
 * data that make it whole. That it was whole is forgotten at a restart, because the data directory may be an old copy,
 * with keys whose deletion the others have forgotten since. A node does not close while any hint waits here. So while a
 * member is down and hints are kept for it, no tombstone written since can be deleted.
 *
 * <p>Such a copy must be recognizable. So a node notes on its disk that it is whole, and compares once more before it
 * announces that. No tombstone is forgotten before all members have noted its {@link Horizon}, because any member may
 * write the key again, and has to hide what is left of it.
 *
 * <p>When the replicas of a partition change, the partition has to be settled anew. When a keyspace changes, all
 * partitions have to, because members may become replicas of keys that they never had. While a partition is moved it is
 * not settled any further.
 *
 * <p>Confined to the control loop, unless a method says otherwise.
 */
public final class Settlement implements Books {
    private static final long KEPT_CLOSED = 64;
    private static final long KEPT_WHOLE = 65;
    private static final long KEPT_HORIZON = 66;
    private static final long KEPT_HORIZON_EPOCH = 67;
    private static final long KEPT_FORCED_EPOCH = 69;
    private static final long KEPT_CLEANED_FOR = 70;
    private static final long KEPT_FLOOR = 71;

    private static final long PERIOD_MILLIS = 1_000;

    /** This node's clock. */
    public interface Clock {
        /** Whether it has been compared with the others', and agrees. */
        boolean isTrusted();

        /** Milliseconds since 1970. */
        long millis();

        /** Has later versions be greater than a hybrid time. */
        void observe(long hlc);

        /** Whether this node holds an entry of up to that time, or runs a command, which may still reach the stores. */
        default boolean isOpenThrough(long hlc) {
            return false;
        }
    }

    /**
     * @param allNote whether all members note on their disks that they are whole, which older versions do not
     * @param horizons those that the members have noted
     */
    private record Heard(
            long closedByAll, InferredHorizon.Reports reports, boolean allNote, LongSummaryStatistics horizons) {}

    /** Through which time all members of an epoch had closed their books. */
    private record ClosedByAll(long epoch, long hlc) {}

    private final long selfId;
    private final Store store;
    private final HintStore hints;
    private final SettledTimes times;
    private final Clock clock;
    private final Loop loop;
    private final Supplier<List<MemberState>> states;
    private final Runnable whenSettled;
    private final long graceMillis;
    private final StoreListener listener;
    private final InferredHorizon inferredHorizon = new InferredHorizon();

    private @Nullable Ring ring;
    /** By partition, the members that keep it: their ids, ascending. */
    private long[][] keepers = new long[0][];

    private long closingHlc;
    private long closingNanos;
    private boolean keeping;
    private boolean stopped;
    private volatile Settled said;

    /** Through when this node is whole, and how much of that its disk knows. */
    private Horizon compared = Horizon.NONE;

    private volatile Horizon noted = Horizon.NONE;

    /** The latest horizon that this node knows of, and the latest that its disk knows of. */
    private Horizon horizon;

    private volatile Horizon keptHorizon;

    /** Whether a forced change has made replicas that may lack live keys from before the horizon. */
    private boolean hasForcedReplicas;

    private volatile long cleanedForHlc;
    private volatile ClosedByAll closedByAll = new ClosedByAll(0, 0);

    /**
     * @param states what gossip knows
     * @param whenSettled called when partitions are settled through other times
     * @param graceMillis how old a write must be at least before the books are closed through its time
     */
    public Settlement(
            long selfId,
            Store store,
            HintStore hints,
            SettledTimes times,
            Clock clock,
            Loop loop,
            Supplier<List<MemberState>> states,
            Runnable whenSettled,
            long graceMillis,
            StoreListener listener) {
        this.selfId = selfId;
        this.store = store;
        this.hints = hints;
        this.times = times;
        this.clock = clock;
        this.loop = loop;
        this.states = states;
        this.whenSettled = whenSettled;
        this.graceMillis = graceMillis;
        this.listener = listener;
        this.said = new Settled(store.kept(KEPT_CLOSED), 0, 0, 0);
        keptHorizon = new Horizon(store.kept(KEPT_HORIZON), store.kept(KEPT_HORIZON_EPOCH));
        horizon = keptHorizon;
        hasForcedReplicas = store.kept(KEPT_FORCED_EPOCH) > horizon.epoch();
        times.horizon(hasForcedReplicas ? 0 : Math.max(horizon.hlc(), store.kept(KEPT_FLOOR)));
        cleanedForHlc = store.kept(KEPT_CLEANED_FOR);
        closeHere(said.closed());
        hints.closedThrough(said.closed());
    }

    public void start() {
        beginClosing();
        tick();
    }

    public void stop() {
        stopped = true;
    }

    /** What this node tells others; for any thread. */
    public Settled said() {
        return said.withHorizon(keptHorizon.hlc());
    }

    @Override
    public long closedByAll(long epoch) {
        ClosedByAll known = closedByAll;
        return known.epoch == epoch ? known.hlc : 0;
    }

    /**
     * Through which time the least settled of the partitions that this node keeps is settled; 0 when one is not at all.
     * For any thread.
     */
    public long settledEverywhere() {
        // Of partitions of others it is known as well.
        return SettledTimes.earliest(Arrays.stream(times.byPartition().settled()));
    }

    @Override
    public void whole(long epoch, long through) {
        if (through != 0) {
            loop.execute(() -> becomeWhole(epoch, through));
        }
    }

    @Override
    public long notedWhole(long epoch) {
        Horizon known = noted;
        return known.epoch() == epoch ? known.hlc() : 0;
    }

    @Override
    public void announceWhole(long epoch, long through) {
        loop.execute(() -> {
            boolean isNews = epoch > said.wholeEpoch() || (epoch == said.wholeEpoch() && through > said.whole());
            if (through != 0 && isNews) {
                said = new Settled(said.closed(), through, epoch, 0);
            }
        });
    }

    // ---- copies of data directories

    public Horizon horizon() {
        return horizon;
    }

    /** Takes over the horizon of another member. Not for a copy that has yet to catch up. */
    public void heardOf(Horizon other) {
        horizon = horizon.max(other);
    }

    /** No life of this directory has announced more, unless the directory is an old copy. For any thread. */
    public long keptWhole() {
        return store.kept(KEPT_WHOLE);
    }

    /** Notes that this copy holds nothing any more that a horizon outdates. Blocks on the disk. */
    public void keepCleanedFor(Horizon outdating) throws IOException {
        store.keep(Map.of(KEPT_WHOLE, Math.max(keptWhole(), outdating.hlc()), KEPT_CLEANED_FOR, outdating.hlc()));
        cleanedForHlc = outdating.hlc();
    }

    /** The horizon for which this directory has last dropped its data; 0 if it never has. For any thread. */
    public long cleanedForHlc() {
        return cleanedForHlc;
    }

    // ---- the ring

    /** Another ring has been adopted. */
    public void ringChanged(Ring adopted) {
        Ring before = ring;
        long[][] keepersBefore = keepers;
        long[][] keepersNow = keepers(adopted);
        int partitions = keepersNow.length;
        long[] whole = new long[partitions];
        long[] settled = new long[partitions];
        SettledTimes.ByPartition known = times.byPartition();
        boolean comparable = before != null
                && keepersBefore.length == partitions
                && before.topology().keyspaces().equals(adopted.topology().keyspaces());
        for (int partition = 0; before != null && comparable && partition < partitions; partition++) {
            if (Arrays.binarySearch(keepersNow[partition], selfId) >= 0 && keepsNoMore(before, adopted, partition)) {
                // Another node may have it now. What is that old and not here was superseded.
                whole[partition] = known.whole()[partition];
            }
            if (Arrays.equals(keepersBefore[partition], keepersNow[partition])) {
                settled[partition] = known.settled()[partition];
            }
        }
        if (before != null && ForcedReplicas.existBetween(before, adopted)) {
            hasForcedReplicas = true;
            times.horizon(0);
            boolean ignored = tryKeep(Map.of(KEPT_FORCED_EPOCH, adopted.epoch()));
        }
        ring = adopted;
        keepers = keepersNow;
        closedByAll = new ClosedByAll(adopted.epoch(), 0);
        times.byPartition(new SettledTimes.ByPartition(whole, settled));
        whenSettled.run();
    }

    /**
     * Whether this node keeps of a partition, or is being given of it, by any keyspace, nothing that it did not keep
     * before.
     */
    private boolean keepsNoMore(Ring before, Ring now, int partition) {
        int selfBefore = before.topology().indexOf(selfId);
        int selfNow = now.topology().indexOf(selfId);
        for (Keyspace keyspace : now.topology().keyspaces()) {
            if (selfNow >= 0
                    && now.replicasOf(keyspace, partition).contains(selfNow)
                    && !(selfBefore >= 0 && before.replicasOf(keyspace, partition).isBefore(selfBefore))) {
                return false;
            }
        }
        return true;
    }

    private static long[][] keepers(Ring ring) {
        List<Member> members = ring.topology().members();
        long[][] keepers = new long[ring.topology().partitions()][];
        // Ascending, as indexes are: members are sorted by id.
        Arrays.setAll(keepers, partition -> Arrays.stream(ring.keepersOf(partition))
                .mapToLong(index -> members.get(index).id())
                .toArray());
        return keepers;
    }

    /**
     * Raises this node's wholeness, of the partitions that it keeps and is not being given more of: what comes of those
     * has not been compared.
     */
    private void raise(Ring by, long[] whole, long through) {
        for (int partition = 0; partition < whole.length; partition++) {
            if (Arrays.binarySearch(keepers[partition], selfId) >= 0 && keepsNoMore(by, by, partition)) {
                whole[partition] = SettledTimes.later(whole[partition], through);
            }
        }
    }

    // ---- period by period

    private void tick() {
        if (stopped) {
            return;
        }
        close();
        hear();
        keepProgress();
        loop.schedule(this::tick, Math.max(1, Math.min(PERIOD_MILLIS, graceMillis / 2)));
    }

    /**
     * Remembers the time now: when the grace is over, and the clock has not been found wrong meanwhile, the books are
     * closed through it.
     */
    private void beginClosing() {
        closingNanos = loop.nanoTime();
        closingHlc = clock.isTrusted() ? HybridLogicalClock.lastOf(clock.millis()) : 0;
    }

    private void close() {
        if (loop.nanoTime() - closingNanos < TimeUnit.MILLISECONDS.toNanos(graceMillis) || keeping) {
            return;
        }
        Ring now = ring;
        if (now == null || now.hasOnly(selfId) || now.topology().shutsOut(selfId)) {
            // Nobody else has anything, or nobody to compare the clock with.
            beginClosing();
            return;
        }
        long hlc = closingHlc;
        boolean isGood = hlc != 0
                && clock.isTrusted()
                && Long.compareUnsigned(hlc, HybridLogicalClock.lastOf(clock.millis())) <= 0
                && Long.compareUnsigned(hlc, times.closed()) > 0;
        if (isGood) {
            if (clock.isOpenThrough(hlc) || !hints.closeThrough(hlc)) {
                // Tried again soon, through the same time.
                return;
            }
            closeHere(hlc);
            keep(Map.of(KEPT_CLOSED, hlc), () -> said = new Settled(hlc, said.whole(), said.wholeEpoch(), 0));
        }
        beginClosing();
    }

    private void closeHere(long hlc) {
        store.writeLock().runLocked(() -> {
            times.close(hlc);
            // Whatever this node's clock does, what it writes from now on comes later.
            clock.observe(hlc);
        });
    }

    private void becomeWhole(long epoch, long through) {
        Ring now = ring;
        if (stopped || now == null || now.epoch() != epoch) {
            return;
        }
        if (compared.epoch() == epoch && through <= compared.hlc()) {
            return;
        }
        compared = new Horizon(through, epoch);
        keepProgress();
        if (through < Math.max(times.horizon(), Math.max(horizon.hlc(), cleanedForHlc))) {
            // Some member runs on an old copy, and has closed less than was forgotten. An old value that is missing
            // here may then have expired later. Taken for superseded, it would leave its counts without an expiry.
            return;
        }
        SettledTimes.ByPartition known = times.byPartition();
        long[] whole = known.whole().clone();
        raise(now, whole, through);
        times.byPartition(new SettledTimes.ByPartition(whole, known.settled()));
    }

    private void keepProgress() {
        Horizon whole = compared;
        Horizon reached = horizon;
        if (keeping || (whole.equals(noted) && reached.equals(keptHorizon))) {
            return;
        }
        Map<Long, Long> numbers = Map.of(
                KEPT_WHOLE, Math.max(keptWhole(), whole.hlc()),
                // Beside older members no horizon is noted, but the others infer from this wholeness that it is known.
                KEPT_FLOOR, times.horizon(),
                KEPT_HORIZON, reached.hlc(),
                KEPT_HORIZON_EPOCH, reached.epoch());
        keep(numbers, () -> {
            noted = whole;
            keptHorizon = reached;
            hear();
        });
    }

    /** Keeps numbers on the disk, then goes on; when that fails it does not, and the next time is another try. */
    private void keep(Map<Long, Long> numbers, Runnable kept) {
        Runnable task = () -> {
            boolean isKept = tryKeep(numbers);
            loop.execute(() -> {
                keeping = false;
                if (isKept && !stopped) {
                    kept.run();
                    keepProgress();
                }
            });
        };
        keeping = loop.offload(loop.orIfOutOfHeap(task, () -> keeping = false));
    }

    private boolean tryKeep(Map<Long, Long> numbers) {
        try {
            if (numbers.containsKey(KEPT_HORIZON)) {
                // A horizon also says that this node holds what the other members have sent before.
                long ignored = store.append();
                store.awaitDurable();
            }
            store.keep(numbers);
            return true;
        } catch (IOException e) {
            listener.backgroundFailure("noting how far replicas are settled", e);
            return false;
        }
    }

    // ---- what the others say

    /** Goes by what gossip has brought. A node does so before it serves, because its writes need the horizon. */
    public void hear() {
        Ring now = ring;
        if (now == null || now.hasOnly(selfId)) {
            return;
        }
        Heard heard = heard(now);
        closedByAll = new ClosedByAll(now.epoch(), heard.closedByAll);
        long least = heard.reports.wholeByAll();
        hasForcedReplicas &= least == 0;
        if (!hasForcedReplicas) {
            times.horizon(Math.max(times.horizon(), Math.max(least, heard.horizons.getMax())));
        }
        if (heard.allNote && least != 0) {
            heardOf(new Horizon(least, now.epoch()));
        }
        least = Math.min(least, heard.allNote ? heard.horizons.getMin() : inferredHorizon.advance(heard.reports));
        SettledTimes.ByPartition known = times.byPartition();
        long[] settled = null;
        for (int partition = 0; partition < keepers.length; partition++) {
            if (isHandedOver(now, partition)) {
                // Whoever is given it must come to have all that hides what it may have: nothing more of that is
                // forgotten meanwhile.
                continue;
            }
            if (Long.compareUnsigned(least, known.settled()[partition]) > 0) {
                settled = settled == null ? known.settled().clone() : settled;
                settled[partition] = least;
            }
        }
        if (settled != null) {
            times.byPartition(new SettledTimes.ByPartition(known.whole(), settled));
            whenSettled.run();
        }
    }

    private static boolean isHandedOver(Ring ring, int partition) {
        return ring.topology().transition().isMoving()
                && ring.topology().keyspaces().stream()
                        .anyMatch(keyspace -> ring.replicasOf(keyspace, partition).receivers().length > 0);
    }

    private Heard heard(Ring now) {
        List<Member> members = now.topology().members();
        long[] wholeOf = new long[members.size()];
        long[] closedOf = new long[members.size()];
        long[] horizonOf = new long[members.size()];
        boolean allNote = true;
        long incarnations = 0;
        for (MemberState state : states.get()) {
            int index = now.topology().indexOf(state.id());
            if (index >= 0) {
                Settled told = state.id() == selfId ? said() : state.report().settled();
                closedOf[index] = told.closed();
                horizonOf[index] = told.horizon();
                incarnations += state.incarnation();
                allNote &= state.report().load().protocolVersion() >= ProtocolVersion.HORIZONS;
                wholeOf[index] = told.wholeEpoch() == now.epoch() ? told.whole() : 0;
            }
        }
        InferredHorizon.Reports reports = new InferredHorizon.Reports(now.epoch(), incarnations,
                Arrays.stream(closedOf).max().orElse(0), SettledTimes.earliest(Arrays.stream(wholeOf)));
        return new Heard(
                SettledTimes.earliest(Arrays.stream(closedOf)), reports, allNote,
                Arrays.stream(horizonOf).summaryStatistics());
    }
}
