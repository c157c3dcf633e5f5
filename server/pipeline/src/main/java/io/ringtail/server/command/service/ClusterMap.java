package io.ringtail.server.command.service;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.messaging.Pushes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as {@code CLUSTER} describes it to clients in cluster mode: each node with its address for such clients,
 * and the slots that it is {@linkplain SlotMasters master} of. Clients and tools know one role per node, and forget a
 * master that they have seen as a replica. So each node is listed once, as a master, and no replicas are listed. Any
 * master can stand in for any other.
 *
 * <p>Made when it is first needed after an epoch has begun, a member has gone down or come up, or has changed its
 * address. Later requests are answered from the same bytes. Immutable.
 */
public final class ClusterMap {
    static final byte UP = 0;
    /** Serves as a replica, but leaves the lead to others and accepts no clients. */
    static final byte WARMING_UP = 1;
    static final byte SUSPECTED = 2;
    static final byte DOWN = 3;
    /** Worse than any. */
    private static final byte ANY = 4;

    /** Slots from first through last, and the indexes of the members that have them, in order of preference. */
    public record Range(int firstSlot, int lastSlot, int[] members) {
        int size() {
            return lastSlot - firstSlot + 1;
        }
    }

    /** A node as {@code SLOTS} and {@code SHARDS} tell of it. */
    public record Node(String id, String host, int port, long offset, boolean isDown) {
        public List<Object> inSlots() {
            return List.of(host, port, id, List.of());
        }

        public Fields inShards(String role) {
            return new Fields()
                    .add("id", id)
                    .add("port", port)
                    .add("ip", host)
                    .add("endpoint", host)
                    .add("role", role)
                    .add("replication-offset", offset)
                    .add("health", isDown ? "failed" : "online");
        }
    }

    private final Ring ring;
    private final long selfId;
    private final byte[] states;
    private final int[] ports;
    private final SlotMasters masters;
    private final byte[] slots;
    private final byte[] shardsOfProtocol2;
    private final byte[] shardsOfProtocol3;
    private final String nodes;
    private final TokenRanges ownTokens;

    public final int slotsOk;
    public final int slotsSuspected;
    public final int slotsFailed;
    /** Members that own anything. */
    public final int owners;

    /** @param ports of each member, where clients that know clusters find it */
    ClusterMap(Ring ring, long selfId, byte[] states, int[] ports) {
        this.ring = ring;
        this.selfId = selfId;
        this.states = states;
        this.ports = ports;
        masters = SlotMasters.of(ring, states, selfId);
        slots = Pushes.encode(2, out -> ReplyValues.write(out, slotsReply()));
        shardsOfProtocol2 = Pushes.encode(2, out -> ReplyValues.write(out, shardsReply()));
        shardsOfProtocol3 = Pushes.encode(3, out -> ReplyValues.write(out, shardsReply()));
        nodes = IntStream.range(0, states.length).mapToObj(this::line).collect(Collectors.joining());
        ownTokens = masters.tokensOf(ring.topology().indexOf(selfId));
        int suspected = 0;
        int failed = 0;
        Keyspace keyspace = keyspace(ring);
        BitSet owns = new BitSet();
        for (Range range : ranges(ring)) {
            for (int member : range.members()) {
                owns.set(member);
            }
            if (!suffices(keyspace, range, DOWN)) {
                failed += range.size();
            } else if (!suffices(keyspace, range, SUSPECTED)) {
                suspected += range.size();
            }
        }
        slotsFailed = failed;
        slotsSuspected = suspected;
        slotsOk = HashSlot.COUNT - failed - suspected;
        owners = owns.cardinality();
    }

    private static Keyspace keyspace(Ring ring) {
        return ring.topology().keyspaces().getFirst();
    }

    /**
     * Whether reads and writes can be done with those replicas of a range that are better than {@code state}; in a
     * sloppy keyspace with one.
     */
    private boolean suffices(Keyspace keyspace, Range range, byte state) {
        if (keyspace.sloppy()) {
            return count(range, state, -1) > 0;
        }
        return suffices(range, state, keyspace.readLevel()) && suffices(range, state, keyspace.writeLevel());
    }

    private boolean suffices(Range range, byte state, ConsistencyLevel level) {
        int here = ring.datacenterOf(selfId);
        for (int datacenter = 0; datacenter < ring.datacenters().count(); datacenter++) {
            int replicas = count(range, ANY, datacenter);
            boolean counts = level.scope() == ConsistencyLevel.Scope.LOCAL ? datacenter == here : replicas > 0;
            if (level.scope() != ConsistencyLevel.Scope.ALL && counts && count(range, state, datacenter) < level.required(replicas)) {
                return false;
            }
        }
        return level.scope() != ConsistencyLevel.Scope.ALL || count(range, state, -1) >= level.required(range.members().length);
    }

    /** How many of a range's members are better than {@code state}, of a data center or, with -1, of all. */
    private int count(Range range, byte state, int datacenter) {
        int count = 0;
        for (int member : range.members()) {
            count += states[member] < state && (datacenter < 0 || ring.datacenters().of(member) == datacenter) ? 1 : 0;
        }
        return count;
    }

    /** Of each member, in the topology's order, how it is. A node does not doubt itself. */
    static byte[] states(Ring ring, ClusterNode node) {
        Liveness liveness = node.liveness();
        List<Member> members = ring.topology().members();
        byte[] states = new byte[members.size()];
        for (int i = 0; i < states.length; i++) {
            long id = members.get(i).id();
            states[i] = id == node.selfId() ? UP
                    : liveness.isDown(id) ? DOWN
                    : node.leadership().isWarmingUp(id) ? WARMING_UP
                    : liveness.isSuspected(id) ? SUSPECTED : UP;
        }
        return states;
    }

    /**
     * Of each member, in the topology's order, where clients that know clusters find it: the port that it says, and
     * until it has said one where all clients do.
     */
    static int[] ports(Ring ring, long selfId, int selfPort, Liveness liveness) {
        Topology topology = ring.topology();
        int[] ports = topology.members().stream().mapToInt(Member::clientPort).toArray();
        for (MemberState state : liveness.states()) {
            int index = topology.indexOf(state.id());
            int port = state.id() == selfId ? selfPort : state.report().clusterClientPort();
            if (index >= 0 && port != 0) {
                ports[index] = port;
            }
        }
        return ports;
    }

    /** Whether it would come out the same now. */
    boolean isOf(Ring now, byte[] statesNow, int[] portsNow) {
        return now == ring && Arrays.equals(statesNow, states) && Arrays.equals(portsNow, ports);
    }

    /** The ring's partitions, with neighbours of the same replicas in the same order of preference as one. */
    public static List<Range> ranges(Ring ring) {
        int partitions = ring.topology().partitions();
        int slotsEach = HashSlot.COUNT / partitions;
        List<Range> ranges = new ArrayList<>();
        int first = 0;
        int[] members = members(ring, 0);
        for (int partition = 1; partition <= partitions; partition++) {
            int[] next = partition == partitions ? new int[0] : members(ring, partition);
            if (!Arrays.equals(members, next)) {
                ranges.add(new Range(first * slotsEach, partition * slotsEach - 1, members));
                first = partition;
                members = next;
            }
        }
        return List.copyOf(ranges);
    }

    private static int[] members(Ring ring, int partition) {
        // While the partition is handed over, as it was before: the new replicas do not have everything yet.
        ReplicaSet replicaSet = ring.replicasOf(keyspace(ring), partition);
        return Arrays.copyOf(replicaSet.preference(), replicaSet.countBefore());
    }

    private Member member(int index) {
        return ring.topology().members().get(index);
    }

    private Node node(int index) {
        Member member = member(index);
        return new Node(NodeIds.longName(member.id()), member.host(), ports[index], 0, states[index] == DOWN);
    }

    private List<List<Object>> slotsReply() {
        List<List<Object>> entries = new ArrayList<>();
        for (SlotStretches.Range range : masters.ranges()) {
            List<Object> entry = new ArrayList<>(List.of(range.firstSlot(), range.lastSlot()));
            entry.add(node(range.master()).inSlots());
            replicas(range.master()).forEach(replica -> entry.add(node(replica).inSlots()));
            entries.add(entry);
        }
        return entries;
    }

    /** The members that are said to be replicas of one; the masters are those of {@link SlotMasters#NOBODY}. */
    private List<Integer> replicas(int master) {
        return IntStream.range(0, states.length).filter(i -> masters.masterOf(i) == master).boxed().toList();
    }

    /** One shard for each master, including masters without slots. */
    private List<Fields> shardsReply() {
        return replicas(SlotMasters.NOBODY).stream().map(this::shard).toList();
    }

    private Fields shard(int master) {
        List<Integer> ends = masters.ranges().stream()
                .filter(range -> range.master() == master)
                .flatMap(range -> Stream.of(range.firstSlot(), range.lastSlot()))
                .toList();
        List<Fields> members = new ArrayList<>(List.of(node(master).inShards("master")));
        replicas(master).forEach(replica -> members.add(node(replica).inShards("replica")));
        return new Fields().add("slots", ends).add("nodes", members);
    }

    /** The line of a member in {@code NODES}. */
    private String line(int index) {
        Member member = member(index);
        byte state = states[index];
        int master = masters.masterOf(index);
        StringBuilder line = new StringBuilder(NodeIds.longName(member.id()))
                .append(' ').append(member.host()).append(':').append(ports[index]).append('@').append(member.nodePort()).append(' ')
                .append(member.id() == selfId ? "myself," : "")
                .append(master == SlotMasters.NOBODY ? "master" : "slave")
                .append(state == DOWN ? ",fail" : state == SUSPECTED ? ",fail?" : "")
                .append(' ').append(master == SlotMasters.NOBODY ? "-" : NodeIds.longName(member(master).id()))
                .append(" 0 0 ").append(ring.epoch()).append(state < SUSPECTED ? " connected" : " disconnected");
        for (SlotStretches.Range range : masters.ranges()) {
            if (range.master() == index) {
                line.append(' ').append(range.firstSlot());
                if (range.size() > 1) {
                    line.append('-').append(range.lastSlot());
                }
            }
        }
        return line.append('\n').toString();
    }

    // ---- the answers

    public Ring ring() {
        return ring;
    }

    public byte[] slots() {
        return slots;
    }

    public byte[] shards(int protocolVersion) {
        return protocolVersion < 3 ? shardsOfProtocol2 : shardsOfProtocol3;
    }

    public String nodes() {
        return nodes;
    }

    /** The lines of the members that are said to be replicas of one. */
    public List<String> replicasOf(int master) {
        return replicas(master).stream().map(replica -> line(replica).stripTrailing()).toList();
    }

    /** The master of a slot as {@code host:port}; null if that is this node, or may be unable to answer. */
    public @Nullable String otherMasterOf(int slot) {
        int master = masters.masterOfSlot(slot);
        Member member = member(master);
        return member.id() == selfId || states[master] != UP ? null : member.host() + ":" + ports[master];
    }

    /** The keys that this node tells a client of that knows clusters. */
    TokenRanges ownTokens() {
        return ownTokens;
    }
}
