package io.ringtail.cluster.shard;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.ring.AlikeKeyspaces;
import io.ringtail.cluster.ring.LeaderOrder;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.StampLayout;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Shard}s of one ring, their replicas, and which levels go through their leaders. Immutable. */
public final class Shards {

    /**
     * A shard on this ring.
     *
     * @param council one object for all shards with the same replicas
     * @param candidates ids of the replicas, the preferred leader first
     * @param hasHome whether the data centers of the candidates are in an order that a keyspace has asked for
     */
    public record Seat(Shard shard, ReplicaSet replicas, Council council, List<Long> candidates, boolean hasHome) {}

    /** The shards of keyspaces that replicate alike, by partition. A plain write touches no object of its shard. */
    public static final class Table {
        public final long firstId;
        final Shard.Terms terms;
        public final Seat[] seats;
        public final Council[] councils;

        private final Shard[] shards;
        private final List<Keyspace> strict;

        private Table(Seat[] seats, List<Keyspace> strict) {
            this.strict = strict;
            this.seats = seats;
            firstId = seats[0].shard.id;
            terms = seats[0].shard.terms;
            shards = Arrays.stream(seats).map(Seat::shard).toArray(Shard[]::new);
            councils = Arrays.stream(seats).map(Seat::council).toArray(Council[]::new);
        }

        /** The term in which this node grants the locks of a partition; 0 when it grants none. */
        public long servingTerm(int partition) {
            return terms.serving.get(partition);
        }
    }

    public final StampLayout stamps;

    public final Ring ring;
    public final List<Seat> seats = new ArrayList<>();

    private final IdentityHashMap<Keyspace, Table> byKeyspace = new IdentityHashMap<>();

    final List<Table> tables = new ArrayList<>();
    /** Of all shards. */
    private final boolean isQuorumPlain;

    private final long selfId;
    private final List<Shard> allStrict;

    /** The last term in which keys may have had other shards than now. */
    public final long lastFormerTerm;

    /** What the shards of all rings need of their node. */
    interface Keeper {
        Shard shard(long id);

        boolean hasDelegates();

        boolean has(Flaw flaw);
    }

    private final Keeper node;

    Shards(Ring ring, long selfId, Keeper node, StampLayout stamps) {
        this.node = node;
        this.selfId = selfId;
        lastFormerTerm = firstTerm(
                        node.has(Flaw.RESHARDING_UNFENCED) ? 0 : ring.topology().shardsEpoch())
                - 1;
        this.stamps = stamps;
        this.ring = ring;
        Map<Council, Council> councils = new HashMap<>();
        for (AlikeKeyspaces alike : AlikeKeyspaces.of(ring)) {
            Keyspace first = alike.keyspaces().getFirst();
            long firstId = firstShardId(first);
            Seat[] table = new Seat[alike.replicas().size()];
            List<List<Integer>> leaders = LeaderOrder.of(ring, alike);
            for (int partition = 0; partition < table.length; partition++) {
                Shard shard = node.shard(firstId | partition);
                ReplicaSet set = alike.replicas().get(partition);
                // Clients wait for this at each epoch, and most partitions have the replicas of the one before.
                boolean continuesRun = partition > 0
                        && set.index() == table[partition - 1].replicas.index()
                        && leaders.get(partition).equals(leaders.get(partition - 1));
                table[partition] = continuesRun
                        ? new Seat(
                                shard,
                                set,
                                table[partition - 1].council,
                                table[partition - 1].candidates,
                                first.hasHome())
                        : seat(shard, set, leaders.get(partition), first.hasHome(), councils);
            }
            tables.add(new Table(table, alike.strict()));
            seats.addAll(Arrays.asList(table));
            alike.keyspaces().forEach(keyspace -> byKeyspace.put(keyspace, tables.getLast()));
        }
        isQuorumPlain = seats.stream().allMatch(seat -> isPlain(seat.replicas, ConsistencyLevel.QUORUM));
        allStrict = findStrict();
    }

    private static long firstShardId(Keyspace keyspace) {
        return new Key()
                        .set(0, keyspace.prefix().getBytes(StandardCharsets.UTF_8))
                        .token()
                << Shard.PARTITION_BITS;
    }

    /** Terms of a later epoch are greater, also where an empty cluster has given a shard to other replicas at once. */
    public static long firstTerm(long epoch) {
        return epoch << Integer.SIZE;
    }

    /**
     * Whether keys may get other shards between this ring and an epoch. A node must not learn the terms of such an
     * epoch early: it would stand above them with the former shards, and its entries would pass the {@link
     * #lastFormerTerm}.
     */
    public boolean mayChangeBy(long epoch) {
        return epoch > ring.epoch() && ring.topology().usesDatacenters() && !node.has(Flaw.RESHARDING_UNFENCED);
    }

    static long epochOf(long term) {
        return term >>> Integer.SIZE;
    }

    private Seat seat(
            Shard shard, ReplicaSet set, List<Integer> leaders, boolean hasHome, Map<Council, Council> known) {
        List<Long> ids = leaders.stream().map(member -> ring.topology().members().get(member).id()).toList();
        int majority = set.required(ConsistencyLevel.QUORUM);
        // A trio answers before a majority has stored an entry. A weak read that meets each majority could miss it.
        boolean isTrio = ids.size() == 3
                && majority == 2
                && ids.contains(selfId)
                && !set.meetsMinorities(ConsistencyLevel.QUORUM);
        Council council = new Council(ids.stream().sorted().toList(), majority, isTrio);
        return new Seat(shard, set, known.computeIfAbsent(council, same -> same), ids, hasHome);
    }

    

    public int slotsEach() {
        return HashSlot.COUNT >> Integer.numberOfTrailingZeros(ring.topology().partitions());
    }

    public int firstSlot(Shard shard) {
        return shard.partition() * slotsEach();
    }

    public Keyspace keyspace(Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    public Table table(Key key) {
        return tables.size() == 1 ? tables.getFirst() : Objects.requireNonNull(byKeyspace.get(keyspace(key)));
    }

    /** Null when no keyspace of this ring has the shard. */
    private @Nullable Table table(long shardId) {
        for (int i = 0; i < tables.size(); i++) {
            Table table = tables.get(i);
            if (Long.compareUnsigned(shardId - table.firstId, table.councils.length) < 0) {
                return table;
            }
        }
        return null;
    }

    /** Null if keyspaces are replicated in several ways, so that it takes a key to find the table. */
    public @Nullable Table soleTable() {
        return tables.size() == 1 ? tables.getFirst() : null;
    }

    public int partition(Key key) {
        return ring.topology().partitionOf(key.token());
    }

    public Seat seat(Key key) {
        return table(key).seats[partition(key)];
    }

    Stream<Seat> seatsOf(int partition) {
        return tables.stream().map(table -> table.seats[partition]);
    }

    public @Nullable Seat seat(long shardId) {
        Table table = table(shardId);
        return table == null ? null : table.seats[Shard.partitionOf(shardId)];
    }

    public @Nullable Council council(long shardId) {
        Table table = table(shardId);
        return table == null ? null : table.councils[Shard.partitionOf(shardId)];
    }

    /** See {@link Shard#isOver}. */
    public boolean isOver(long shardId, long term) {
        Table table = table(shardId);
        return (table != null && table.terms.promised.get(Shard.partitionOf(shardId)) > term)
                || (term <= lastFormerTerm && heirsOf(shardId).stream().anyMatch(heir -> heir.isOver(lastFormerTerm)));
    }

    /**
     * The other shards that may have keys which a shard had up to the {@link #lastFormerTerm}. An entry of such a term
     * counts as an entry of its heirs too. They have the same replicas, so their first leaders finish it or make it
     * void before they grant a lock.
     */
    public List<Shard> heirsOf(long shardId) {
        int partition = Shard.partitionOf(shardId);
        return ring.topology().keyspaces().stream()
                .filter(keyspace ->
                        partition < ring.topology().partitions() && (firstShardId(keyspace) | partition) == shardId)
                .map(keyspace -> Objects.requireNonNull(byKeyspace.get(keyspace))
                        .councils[partition]
                        .members())
                .flatMap(members ->
                        seatsOf(partition).filter(seat -> seat.council.members().equals(members)))
                .map(Seat::shard)
                .filter(heir -> heir.id != shardId)
                .toList();
    }

    /** Whether a shard that this ring has no more had a later leader than that of a term. */
    public boolean hadSuccessor(long shardId, long term) {
        return term <= lastFormerTerm
                && !heirsOf(shardId).isEmpty()
                && node.shard(shardId).established() > term;
    }

    public Shard of(Key key) {
        return table(key).shards[partition(key)];
    }

    public Shard of(Keyspace keyspace, int partition) {
        return Objects.requireNonNull(byKeyspace.get(keyspace)).seats[partition].shard;
    }

    public Shard of(SlotStamp stamp) {
        return of(stamps.keyspaceOf(stamp), stamp.slot() / slotsEach());
    }

    /** The shard of another slot in the same keyspaces; null unless it has the same replicas. */
    @SuppressWarnings("ReferenceEquality") // equal councils are one object
    public @Nullable Shard beside(Shard shard, int slot) {
        Table table = table(shard.id);
        int partition = slot / slotsEach();
        return table != null && table.councils[partition] == table.councils[shard.partition()]
                ? table.shards[partition]
                : null;
    }

    /** Null if the shard is of no strict keyspace. */
    public @Nullable SlotStamp stamp(long shardId, int slot) {
        Table table = table(shardId);
        return table == null || table.strict.isEmpty() ? null : stamps.of(table.strict.getFirst(), slot);
    }

    /** Whether a member is a replica of a shard that is not being handed over. */
    public boolean isSteadyReplica(Shard shard, long memberId) {
        Seat seat = seat(shard.id);
        return seat != null && !seat.replicas.isJoint() && seat.candidates.contains(memberId);
    }

    /** Whether this node is a replica of a key. */
    public boolean isReplicated(Key key) {
        return seat(key).council().members().contains(selfId);
    }

    public @Nullable Shard of(long shardId) {
        Seat seat = seat(shardId);
        return seat == null ? null : seat.shard;
    }

    /** The level of a connection, or else that of the key's keyspace. */
    public ConsistencyLevel level(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        return level(keyspace(key), asked, writes);
    }

    private static ConsistencyLevel level(Keyspace keyspace, @Nullable ConsistencyLevel asked, boolean writes) {
        return asked != null ? asked : writes ? keyspace.writeLevel() : keyspace.readLevel();
    }

    /** Whether a read or a write of a key is to be linearizable. */
    public boolean isStrict(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        Keyspace keyspace = keyspace(key);
        ConsistencyLevel level = level(keyspace, asked, writes);
        return !keyspace.sloppy() && (isUsual(level) || ring.replicas(keyspace, key.token()).isMajority(level));
    }

    /** Whether it is, and stamps may stand in for reading at that level. */
    public boolean isPlain(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        return ignoresWeakWrites(key, asked, writes)
                || (node.hasDelegates() && isMajorityAcrossDatacenters(key, asked, writes));
    }

    /**
     * Whether a command may build an entry on its leader's store before a majority has confirmed that store. The next
     * leader may finish such an entry although it has missed a weak write. Where the level promises to meet weak
     * writes, only a keyspace with a home makes that trade.
     */
    public boolean letsLeaderReadAlone(Key key, @Nullable ConsistencyLevel asked) {
        return ignoresWeakWrites(key, asked, false) || (keyspace(key).hasHome() && isPlain(key, asked, false));
    }

    /**
     * Whether a level asks for a majority and no more, in a cluster where a read before each write would cross the
     * distance. The majority that accepts an entry can confirm instead that it has no weak write.
     */
    public boolean isMajorityAcrossDatacenters(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        if (!ring.datacenters().areSeveral() || !isStrict(key, asked, writes)) {
            return false;
        }
        ConsistencyLevel level = level(key, asked, writes);
        Seat seat = seat(key);
        return level.scope() == ConsistencyLevel.Scope.ALL && seat.replicas.required(level) == seat.council.majority();
    }

    /** Whether it is linearizable, and promises nothing about writes that went past the leader. */
    public boolean ignoresWeakWrites(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        Keyspace keyspace = keyspace(key);
        ConsistencyLevel level = level(keyspace, asked, writes);
        return !keyspace.sloppy() && (isUsual(level) || isPlain(ring.replicas(keyspace, key.token()), level));
    }

    private static boolean isPlain(ReplicaSet replicas, ConsistencyLevel level) {
        return replicas.isMajority(level) && !replicas.meetsMinorities(level);
    }

    private boolean isUsual(ConsistencyLevel level) {
        return isQuorumPlain && level.equals(ConsistencyLevel.QUORUM);
    }

    /** The shards of all keyspaces whose own write level is strict. */
    public List<Shard> allStrict() {
        return allStrict;
    }

    private List<Shard> findStrict() {
        return ring.topology().keyspaces().stream()
                .filter(keyspace -> !keyspace.sloppy())
                .flatMap(keyspace -> Arrays.stream(Objects.requireNonNull(byKeyspace.get(keyspace)).seats)
                        .filter(seat -> seat.replicas.isMajority(keyspace.writeLevel())))
                .map(Seat::shard)
                .distinct()
                .toList();
    }
}
