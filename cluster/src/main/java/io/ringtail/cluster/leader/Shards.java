package io.ringtail.cluster.leader;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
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
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Shard}s of one ring, their replicas, and which levels go through their leaders. Immutable. */
public final class Shards {

    /**
     * A shard on this ring.
     *
     * @param council one object for all shards with the same replicas
     * @param candidates ids of the replicas, the preferred leader first
     */
    record Seat(Shard shard, ReplicaSet replicas, Council council, List<Long> candidates) {}

    /** The shards of keyspaces that replicate alike, by partition. A plain write touches no object of its shard. */
    static final class Table {
        final long firstId;
        final Terms terms;
        final Seat[] seats;
        final Council[] councils;

        private Table(Seat[] seats) {
            this.seats = seats;
            firstId = seats[0].shard.id;
            terms = seats[0].shard.terms;
            councils = Arrays.stream(seats).map(Seat::council).toArray(Council[]::new);
        }
    }

    final Ring ring;
    final List<Seat> seats = new ArrayList<>();

    private final IdentityHashMap<Keyspace, Table> byKeyspace = new IdentityHashMap<>();

    private final List<Table> tables = new ArrayList<>();
    /** Of all shards. */
    private final boolean isQuorumPlain;

    Shards(Ring ring, long selfId, LongFunction<Shard> shardOfId) {
        this.ring = ring;
        Map<Council, Council> councils = new HashMap<>();
        Map<List<Object>, Table> alike = new HashMap<>();
        List<SlotStretches.Range> stretches = stretches(ring);
        for (Keyspace keyspace : ring.topology().keyspaces()) {
            List<ReplicaSet> sets = IntStream.range(0, ring.topology().partitions())
                    .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                    .toList();
            byKeyspace.put(keyspace, alike.computeIfAbsent(List.of(keyspace.replication(), sets), _ -> {
                long name = new Key().set(0, keyspace.prefix().getBytes(StandardCharsets.UTF_8)).token();
                Seat[] table = new Seat[sets.size()];
                Arrays.setAll(table, partition -> seat(shardOfId.apply(name << Shard.PARTITION_BITS | partition),
                        sets.get(partition), selfId, stretches, councils));
                tables.add(new Table(table));
                seats.addAll(Arrays.asList(table));
                return tables.getLast();
            }));
        }
        isQuorumPlain = seats.stream().allMatch(seat -> isPlain(seat.replicas, ConsistencyLevel.QUORUM));
    }

    /** With several data centers each has stretches of its own, and none decides who leads. */
    private static List<SlotStretches.Range> stretches(Ring ring) {
        Topology topology = ring.topology();
        int[][] held = SlotStretches.held(ring);
        List<Integer> staying = IntStream.range(0, ring.datacenters().areSeveral() ? 0 : held.length)
                .filter(i -> held[i].length > 0 && !topology.transition().isLeaving(topology.members().get(i).id()))
                .boxed()
                .toList();
        return SlotStretches.stretches(ring, staying, held);
    }

    private Seat seat(
            Shard shard, ReplicaSet set, long selfId,
                    List<SlotStretches.Range> stretches, Map<Council, Council> known) {
        int middle = firstSlot(shard) + slotsEach() / 2;
        int master = stretches.stream().filter(range -> range.lastSlot() >= middle)
                .mapToInt(SlotStretches.Range::master).findFirst().orElse(-1);
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < set.count(); i++) {
            int member = set.preference()[i];
            ids.add(member == master && set.isBefore(member) ? 0 : i, ring.topology().members().get(member).id());
        }
        int majority = set.required(ConsistencyLevel.QUORUM);
        boolean isTrio = ids.size() == 3 && majority == 2 && ids.contains(selfId);
        Council council = new Council(ids.stream().sorted().toList(), majority, isTrio);
        return new Seat(shard, set, known.computeIfAbsent(council, same -> same), ids);
    }

    public int slotsEach() {
        return HashSlot.COUNT >> Integer.numberOfTrailingZeros(ring.topology().partitions());
    }

    public int firstSlot(Shard shard) {
        return shard.partition() * slotsEach();
    }

    Keyspace keyspace(Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    Table table(Key key) {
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

    Table table(BlindWrite write, Key scratch) {
        return tables.size() == 1 ? tables.getFirst() : table(write.key(scratch));
    }

    int partition(Key key) {
        return ring.topology().partitionOf(key.token());
    }

    Seat seat(Key key) {
        return table(key).seats[partition(key)];
    }

    Stream<Seat> seatsOf(int partition) {
        return tables.stream().map(table -> table.seats[partition]);
    }

    @Nullable Seat seat(long shardId) {
        Table table = table(shardId);
        return table == null ? null : table.seats[Shard.partitionOf(shardId)];
    }

    @Nullable Council council(long shardId) {
        Table table = table(shardId);
        return table == null ? null : table.councils[Shard.partitionOf(shardId)];
    }

    /** See {@link Shard#isOver}. */
    boolean isOver(long shardId, long term) {
        Table table = table(shardId);
        return table != null && table.terms.promised.get(Shard.partitionOf(shardId)) > term;
    }

    public Shard of(Key key) {
        return seat(key).shard;
    }

    Shard of(Keyspace keyspace, int partition) {
        return Objects.requireNonNull(byKeyspace.get(keyspace)).seats[partition].shard;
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

    /** Whether it is, and promises nothing about writes that went past the leader. */
    public boolean isPlain(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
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
        return ring.topology().keyspaces().stream()
                .filter(keyspace -> !keyspace.sloppy())
                .flatMap(keyspace -> Arrays.stream(Objects.requireNonNull(byKeyspace.get(keyspace)).seats)
                        .filter(seat -> seat.replicas.isMajority(keyspace.writeLevel())))
                .map(Seat::shard)
                .distinct()
                .toList();
    }
}
