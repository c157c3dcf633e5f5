package io.ringtail.cluster.topology;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A topology as bytes, in messages and in the topology file; {@code docs/formats/topology.md} has them. Pure functions.
 *
 * <pre>
 *   version (1) · cluster id (8) · epoch (8) · text cluster name
 *   varint members · member …            member   = id (8) · text host · node port (2) · client port (2) · weight (2) · text rack
 *   varint partitions · varint owner …   owner    = index of a member
 *   varint keyspaces · keyspace …        keyspace = text prefix · replication factor (1) · text read · text write level · sloppy (1)
 *   in version 2, which is written while anything is under way:
 *   paused (1)
 *   varint moves · move …                move = varint partition · varint new owner, the index of a member
 *   varint departures · departure …      departure = varint member · varint successor + 1, or 0 when there is none
 *   in version 3, which is written when a data center is named, all of the above, and:
 *   member    = … · text data center
 *   keyspace  = … with 0 for a replication factor by data center, and behind it varint shares · share …     share = text data center · count (1)
 *   behind the keyspaces, for each data center that one of them names, sorted: varint owner + 1, or 0 for nobody, of each partition
 *   move      = varint partition · varint 0 for the ring of all, or the place of the data center's · varint new owner + 1, or 0 for nobody
 *   in version 5, which is written when a keyspace keeps siblings, all of the above, and:
 *   keyspace  = … · conflict (1): 0 for lww, 1 for siblings
 *   in version 11, which is written while a keyspace evicts or its replicas are to change, all of the above, and:
 *   behind a replication factor: changes (1) · [ replication factor · ends the keyspace (1) ]
 *   keyspace  = … · maxmemory (8) · policy (1)
 *   at the end: recounts (1)
 *   in version 13, which is written while only owners vote, more than 256 partitions move, or there is a catalog or a
 *   quota, all of the above, and:
 *   at the end: flags (1): 1 if only owners vote, 2 if a catalog follows, 4 if quotas follow · [ catalog ]
 *               · [ quota (8) of each keyspace ]
 *   in version 14, which is written for teams, homes, lost members or extended indexes, all of the above, and:
 *   two more flags: 8 if homes and losses follow, 16 if there are no teams
 *   at the end: [ epoch of the shards (8) · home of each keyspace · lost (1) of each departure ]
 *               · [ what {@link TeamsCodec} writes ]
 * </pre>
 *
 * Versions are those of the protocol between nodes. A text is a varint of its size and its
 * UTF-8. Up to 128 members a partition takes one byte.
 */
public final class TopologyCodec {
    /** Without a transition and data centers: what nodes understand that know of neither. */
    static final int VERSION_SETTLED = 1;

    static final int VERSION_WITHOUT_DATACENTERS = 2;
    static final int VERSION_WITHOUT_SIBLINGS = 3;
    static final int VERSION_WITHOUT_RECOUNTS = 5;
    static final int VERSION_WITHOUT_MARK = 11;
    static final int VERSION_WITHOUT_TEAMS = ProtocolVersion.OWNERS_VOTE;
    static final int VERSION = ProtocolVersion.TEAMS;
    private static final List<Integer> VERSIONS = List.of(
            VERSION_SETTLED, VERSION_WITHOUT_DATACENTERS, VERSION_WITHOUT_SIBLINGS, VERSION_WITHOUT_RECOUNTS,
            VERSION_WITHOUT_MARK, VERSION_WITHOUT_TEAMS, VERSION);
    /** UTF-8 of a character of Java's has at most three bytes. */
    private static final int MAX_TEXT_SIZE = 3 * Member.MAX_NAME_SIZE;

    private static final int MAX_LEVEL_SIZE = 16;
    /** Of changes no cluster sees so many; beyond it epochs could not be counted on. */
    private static final long MAX_EPOCH = 1L << 48;

    /** In the place of a replication factor: counts by data center follow. */
    private static final int PER_DATACENTER = 0;

    private static final int ONLY_OWNERS_VOTE = 1;
    private static final int HAS_CATALOG = 2;
    private static final int HAS_QUOTAS = 4;
    private static final int HAS_HOMES_OR_LOSSES = 8;
    private static final int LACKS_TEAMS = 16;

    private TopologyCodec() {}

    /**
     * The version that a topology is written in: the oldest that has all there is in it. Nodes that speak that version
     * of the protocol, or a newer one, can read it.
     */
    public static int versionOf(Topology topology) {
        if (topology.hasTeams()
                || hasHomesOrLosses(topology)
                || topology.catalog().entries().stream().anyMatch(IndexEntry::isExtended)) {
            return VERSION;
        }
        if (topology.onlyOwnersVote()
                || hasQuotas(topology)
                || topology.catalog().version() > 0
                || topology.transition().moves().size() > Transition.MAX_MOVES) {
            return VERSION_WITHOUT_TEAMS;
        }
        if (Recount.isPlanned(topology)
                || topology.keyspaces().stream().anyMatch(keyspace -> !keyspace.eviction().equals(Eviction.NONE))) {
            return VERSION_WITHOUT_MARK;
        }
        if (topology.keyspaces().stream().anyMatch(Keyspace::keepsSiblings)) {
            return VERSION_WITHOUT_RECOUNTS;
        }
        if (topology.usesDatacenters()) {
            return VERSION_WITHOUT_SIBLINGS;
        }
        return topology.transition().equals(Transition.NONE) ? VERSION_SETTLED : VERSION_WITHOUT_DATACENTERS;
    }

    private static boolean hasHomesOrLosses(Topology topology) {
        return topology.shardsEpoch() != 0
                || topology.keyspaces().stream().anyMatch(Keyspace::hasHome)
                || !topology.transition().lostIds().isEmpty();
    }

    private static boolean hasQuotas(Topology topology) {
        return topology.keyspaces().stream().anyMatch(Keyspace::hasQuota);
    }

    public static void write(MessageWriter out, Topology topology) {
        int version = versionOf(topology);
        boolean withDatacenters = version >= VERSION_WITHOUT_SIBLINGS;
        out.writeByte(version).writeLong(topology.clusterId()).writeLong(topology.epoch()).writeText(topology.clusterName());
        out.writeVarint(topology.members().size());
        for (Member member : topology.members()) {
            writeMember(out, member);
            if (withDatacenters) {
                out.writeText(member.datacenter());
            }
        }
        int partitions = topology.partitions();
        out.writeVarint(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            out.writeVarint(topology.owner(partition));
        }
        out.writeVarint(topology.keyspaces().size());
        for (Keyspace keyspace : topology.keyspaces()) {
            out.writeText(keyspace.prefix());
            writeReplication(out, keyspace.replication());
            if (version >= VERSION_WITHOUT_MARK) {
                writeChange(out, keyspace.replication().change());
            }
            out.writeText(keyspace.readLevel().name())
                    .writeText(keyspace.writeLevel().name())
                    .writeBoolean(keyspace.sloppy());
            if (version >= VERSION_WITHOUT_RECOUNTS) {
                out.writeByte(keyspace.conflict().ordinal());
            }
            if (version >= VERSION_WITHOUT_MARK) {
                out.writeLong(keyspace.eviction().bytesMax()).writeVarint(keyspace.eviction().policy().ordinal());
            }
        }
        for (DatacenterRing ring : topology.datacenterRings()) {
            for (int owner : ring.ownersIn(topology)) {
                out.writeVarint(owner + 1);
            }
        }
        if (version != VERSION_SETTLED) {
            writeTransition(out, topology, withDatacenters);
        }
        if (version >= VERSION_WITHOUT_MARK) {
            out.writeBoolean(topology.transition().recounts());
        }
        if (version >= VERSION_WITHOUT_TEAMS) {
            boolean hasCatalog = topology.catalog().version() > 0;
            out.writeByte((topology.onlyOwnersVote() ? ONLY_OWNERS_VOTE : 0)
                    | (hasCatalog ? HAS_CATALOG : 0)
                    | (hasQuotas(topology) ? HAS_QUOTAS : 0)
                    | (hasHomesOrLosses(topology) ? HAS_HOMES_OR_LOSSES : 0)
                    | (version == VERSION && !topology.hasTeams() ? LACKS_TEAMS : 0));
            if (hasCatalog) {
                topology.catalog().write(out);
            }
            if (hasQuotas(topology)) {
                topology.keyspaces().forEach(keyspace -> out.writeLong(keyspace.quotaBytes()));
            }
        }
        if (hasHomesOrLosses(topology)) {
            out.writeLong(topology.shardsEpoch());
            topology.keyspaces().forEach(keyspace -> out.writeList(keyspace.home(), out::writeText));
            topology.transition().departures().forEach(departure -> out.writeBoolean(departure.isLost()));
        }
        if (topology.hasTeams()) {
            TeamsCodec.write(out, topology);
        }
    }

    private static void writeChange(MessageWriter out, Replication.@Nullable Change change) {
        out.writeBoolean(change != null);
        if (change != null) {
            writeReplication(out, change.to());
            out.writeBoolean(change.endsKeyspace());
        }
    }

    private static Replication.@Nullable Change readChange(MessageReader in) {
        return in.readBoolean() ? new Replication.Change(readReplication(in, true), in.readBoolean()) : null;
    }

    private static void writeReplication(MessageWriter out, Replication replication) {
        if (!replication.isPerDatacenter()) {
            out.writeByte(replication.count());
            return;
        }
        out.writeByte(PER_DATACENTER);
        out.writeList(replication.shares(), share -> out.writeText(share.datacenter()).writeByte(share.count()));
    }

    private static Replication readReplication(MessageReader in, boolean withDatacenters) {
        int count = in.readByte();
        if (count != PER_DATACENTER || !withDatacenters) {
            return Replication.of(count);
        }
        return Replication.of(in.readList(
                Keyspace.MAX_REPLICATION_FACTOR, _ -> new Replication.Share(in.readText(MAX_TEXT_SIZE), in.readByte())));
    }

    private static ConflictPolicy readConflict(MessageReader in) {
        int conflict = in.readByte();
        if (conflict >= ConflictPolicy.values().length) {
            throw new MalformedMessageException("a keyspace with conflict policy " + conflict);
        }
        return ConflictPolicy.values()[conflict];
    }

    private static Eviction readEviction(MessageReader in) {
        Eviction.Policy[] policies = Eviction.Policy.values();
        return new Eviction(in.readLong(), policies[in.readVarint(policies.length - 1)]);
    }

    private static int ringIndex(Topology topology, String ring) {
        for (int i = 0; i < topology.datacenterRings().size(); i++) {
            if (topology.datacenterRings().get(i).datacenter().equals(ring)) {
                return i + 1;
            }
        }
        return 0;
    }

    private static List<DatacenterRing> readRings(MessageReader in, List<Keyspace> keyspaces, List<Member> members, int partitions) {
        List<DatacenterRing> rings = new ArrayList<>();
        for (String name : DatacenterRing.named(keyspaces)) {
            if (partitions > in.remaining()) {
                throw new MalformedMessageException("topology ends before the owners of data center " + name);
            }
            long[] owners = new long[partitions];
            for (int partition = 0; partition < partitions; partition++) {
                owners[partition] = readIdOrZero(in, members);
            }
            rings.add(new DatacenterRing(name, owners));
        }
        return rings;
    }

    private static void writeTransition(MessageWriter out, Topology topology, boolean withDatacenters) {
        Transition transition = topology.transition();
        out.writeBoolean(transition.paused()).writeVarint(transition.moves().size());
        for (Transition.Move move : transition.moves()) {
            out.writeVarint(move.partition());
            if (withDatacenters) {
                out.writeVarint(ringIndex(topology, move.ring())).writeVarint(topology.indexOf(move.newOwner()) + 1);
            } else {
                out.writeVarint(topology.indexOf(move.newOwner()));
            }
        }
        out.writeVarint(transition.departures().size());
        for (Transition.Departure departure : transition.departures()) {
            out.writeVarint(topology.indexOf(departure.memberId()));
            out.writeVarint(departure.successor() == 0 ? 0 : topology.indexOf(departure.successor()) + 1);
        }
    }

    private static Transition.Move readMove(MessageReader in, List<Member> members, List<String> rings) {
        int partition = in.readVarint(Topology.MAX_PARTITIONS);
        int ring = in.readVarint(rings.size());
        return new Transition.Move(partition, readIdOrZero(in, members), ring == 0 ? "" : rings.get(ring - 1));
    }

    /** @param rings names of those that moves may be on; null in versions without */
    private static Transition readTransition(
            MessageReader in, int version, List<Member> members, @Nullable List<String> rings) {
        boolean paused = in.readBoolean();
        int movesMax = version >= VERSION_WITHOUT_TEAMS ? Transition.MAX_MOVES_OF_REPLACEMENT : Transition.MAX_MOVES;
        List<Transition.Move> moves = in.readList(movesMax, _ -> rings != null
                ? readMove(in, members, rings)
                : new Transition.Move(in.readVarint(Topology.MAX_PARTITIONS), idAt(members, in.readVarint(Topology.MAX_MEMBERS))));
        List<Transition.Departure> departures = in.readList(Topology.MAX_MEMBERS, _ -> new Transition.Departure(
                idAt(members, in.readVarint(Topology.MAX_MEMBERS)), readIdOrZero(in, members)));
        return new Transition(moves, departures, paused);
    }

    /** Reads a member's index plus one; 0 stands for no member. */
    private static long readIdOrZero(MessageReader in, List<Member> members) {
        int number = in.readVarint(Topology.MAX_MEMBERS);
        return number == 0 ? 0 : idAt(members, number - 1);
    }

    private static long idAt(List<Member> members, int index) {
        if (index >= members.size()) {
            throw new MalformedMessageException("member " + index + " of " + members.size());
        }
        return members.get(index).id();
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws MalformedMessageException when it is anything else; nothing else is thrown, whatever the bytes
     */
    public static Topology read(MessageReader in) {
        int version = in.readByte();
        if (!VERSIONS.contains(version) || version > ProtocolVersion.NEWEST) {
            throw new MalformedMessageException(
                    "topology of version " + version + ", this node reads up to " + Math.min(VERSION, ProtocolVersion.NEWEST));
        }
        try {
            return readChecked(in, version);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("topology: " + e.getMessage());
        }
    }

    private static Topology readChecked(MessageReader in, int version) {
        boolean withDatacenters = version >= VERSION_WITHOUT_SIBLINGS;
        long clusterId = in.readLong();
        long epoch = in.readLong();
        if (epoch > MAX_EPOCH) {
            throw new MalformedMessageException("topology of epoch " + epoch + ", the limit is " + MAX_EPOCH);
        }
        String clusterName = in.readText(MAX_TEXT_SIZE);
        List<Member> members = in.readList(Topology.MAX_MEMBERS, _ -> {
            Member member = readMember(in);
            return withDatacenters ? member.withDatacenter(in.readText(MAX_TEXT_SIZE)) : member;
        });
        int partitions = in.readVarint(Topology.MAX_PARTITIONS);
        if (partitions > in.remaining()) {
            throw new MalformedMessageException("topology ends before its " + partitions + " owners");
        }
        int[] owners = new int[partitions];
        for (int partition = 0; partition < partitions; partition++) {
            owners[partition] = in.readVarint(Topology.MAX_MEMBERS);
        }
        List<Keyspace> keyspaces = in.readList(Topology.MAX_KEYSPACES, _ -> new Keyspace(
                in.readText(MAX_TEXT_SIZE),
                readReplication(in, withDatacenters).withChange(version >= VERSION_WITHOUT_MARK ? readChange(in) : null),
                ConsistencyLevel.of(in.readText(MAX_LEVEL_SIZE)),
                ConsistencyLevel.of(in.readText(MAX_LEVEL_SIZE)),
                in.readBoolean(),
                version >= VERSION_WITHOUT_RECOUNTS ? readConflict(in) : ConflictPolicy.LWW,
                version >= VERSION_WITHOUT_MARK ? readEviction(in) : Eviction.NONE));
        List<DatacenterRing> rings = withDatacenters ? readRings(in, keyspaces, members, partitions) : List.of();
        List<String> ringNames = withDatacenters ? rings.stream().map(DatacenterRing::datacenter).toList() : null;
        Transition transition =
                version == VERSION_SETTLED ? Transition.NONE : readTransition(in, version, members, ringNames);
        boolean recounts = version >= VERSION_WITHOUT_MARK && in.readBoolean();
        int flagsMax = ONLY_OWNERS_VOTE
                | HAS_CATALOG
                | HAS_QUOTAS
                | (version == VERSION ? HAS_HOMES_OR_LOSSES | LACKS_TEAMS : 0);
        int flags = version >= VERSION_WITHOUT_TEAMS ? in.readVarint(flagsMax) : 0;
        ReaderCatalog catalog = (flags & HAS_CATALOG) == 0 ? ReaderCatalog.EMPTY : ReaderCatalog.read(in);
        if ((flags & HAS_QUOTAS) != 0) {
            keyspaces.replaceAll(keyspace -> keyspace.withQuota(in.readLong()));
        }
        long shardsEpoch = 0;
        if ((flags & HAS_HOMES_OR_LOSSES) != 0) {
            shardsEpoch = in.readLong();
            keyspaces.replaceAll(keyspace ->
                    keyspace.withHome(in.readList(Keyspace.MAX_REPLICATION_FACTOR, _ -> in.readText(MAX_TEXT_SIZE))));
            transition = readLosses(in, transition);
        }
        if (Long.compareUnsigned(shardsEpoch, epoch) > 0) {
            throw new MalformedMessageException("shards of epoch " + shardsEpoch + " in epoch " + epoch);
        }
        Topology topology = new Topology(
                clusterId, clusterName, epoch, members, owners, keyspaces, rings, RingTeams.NONE, transition.withRecounts(recounts));
        return (version == VERSION && (flags & LACKS_TEAMS) == 0 ? TeamsCodec.read(in, topology) : topology)
                .withShardsEpoch(shardsEpoch)
                .withOnlyOwnersVoting((flags & ONLY_OWNERS_VOTE) != 0)
                .withCatalog(catalog);
    }

    private static Transition readLosses(MessageReader in, Transition without) {
        List<Transition.Departure> departures = new ArrayList<>(without.departures());
        departures.replaceAll(each -> new Transition.Departure(each.memberId(), each.successor(), in.readBoolean()));
        return new Transition(without.moves(), departures, without.paused());
    }

    public static void writeMember(MessageWriter out, Member member) {
        out.writeLong(member.id()).writeText(member.host());
        writeShort(out, member.nodePort());
        writeShort(out, member.clientPort());
        writeShort(out, member.weight());
        out.writeText(member.rack());
    }

    /**
     * Reads what {@link #writeMember} wrote.
     *
     * @throws MalformedMessageException when it is anything else
     */
    public static Member readMember(MessageReader in) {
        try {
            return new Member(
                    in.readLong(), in.readText(MAX_TEXT_SIZE), readShort(in), readShort(in), readShort(in), in.readText(MAX_TEXT_SIZE));
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException("member: " + e.getMessage());
        }
    }

    private static void writeShort(MessageWriter out, int value) {
        out.writeByte(value >>> 8).writeByte(value);
    }

    private static int readShort(MessageReader in) {
        return in.readByte() << 8 | in.readByte();
    }
}
