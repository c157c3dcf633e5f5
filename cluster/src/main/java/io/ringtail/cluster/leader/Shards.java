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
import org.jspecify.annotations.Nullable;

/** The {@link Shard}s of one ring, their replicas, and which levels go through their leaders. Immutable. */
public final class Shards {

    /**
     * A shard on this ring.
     *
     * @param council one object for all shards with the same replicas
     * @param candidates ids of the replicas, the preferred leader first
     * @param isTrio whether it has three replicas, this node among them, of which any two are a majority
     */
    record Seat(Shard shard, ReplicaSet replicas, Council council, List<Long> candidates, boolean isTrio) {}

    final Ring ring;
    final List<Seat> seats = new ArrayList<>();

    /** By partition. Keyspaces that replicate alike share an array. */
    private final IdentityHashMap<Keyspace, Seat[]> byKeyspace = new IdentityHashMap<>();

    private final List<Seat[]> tables = new ArrayList<>();

    Shards(Ring ring, long selfId, LongFunction<Shard> shardOfId) {
        this.ring = ring;
        Map<Council, Council> councils = new HashMap<>();
        Map<List<Object>, Seat[]> alike = new HashMap<>();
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
                tables.add(table);
                seats.addAll(Arrays.asList(table));
                return table;
            }));
        }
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
        Council council = new Council(ids.stream().sorted().toList(), set.required(ConsistencyLevel.QUORUM));
        boolean isTrio = ids.size() == 3 && council.majority() == 2 && ids.contains(selfId);
        return new Seat(shard, set, known.computeIfAbsent(council, same -> same), ids, isTrio);
    }

    public int slotsEach() {
        return HashSlot.COUNT / ring.topology().partitions();
    }

    public int firstSlot(Shard shard) {
        return shard.partition() * slotsEach();
    }

    Keyspace keyspace(Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    Seat seat(Key key) {
        Seat[] table = tables.size() == 1 ? tables.getFirst() : byKeyspace.get(keyspace(key));
        return Objects.requireNonNull(table)[ring.topology().partitionOf(key.token())];
    }

    /** Null when no keyspace of this ring has the shard. */
    @Nullable Seat seat(long shardId) {
        for (int i = 0; i < tables.size(); i++) {
            Seat[] table = tables.get(i);
            Seat seat = table[(int) shardId & (table.length - 1)];
            if (seat.shard.id == shardId) {
                return seat;
            }
        }
        return null;
    }

    public Shard of(Key key) {
        return seat(key).shard;
    }

    public @Nullable Shard of(long shardId) {
        Seat seat = seat(shardId);
        return seat == null ? null : seat.shard;
    }

    /** The level of a connection, or else that of the key's keyspace. */
    public ConsistencyLevel level(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        return asked != null ? asked : writes ? keyspace(key).writeLevel() : keyspace(key).readLevel();
    }

    /** Whether a read or a write of a key is to be linearizable. */
    public boolean isStrict(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        return !keyspace(key).sloppy() && seat(key).replicas.isMajority(level(key, asked, writes));
    }

    /** Whether it is, and promises nothing about writes that went past the leader. */
    public boolean isPlain(Key key, @Nullable ConsistencyLevel asked, boolean writes) {
        ReplicaSet replicas = seat(key).replicas;
        ConsistencyLevel level = level(key, asked, writes);
        return !keyspace(key).sloppy() && replicas.isMajority(level) && !replicas.meetsMinorities(level);
    }

    /** The shards of all keyspaces whose own write level is strict. */
    public List<Shard> allStrict() {
        return ring.topology().keyspaces().stream()
                .filter(keyspace -> !keyspace.sloppy())
                .flatMap(keyspace -> Arrays.stream(Objects.requireNonNull(byKeyspace.get(keyspace)))
                        .filter(seat -> seat.replicas.isMajority(keyspace.writeLevel())))
                .map(Seat::shard)
                .distinct()
                .toList();
    }
}
