package io.ringtail.cluster.leader;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumOptions;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replica.UnappliedKeys;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What the loops of a node share about leaders. Made with the node. Safe for concurrent use. */
public final class Leadership {

    /** With the usual number of partitions the table takes 4 MiB. A larger one makes the old generation grow. */
    private static final int CURRENT_KEYS_PER_PARTITION = 512;

    /** Bytes of the clients' memory for each place in {@link CurrentKeys}, which takes eight. */
    private static final int BUDGET_PER_CURRENT_KEY = 128;

    public final SlotLocks locks = new SlotLocks();
    public final UnappliedKeys unapplied;

    final long selfId;
    final long actor;
    final Store store;
    final RingView ringView;
    final NodeClock clock;
    final QuorumOptions options;
    final EntryLog log;
    final int protocolVersion;
    final List<Leaders> loops = new CopyOnWriteArrayList<>();

    /** Count the proposals that are held or applied: before each, and after it. */
    final AtomicLong changesBegun = new AtomicLong();

    final AtomicLong changesEnded = new AtomicLong();

    /** The latest that each member has told. */
    final Map<Long, Status> statuses = new ConcurrentHashMap<>();

    /** The members, this one included, that the campaign has last seen {@linkplain Status#mayLackRoom full}. */
    volatile Set<Long> full = Set.of();

    final UnfitMembers unfit = new UnfitMembers();
    final AtomicLong proposalIds;
    volatile Routes routes = new Routes(0);
    volatile boolean isActive;
    volatile boolean isRetiring;
    volatile boolean isWarmingUp;

    /** A hybrid time of this node for which a majority has refused a proposal. */
    volatile long refusedHlc;

    volatile @Nullable Campaign campaign;

    private final AtomicLong greatestTerm = new AtomicLong();
    private final Map<Long, Shard> byId = new HashMap<>();
    private final Map<Long, Terms> terms = new HashMap<>();
    private volatile @Nullable Shards shards;
    private volatile @Nullable CurrentKeys currentKeys;

    /**
     * @param protocolVersion the newest that this node speaks
     * @param randomId where the ids of this node's proposals begin
     */
    public Leadership(
            Store store, RingView ringView, NodeClock clock, QuorumOptions options, int protocolVersion,
            long randomId) {
        this.protocolVersion = protocolVersion;
        this.selfId = store.nodeId();
        this.actor = store.actor();
        this.store = store;
        this.ringView = ringView;
        this.clock = clock;
        this.options = options;
        proposalIds = new AtomicLong(randomId);
        unapplied = new UnappliedKeys(options.readTimeoutMillis());
        log = new EntryLog(this, store.notes());
        locked(log::replay);
    }

    /** Begins to take part in elections, on the first loop. */
    public void start(BooleanSupplier isMember) {
        Leaders first = loops.getFirst();
        Campaign begun = new Campaign(first, isMember);
        isActive = protocolVersion >= ProtocolVersion.LEADERS && !has(Flaw.NO_LEADERS);
        campaign = begun;
        first.loop.execute(begun::tick);
    }

    /** Hands all that this node leads to others, because it is about to stop. */
    public void retire() {
        isRetiring = true;
        reconsider();
    }

    /** A node whose code is not compiled yet leads only where no other can. */
    public void warmsUp(boolean isSo) {
        isWarmingUp = isSo;
    }

    public void stop() {
        campaign = null;
    }

    void heard(long memberId, Status status, boolean wantsOurs) {
        statuses.put(memberId, status);
        Campaign running = campaign;
        if (wantsOurs && running != null) {
            running.tellAgain(memberId);
        }
        reconsider();
    }

    /** On the first loop: its link to a member has come up or has broken. */
    public void linkChanged(long memberId) {
        Campaign running = campaign;
        if (running != null) {
            running.linkChanged(memberId);
        }
    }

    /** On the control loop, so that no event loop has to work the shards out. */
    public void ringChanged() {
        if (!ringView.ring().hasOnly(selfId)) {
            Shards ignored = shards();
        }
        reconsider();
    }

    /** Has the campaign look at what has changed. */
    void reconsider() {
        Campaign running = campaign;
        if (running != null) {
            running.planSoon();
        }
    }

    /** Whether commands go through leaders: no member is known to be too old for that. */
    public boolean isActive() {
        return isActive;
    }

    /** Whether this node's first loop has reached a member a moment ago. Known only while leaders are active. */
    public boolean reaches(long memberId) {
        Campaign running = campaign;
        return memberId == selfId || (running != null && running.lastReached().contains(memberId));
    }

    /** Whether a member says that it reaches this node. Known only while leaders are active. */
    public boolean isReachedBy(long memberId) {
        return memberId == selfId || statuses.getOrDefault(memberId, Status.UNKNOWN).reached().contains(selfId);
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
    boolean mayLackRoom(Council council) {
        return !full.isEmpty() && council.members().stream().anyMatch(full::contains);
    }

    /** Whether the other replicas can commit what adds data without this node. */
    boolean othersHaveRoom(Council council) {
        return council.hasMajority(member -> member != selfId && !full.contains(member));
    }

    /** Whether a member refuses writes, and is not expected to take them again within the time of a command. */
    boolean keepsRefusing(long memberId) {
        return (memberId == selfId ? store.lacksRoom() : full.contains(memberId)) || unfit.isLasting(memberId);
    }

    public Routes routes() {
        return routes;
    }

    public boolean has(Flaw flaw) {
        return options.flaws().contains(flaw);
    }

    /** Comes before reads of the store; see {@link #hasChangedSince}. */
    public long changeCount() {
        return changesEnded.get();
    }

    /** Whether a proposal has been held or applied since a count was taken, or was being applied then. */
    public boolean hasChangedSince(long count) {
        return changesBegun.get() != count;
    }

    public Shards shards() {
        Shards known = shards;
        return known != null && known.ring == ringView.ring() ? known : makeShards();
    }

    private synchronized Shards makeShards() {
        Ring ring = ringView.ring();
        Shards known = shards;
        if (known == null || known.ring != ring) {
            known = new Shards(ring, selfId, this::shard);
            shards = known;
        }
        return known;
    }

    synchronized Shard shard(long id) {
        Terms ofKeyspace = terms.computeIfAbsent(id >>> Shard.PARTITION_BITS, _ -> new Terms());
        return byId.computeIfAbsent(id, _ -> new Shard(id, byId.size(), ofKeyspace));
    }

    synchronized int shardCount() {
        return byId.size();
    }

    public CurrentKeys currentKeys() {
        CurrentKeys known = currentKeys;
        return known != null ? known : makeCurrentKeys();
    }

    private synchronized CurrentKeys makeCurrentKeys() {
        CurrentKeys known = currentKeys;
        if (known == null) {
            long wanted = (long) CURRENT_KEYS_PER_PARTITION * ringView.ring().topology().partitions();
            long affordable = options.memory().limitBytes() / BUDGET_PER_CURRENT_KEY;
            known = new CurrentKeys(Integer.highestOneBit((int) Math.min(wanted, affordable)));
            currentKeys = known;
        }
        return known;
    }

    /** Returns the greatest term of any shard that this node has heard of. */
    long sawTerm(long term) {
        return greatestTerm.accumulateAndGet(term, Math::max);
    }

    /** Grants no more locks in a term, because something of it is in doubt. An election follows. */
    public void doubt(Shard shard, long term) {
        if (!has(Flaw.TERM_OUTLIVES_DOUBT)) {
            endTerm(shard, term);
        }
    }

    /** Lets go of a lock of this node whose entry has ended. */
    public void release(long shardId, long term, int slot, EntryListener.Fate fate) {
        if (fate != EntryListener.Fate.APPLIED) {
            currentKeys().forget(slot);
        }
        if (!fate.isDone()) {
            doubt(shard(shardId), term);
        }
        locks.release(slot);
    }

    void endTerm(Shard shard, long term) {
        if (shard.resign(term)) {
            reconsider();
        }
    }

    void locked(Runnable work) {
        locked(Stripes.ALL, work);
    }

    void locked(long stripes, Runnable work) {
        store.writeLock().lock(stripes);
        try {
            work.run();
        } finally {
            store.writeLock().unlock();
        }
    }

    /** How many proposals this node holds that have a change up to a time. */
    public long heldThrough(long hlc) {
        store.writeLock().lock();
        try {
            return log.all().stream()
                    .filter(held -> LogEntry.longAt(held.body, LogEntry.OLDEST_OFFSET) <= hlc)
                    .count();
        } finally {
            store.writeLock().unlock();
        }
    }

    /** Whether all shards of a partition that this node stores have elected a leader since its start. */
    public boolean isReelected(int partition) {
        return !isActive || ringView.ring().hasOnly(selfId) || has(Flaw.CAUGHT_UP_UNELECTED)
                || shards().seatsOf(partition).allMatch(seat ->
                        seat.shard().isReelected() || !seat.candidates().contains(selfId));
    }

    /** Whether no election is to be expected: each shard is led by its preferred replica. */
    public boolean isAtRest() {
        return !isActive || ringView.ring().hasOnly(selfId) || shards().seats.stream().allMatch(seat -> {
            Claim claim = routes.of(seat.shard());
            return seat.candidates().isEmpty()
                    || (claim != null && claim.isServing() && claim.memberId() == seat.candidates().getFirst());
        });
    }

    /** Whether shards have no leader, and another member that this node reaches could take them. */
    public boolean awaitsSuccessors() {
        return leaderlessCount() > 0 && statuses.values().stream().anyMatch(Status::isFit);
    }

    /** How many shards of strict keyspaces have no leader that this node reaches. */
    public long leaderlessCount() {
        Routes now = routes;
        return !isActive || ringView.ring().hasOnly(selfId)
                ? 0
                : shards().allStrict().stream().filter(shard -> now.of(shard) == null).count();
    }

    /**
     * Whether a hand-over may end: its old and new replicas have together elected leaders, which have finished the
     * entries that only the old ones knew. Where too few are up for an election, none is waited for.
     */
    public boolean hasLedHandover(LongPredicate isUp) {
        Shards now = shards();
        return !isActive || has(Flaw.HANDOVER_UNLED) || now.seats.stream().allMatch(seat -> {
            Claim claim = routes.of(seat.shard());
            return seat.replicas().receivers().length == 0
                    || !seat.council().hasMajority(isUp)
                    || (claim != null && claim.epoch() == now.ring.epoch());
        });
    }
}
