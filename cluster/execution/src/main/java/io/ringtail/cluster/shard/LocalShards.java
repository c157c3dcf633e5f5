package io.ringtail.cluster.shard;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.stamp.Stamps;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What this node knows of all shards: their terms, their leaders, and its locks. Safe for concurrent use. */
public final class LocalShards implements Shards.Keeper {
    public final long selfId;
    public final long actor;
    public final Store store;
    public final RingView ringView;
    public final NodeClock clock;
    public final QuorumOptions options;
    public final int protocolVersion;
    public final SlotLocks locks = new SlotLocks();
    public final UnfitMembers unfit = new UnfitMembers();
    public final UnappliedKeys unapplied;
    public final Stamps stamps;
    public final PrimaryChanges primaries;
    public final AtomicLong proposalIds;

    private final Runnable changed;
    private final AtomicLong greatestTerm = new AtomicLong();
    private final Map<Long, Shard> byId = new HashMap<>();
    private final Map<Long, Shard.Terms> terms = new HashMap<>();
    private volatile BitSet mappedSlots = new BitSet();
    private volatile @Nullable Shards shards;
    private volatile Routes routes = new Routes(0);
    private volatile Set<Long> full = Set.of();
    private volatile SlotRepair slotRepair = SlotRepair.NONE;
    private volatile boolean isActive;
    private volatile BooleanSupplier allKnowDelegates = () -> false;
    private volatile long refusedHlc;

    /**
     * @param protocolVersion the newest that this node speaks
     * @param randomId where the ids of this node's proposals begin
     * @param changed runs when a term has begun or ended
     */
    public LocalShards(
            Store store,
            RingView ringView,
            NodeClock clock,
            QuorumOptions options,
            int protocolVersion,
            long randomId,
            Runnable changed) {
        this.protocolVersion = protocolVersion;
        this.selfId = store.nodeId();
        this.actor = store.actor();
        this.store = store;
        this.ringView = ringView;
        this.clock = clock;
        this.options = options;
        this.changed = changed;
        proposalIds = new AtomicLong(randomId);
        primaries = new PrimaryChanges(selfId, options);
        unapplied = new UnappliedKeys(options.readTimeoutMillis());
        stamps = new Stamps(store, ringView, proposalIds, options.flaws());
    }

    /** Whether commands go through leaders: no member is known to be too old for that. */
    public boolean isActive() {
        return isActive;
    }

    /** Whether a read or a write of a key at a level goes through its leader. */
    public boolean isLed(Key key, @Nullable ConsistencyLevel level, boolean writes) {
        return isActive && shards().isStrict(key, level, writes);
    }

    /** See {@link PrimaryChanges#holdsBack}. */
    public boolean holdsBackUnled(Shard shard, long askedNanos) {
        Ring ring = ringView.ring();
        return isActive && !ring.hasOnly(selfId) && primaries.holdsBack(ring, shard, askedNanos);
    }

    /** The term that makes this node the primary of a shard; 0 if none does. */
    public long termAsPrimary(Shard shard) {
        return PrimaryChanges.followsLeaders(ringView.ring()) ? shard.term() : 0;
    }

    /** Whether all members can be delegates, and confirm the reads of their leaders. */
    @Override
    public boolean hasDelegates() {
        return allKnowDelegates.getAsBoolean();
    }

    public void delegateWhile(BooleanSupplier allKnowHow) {
        allKnowDelegates = allKnowHow;
    }

    public void setActive(boolean isSo) {
        isActive = isSo;
    }

    public void setRoutes(Routes routes) {
        this.routes = routes;
    }

    /** @param slots those that clients in cluster mode send to this node; nobody may change them afterwards */
    public void setMappedSlots(BitSet slots) {
        mappedSlots = slots;
    }

    boolean isMappedHere(int slot) {
        return slot >= 0 && mappedSlots.get(slot);
    }

    /** The members, this one included, that {@linkplain Status#mayLackRoom may lack room}. */
    public void setFull(Set<Long> full) {
        this.full = full;
    }

    /** The last hybrid time of this node for which a majority has refused a proposal. */
    public long refusedHlc() {
        return refusedHlc;
    }

    public void setRefusedHlc(long hlc) {
        refusedHlc = hlc;
    }

    /** Has the elections look at what has changed. */
    public void reconsider() {
        changed.run();
    }

    /** False when most replicas of a key have taken no writes for long, as with full disks. */
    public boolean mayBeWritten(Key key) {
        return shards().seat(key).council().hasMajority(member -> !unfit.isLasting(member));
    }

    /** Whether any member may have a full disk. */
    public boolean mayLackRoom() {
        return !full.isEmpty();
    }

    /** Whether some of these replicas may have a full disk. */
    public boolean mayLackRoom(Council council) {
        return !full.isEmpty() && council.members().stream().anyMatch(full::contains);
    }

    /** Whether the other replicas can commit what adds data without this node. */
    public boolean othersHaveRoom(Council council) {
        return council.hasMajority(member -> member != selfId && !full.contains(member));
    }

    /** Whether a member refuses writes, and is not expected to take them again within the time of a command. */
    public boolean keepsRefusing(long memberId) {
        return (memberId == selfId ? store.lacksRoom() : full.contains(memberId)) || unfit.isLasting(memberId);
    }

    public Routes routes() {
        return routes;
    }

    public SlotRepair slotRepair() {
        return slotRepair;
    }

    public void repairSlotsBy(SlotRepair repair) {
        slotRepair = repair;
    }

    @Override
    public boolean has(Flaw flaw) {
        return options.flaws().contains(flaw);
    }

    public Shards shards() {
        Shards known = shards;
        return known != null && known.ring == ringView.ring() ? known : makeShards();
    }

    private synchronized Shards makeShards() {
        Ring ring = ringView.ring();
        Shards known = shards;
        if (known == null || known.ring != ring) {
            known = new Shards(ring, selfId, this, stamps.layout(ring));
            shards = known;
        }
        return known;
    }

    @Override
    public synchronized Shard shard(long id) {
        Shard.Terms ofKeyspace = terms.computeIfAbsent(id >>> Shard.PARTITION_BITS, _ -> new Shard.Terms());
        return byId.computeIfAbsent(id, _ -> new Shard(id, byId.size(), ofKeyspace));
    }

    public synchronized int shardCount() {
        return byId.size();
    }

    /** Returns the greatest term of any shard that this node has heard of. */
    public long sawTerm(long term) {
        return greatestTerm.accumulateAndGet(term, Math::max);
    }

    /** Grants no more locks in a term, because something of it is in doubt. An election follows. */
    public void doubt(Shard shard, long term) {
        if (!has(Flaw.TERM_OUTLIVES_DOUBT)) {
            endTerm(shard, term);
        }
    }

    public void endTerm(Shard shard, long term) {
        if (shard.resign(term)) {
            reconsider();
        }
    }

    public void locked(Runnable work) {
        locked(Stripes.ALL, work);
    }

    public void locked(long stripes, Runnable work) {
        store.writeLock().lock(stripes);
        try {
            work.run();
        } finally {
            store.writeLock().unlock();
        }
    }

    /** Whether all shards of a partition that this node stores have elected a leader since its start. */
    public boolean isReelected(int partition) {
        return !isActive
                || ringView.ring().hasOnly(selfId)
                || has(Flaw.CAUGHT_UP_UNELECTED)
                || shards().seatsOf(partition)
                        .allMatch(seat ->
                                seat.shard().isReelected() || !seat.candidates().contains(selfId));
    }

    /** Whether no election is to be expected: each shard is led by its preferred replica. */
    public boolean isAtRest() {
        return !isActive
                || ringView.ring().hasOnly(selfId)
                || shards().seats.stream().allMatch(seat -> {
                    Claim claim = routes.of(seat.shard());
                    return seat.candidates().isEmpty()
                            || (claim != null
                                    && claim.isServing()
                                    && claim.memberId() == seat.candidates().getFirst());
                });
    }

    /** Whether some shard of a keyspace has had no leader since keys have last got other shards. */
    public boolean isResharding(String prefix) {
        if (ringView.ring().hasOnly(selfId)) {
            return false;
        }
        Shards now = shards();
        Keyspace keyspace = Placement.keyspace(now.ring.topology(), prefix);
        return IntStream.range(0, now.ring.topology().partitions())
                .anyMatch(partition -> now.of(keyspace, partition).established() <= now.lastFormerTerm);
    }

    /** How many shards of strict keyspaces have no leader that this node reaches. */
    public long leaderlessCount() {
        Routes now = routes;
        return !isActive || ringView.ring().hasOnly(selfId)
                ? 0
                : shards().allStrict().stream()
                        .filter(shard -> now.of(shard) == null)
                        .count();
    }

    /**
     * Whether a hand-over may end: its old and new replicas have together elected leaders, which have finished the
     * entries that only the old ones knew. Where too few are up for an election, none is waited for.
     */
    public boolean hasLedHandover(LongPredicate isUp) {
        Shards now = shards();
        return !isActive
                || has(Flaw.HANDOVER_UNLED)
                || now.seats.stream().allMatch(seat -> {
                    Claim claim = routes.of(seat.shard());
                    return seat.replicas().receivers().length == 0
                            || !seat.council().hasMajority(isUp)
                            || (claim != null && claim.epoch() == now.ring.epoch());
                });
    }

    /** Ends this node's term of a shard, unless that is above one. */
    public void renew(@Nullable Shard shard, long throughTerm) {
        if (!shards().mayChangeBy(Shards.epochOf(throughTerm))) {
            sawTerm(throughTerm);
        }
        long term = shard == null ? 0 : shard.term();
        if (shard != null && term <= throughTerm) {
            endTerm(shard, term);
        }
    }
}
