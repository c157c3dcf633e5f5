package io.ringtail.server.command.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.SlotStretches;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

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
    static final byte SUSPECTED = 1;
    static final byte DOWN = 2;
    /** Worse than any. */
    private static final byte ANY = 3;

    /** Slots from first through last, and the indexes of the members that have them, in order of preference. */
    public record Range(int firstSlot, int lastSlot, int[] members) {
        int size() {
            return lastSlot - firstSlot + 1;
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
        slots = render(2, this::writeSlots);
        shardsOfProtocol2 = render(2, this::writeShards);
        shardsOfProtocol3 = render(3, this::writeShards);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < states.length; i++) {
            text.append(line(i));
        }
        nodes = text.toString();
        ownTokens = masters.tokensOf(ring.topology().indexOf(selfId));
        int suspected = 0;
        int failed = 0;
        Keyspace keyspace = keyspace(ring);
        boolean[] owns = new boolean[states.length];
        for (Range range : ranges(ring)) {
            for (int member : range.members()) {
                owns[member] = true;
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
        int count = 0;
        for (boolean each : owns) {
            count += each ? 1 : 0;
        }
        owners = count;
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
    static byte[] states(Ring ring, long selfId, Liveness liveness) {
        List<Member> members = ring.topology().members();
        byte[] states = new byte[members.size()];
        for (int i = 0; i < states.length; i++) {
            long id = members.get(i).id();
            states[i] = id == selfId ? UP : liveness.isDown(id) ? DOWN : liveness.isSuspected(id) ? SUSPECTED : UP;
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

    private interface Part {
        void writeTo(ReplyWriter out);
    }

    private static byte[] render(int protocolVersion, Part part) {
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(protocolVersion);
        part.writeTo(out);
        ByteBuf wire = out.drain(UnpooledByteBufAllocator.DEFAULT);
        if (wire == null) {
            throw new IllegalStateException("nothing was rendered");
        }
        byte[] bytes = new byte[wire.readableBytes()];
        wire.readBytes(bytes);
        wire.release();
        return bytes;
    }

    private Member member(int index) {
        return ring.topology().members().get(index);
    }

    private void writeSlots(ReplyWriter out) {
        out.arrayHeader(masters.ranges().size());
        for (SlotStretches.Range range : masters.ranges()) {
            List<Integer> replicas = replicas(range.master());
            out.arrayHeader(3 + replicas.size());
            out.integer(range.firstSlot());
            out.integer(range.lastSlot());
            writeAddress(out, range.master());
            replicas.forEach(replica -> writeAddress(out, replica));
        }
    }

    private void writeAddress(ReplyWriter out, int index) {
        out.arrayHeader(4);
        out.bulk(member(index).host());
        out.integer(ports[index]);
        out.bulk(NodeIds.longName(member(index).id()));
        out.arrayHeader(0);
    }

    /** The members that are said to be replicas of one. */
    private List<Integer> replicas(int master) {
        List<Integer> replicas = new ArrayList<>();
        for (int i = 0; i < states.length; i++) {
            if (masters.masterOf(i) == master) {
                replicas.add(i);
            }
        }
        return replicas;
    }

    /** One shard for each master, including masters without slots. */
    private void writeShards(ReplyWriter out) {
        int[] shards = IntStream.range(0, states.length).filter(i -> masters.masterOf(i) == SlotMasters.NOBODY).toArray();
        out.arrayHeader(shards.length);
        for (int master : shards) {
            List<SlotStretches.Range> ranges =
                    masters.ranges().stream().filter(range -> range.master() == master).toList();
            out.mapHeader(2);
            out.bulk("slots");
            out.arrayHeader(2 * ranges.size());
            for (SlotStretches.Range range : ranges) {
                out.integer(range.firstSlot());
                out.integer(range.lastSlot());
            }
            List<Integer> replicas = replicas(master);
            out.bulk("nodes");
            out.arrayHeader(1 + replicas.size());
            writeNode(out, master, "master");
            replicas.forEach(replica -> writeNode(out, replica, "replica"));
        }
    }

    private void writeNode(ReplyWriter out, int index, String role) {
        Member member = member(index);
        out.mapHeader(7);
        out.bulk("id");
        out.bulk(NodeIds.longName(member.id()));
        out.bulk("port");
        out.integer(ports[index]);
        out.bulk("ip");
        out.bulk(member.host());
        out.bulk("endpoint");
        out.bulk(member.host());
        out.bulk("role");
        out.bulk(role);
        out.bulk("replication-offset");
        out.integer(0);
        out.bulk("health");
        out.bulk(states[index] == DOWN ? "failed" : "online");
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
                .append(" 0 0 ").append(ring.epoch()).append(state == UP ? " connected" : " disconnected");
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

    /** The keys that this node tells a client of that knows clusters. */
    TokenRanges ownTokens() {
        return ownTokens;
    }
}
