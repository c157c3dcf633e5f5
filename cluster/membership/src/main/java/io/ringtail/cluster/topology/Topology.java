package io.ringtail.cluster.topology;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What all nodes agree on: the members, the owner of each partition and what of that is changing, at one epoch.
 * Immutable.
 *
 * <p>It goes from one epoch to the next by a compare-and-set that a quorum of its {@link Electorate} accepts, and is
 * spread by gossip.
 *
 * <p>Invariants: members are sorted by id, each there once; there are 1 to {@value #MAX_MEMBERS}; the number of
 * partitions is a power of two of at most {@value #MAX_PARTITIONS}; every owner is a member; the first keyspace has the
 * empty prefix, no prefix is there twice; there is one {@link DatacenterRing} for each data center that a keyspace
 * gives replicas of its own, and no other; either every ring has teams, or none has.
 */
public final class Topology {
    public static final int MAX_PARTITIONS = 16_384;
    public static final int MAX_MEMBERS = 4_096;
    public static final int MAX_KEYSPACES = 256;
    /** Different ones with counts by data center, in all keyspaces. */
    public static final int MAX_DATACENTER_REPLICATIONS = 64;

    private final long clusterId;
    private final String clusterName;
    private final long epoch;
    private final List<Member> members;
    private final int[] owners;
    private final List<Keyspace> keyspaces;
    private final List<DatacenterRing> datacenterRings;
    private final RingTeams teams;

    private final Transition transition;
    private final boolean onlyOwnersVote;
    private final ReaderCatalog catalog;
    private final long shardsEpoch;
    /** Computed on first use; every thread computes the same. */
    private volatile @Nullable TransitionGoal goal;

    private volatile @Nullable Electorate electorate;

    /** One in which nothing is under way. */
    public Topology(
            long clusterId, String clusterName, long epoch, List<Member> members, int[] owners, List<Keyspace> keyspaces) {
        this(clusterId, clusterName, epoch, members, owners, keyspaces, Transition.NONE);
    }

    /**
     * @param clusterId drawn when the cluster was created, never 0
     * @param owners of each partition, the index of its member in {@code members}
     */
    public Topology(
            long clusterId,
            String clusterName,
            long epoch,
            List<Member> members,
            int[] owners,
            List<Keyspace> keyspaces,
            Transition transition) {
        this(clusterId, clusterName, epoch, members, owners, keyspaces, DatacenterRing.unowned(keyspaces, owners.length),
                RingTeams.NONE, transition);
    }

    /** @param datacenterRings one for each data center that a keyspace names, sorted by name */
    Topology(
            long clusterId,
            String clusterName,
            long epoch,
            List<Member> members,
            int[] owners,
            List<Keyspace> keyspaces,
            List<DatacenterRing> datacenterRings,
            RingTeams teams,
            Transition transition) {
        this.clusterId = clusterId;
        this.clusterName = clusterName;
        this.epoch = epoch;
        this.members = List.copyOf(members);
        this.owners = owners.clone();
        this.keyspaces = List.copyOf(keyspaces);
        this.datacenterRings = List.copyOf(datacenterRings);
        this.teams = teams;
        this.transition = transition;
        this.onlyOwnersVote = false;
        this.catalog = ReaderCatalog.EMPTY;
        this.shardsEpoch = 0;
        check();
        transition.check(this);
    }

    private Topology(Topology other, boolean onlyOwnersVote, ReaderCatalog catalog, long shardsEpoch) {
        this.clusterId = other.clusterId;
        this.clusterName = other.clusterName;
        this.epoch = other.epoch;
        this.members = other.members;
        this.owners = other.owners;
        this.keyspaces = other.keyspaces;
        this.datacenterRings = other.datacenterRings;
        this.teams = other.teams;
        this.transition = other.transition;
        this.onlyOwnersVote = onlyOwnersVote;
        this.catalog = catalog;
        this.shardsEpoch = shardsEpoch;
    }

    private void check() {
        int partitions = owners.length;
        if (partitions < 1 || partitions > MAX_PARTITIONS || Integer.bitCount(partitions) != 1) {
            throw new IllegalArgumentException(partitions + " partitions, must be a power of two up to " + MAX_PARTITIONS);
        }
        if (clusterId == 0 || epoch < 1 || clusterName.isEmpty() || clusterName.length() > Member.MAX_NAME_SIZE) {
            throw new IllegalArgumentException("cluster id " + clusterId + ", epoch " + epoch + ", name " + clusterName);
        }
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException(members.size() + " members, must be 1 to " + MAX_MEMBERS);
        }
        for (int i = 1; i < members.size(); i++) {
            if (members.get(i - 1).id() >= members.get(i).id()) {
                throw new IllegalArgumentException("members are not sorted, or one is there twice");
            }
        }
        for (int owner : owners) {
            if (owner < 0 || owner >= members.size()) {
                throw new IllegalArgumentException("an owner that is no member: " + owner);
            }
        }
        Set<String> prefixes = new HashSet<>();
        for (Keyspace keyspace : keyspaces) {
            if (!prefixes.add(keyspace.prefix())) {
                throw new IllegalArgumentException("keyspace '" + keyspace.prefix() + "' is there twice");
            }
        }
        if (keyspaces.isEmpty() || keyspaces.size() > MAX_KEYSPACES || !keyspaces.getFirst().prefix().isEmpty()) {
            throw new IllegalArgumentException("the keyspace of all other keys has to be the first of 1 to " + MAX_KEYSPACES);
        }
        if (!List.copyOf(DatacenterRing.named(keyspaces)).equals(datacenterRings.stream().map(DatacenterRing::datacenter).toList())) {
            throw new IllegalArgumentException("the data centers with rings are not those that keyspaces name");
        }
        if (keyspaces.stream().map(Keyspace::replication).filter(Replication::isPerDatacenter).distinct().count() > MAX_DATACENTER_REPLICATIONS) {
            throw new IllegalArgumentException("keyspaces with replicas by data center in more than " + MAX_DATACENTER_REPLICATIONS + " ways");
        }
        datacenterRings.forEach(ring -> ring.check(this));
        if (hasTeams() && !List.copyOf(teams.byRing().keySet()).equals(ringNames())) {
            throw new IllegalArgumentException("the rings with teams are not those of the topology");
        }
        teams.byRing().forEach((ring, ofRing) -> ofRing.check(partitions, id -> isOn(ring, id)));
    }

    /** A cluster of one, which owns everything. */
    public static Topology alone(long clusterId, String clusterName, Member only, int partitions, List<Keyspace> keyspaces) {
        return new Topology(clusterId, clusterName, 1, List.of(only), new int[partitions], keyspaces).placed();
    }

    /** The next epoch, with these members, owners and keyspaces. What is under way goes on. */
    public Topology next(List<Member> nextMembers, int[] nextOwners, List<Keyspace> nextKeyspaces) {
        List<Member> sorted = nextMembers.stream().sorted(Comparator.comparingLong(Member::id)).toList();
        boolean goesOnRecounting = transition.recounts() && nextKeyspaces.equals(keyspaces);
        List<DatacenterRing> nextRings = DatacenterRing.next(this, sorted, nextOwners, nextKeyspaces);
        return new Topology(
                clusterId, clusterName, epoch + 1, sorted, nextOwners, nextKeyspaces, nextRings,
                teams.next(sorted, nextRings.stream().collect(Collectors.toMap(DatacenterRing::datacenter, ring -> ring.ownerCount() > 0))),
                transition.among(sorted, nextRings).withRecounts(goesOnRecounting));
    }

    /** The next epoch, with something else under way. */
    public Topology next(Transition nextTransition) {
        return new Topology(
                clusterId, clusterName, epoch + 1, members, owners, keyspaces, datacenterRings, teams, nextTransition);
    }

    /** This epoch, with something else under way. */
    public Topology with(Transition other) {
        return new Topology(clusterId, clusterName, epoch, members, owners, keyspaces, datacenterRings, teams, other);
    }

    /** This epoch, with other teams. */
    Topology withTeams(RingTeams other) {
        return new Topology(clusterId, clusterName, epoch, members, owners, keyspaces, datacenterRings, other, transition);
    }

    /**
     * This epoch, with teams and without a plan for them. Every key keeps its replicas, and the goal is the layout
     * of a new cluster.
     *
     * @throws IllegalArgumentException while anything is handed over
     */
    public Topology regrouped() {
        if (transition.isMoving()) {
            throw new IllegalArgumentException("partitions are being handed over: try again when they have moved");
        }
        return withTeams(hasTeams()
                ? teams.map((_, ofRing) -> ofRing.withPlan(null))
                : RingTeams.of(ringNames().stream().collect(Collectors.toMap(
                        ring -> ring, ring -> Teams.clockwise(members, ownersOn(ring), RingTeams.factors(keyspaces, ring).last())))));
    }

    /** The next epoch, in which every partition under way has been handed over. */
    public Topology nextHandedOver() {
        if (transition.recounts()) {
            return next(members, owners, Recount.finished(keyspaces));
        }
        return new Topology(
                clusterId,
                clusterName,
                epoch + 1,
                members,
                ownersAfter(),
                keyspaces,
                datacenterRingsAfter(),
                transition.teamsAfter(teams),
                transition.withMoves(List.of()));
    }

    /** This epoch, with the mark or without. No other method passes the mark on: each epoch is marked by itself. */
    public Topology withOnlyOwnersVoting(boolean isMarked) {
        return isMarked == onlyOwnersVote ? this : new Topology(this, isMarked, catalog, shardsEpoch);
    }

    /** The mark that takes the vote on the next epoch from members that own nothing. */
    public boolean onlyOwnersVote() {
        return onlyOwnersVote;
    }

    /** This epoch, with another catalog. The methods that change an epoch do not pass a catalog on. */
    public Topology withCatalog(ReaderCatalog other) {
        return other.equals(catalog) ? this : new Topology(this, onlyOwnersVote, other, shardsEpoch);
    }

    /** This epoch, with another {@link #shardsEpoch}. It is passed on as the catalog is. */
    public Topology withShardsEpoch(long other) {
        return other == shardsEpoch ? this : new Topology(this, onlyOwnersVote, catalog, other);
    }

    /** The last epoch that has {@linkplain Placement#reshards given keys other shards}; 0 without data centers. */
    public long shardsEpoch() {
        return shardsEpoch;
    }

    /** Empty in the topology of a ring, because a ring outlasts changes of the catalog. */
    public ReaderCatalog catalog() {
        return catalog;
    }

    /** Counts the decisions of the cluster. Each one brings either the next epoch or the next catalog. */
    public long revision() {
        return epoch + catalog.version();
    }

    /** Whether this can be the decision after one. Only a loss may leave a gap. */
    public boolean mayFollow(long earlierRevision) {
        return revision() == earlierRevision + 1
                || (revision() > earlierRevision && !transition.lostIds().isEmpty());
    }

    /** Who decides the next epoch. */
    public Electorate electorate() {
        Electorate known = electorate;
        if (known == null) {
            known = new Electorate(this);
            electorate = known;
        }
        return known;
    }

    public long clusterId() {
        return clusterId;
    }

    public String clusterName() {
        return clusterName;
    }

    public long epoch() {
        return epoch;
    }

    /** Sorted by id. */
    public List<Member> members() {
        return members;
    }

    /**
     * Whether a node is the only member, and so has all data. Counting the members does not tell that: a node that has
     * left a cluster of two also sees one member.
     */
    public boolean hasOnly(long memberId) {
        return members.size() == 1 && members.getFirst().id() == memberId;
    }

    /** Whether hints may be all that is left of acknowledged writes. */
    public boolean hasSloppyKeyspace() {
        return keyspaces().stream().anyMatch(Keyspace::sloppy);
    }

    /** Whether a node must not serve or vote: it is no member, or a lost one. */
    public boolean shutsOut(long memberId) {
        return indexOf(memberId) < 0 || transition.isLost(memberId);
    }

    public List<Long> idsIn(String datacenter) {
        return members.stream()
                .filter(member -> member.datacenter().equals(datacenter))
                .map(Member::id)
                .toList();
    }

    /** The place of a member in {@link #members}; -1 when it is none. */
    public int indexOf(long memberId) {
        int low = 0;
        int high = members.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long id = members.get(middle).id();
            if (id == memberId) {
                return middle;
            }
            if (id < memberId) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    public int partitions() {
        return owners.length;
    }

    /** The index, in {@link #members}, of a partition's owner. */
    public int owner(int partition) {
        return owners[partition];
    }

    /** A copy of all owners. */
    public int[] owners() {
        return owners.clone();
    }

    /**
     * This one, with everything where it is to be in the end, and nothing being handed over: for when there is nothing
     * to hand over.
     */
    public Topology placed() {
        TransitionGoal to = goal();
        return new Topology(
                clusterId,
                clusterName,
                epoch,
                members,
                to.owners(),
                keyspaces,
                to.datacenterRings(),
                to.teams(),
                transition.withMoves(List.of()));
    }

    /** Kept, since it may take seconds to work out. */
    TransitionGoal goal() {
        TransitionGoal known = goal;
        if (known == null) {
            known = new TransitionGoal(this);
            goal = known;
        }
        return known;
    }

    /** A copy of all owners as they will be when what is under way has been handed over. */
    public int[] ownersAfter() {
        return transition.ownersAfter(this);
    }

    public List<Keyspace> keyspaces() {
        return keyspaces;
    }

    /** One for each data center that a keyspace gives replicas of its own, sorted by name. */
    public List<DatacenterRing> datacenterRings() {
        return datacenterRings;
    }

    /** {@link #datacenterRings} as they will be when what is under way has been handed over. */
    public List<DatacenterRing> datacenterRingsAfter() {
        return datacenterRings.stream().map(ring -> ring.after(transition.moves())).toList();
    }

    /** The ring of a data center; null when no keyspace names it. */
    public @Nullable DatacenterRing datacenterRing(String datacenter) {
        for (DatacenterRing ring : datacenterRings) {
            if (ring.datacenter().equals(datacenter)) {
                return ring;
            }
        }
        return null;
    }

    /** Whether followers go by teams. Otherwise they are the owners of the next partitions. */
    public boolean hasTeams() {
        return !teams.byRing().isEmpty();
    }

    RingTeams teams() {
        return teams;
    }

    /** The empty name of the ring of all members, and then the data centers that have rings. */
    List<String> ringNames() {
        return Stream.concat(Stream.of(Teams.RING_OF_ALL), datacenterRings.stream().map(DatacenterRing::datacenter)).toList();
    }

    /** Of each partition the index of its owner on a ring; -1 when nobody is. */
    int[] ownersOn(String ring) {
        return datacenterRing(ring) instanceof DatacenterRing own ? own.ownersIn(this) : owners();
    }

    /** Of each partition the members of a ring, as indexes, in order of preference. */
    public int[][] preferences(String ring) {
        return teams.byRing().get(ring) instanceof Teams ofRing
                ? ofRing.preferences(members, ownersOn(ring))
                : new PreferenceSweep(members, ownersOn(ring)).preferences();
    }

    boolean isOn(String ring, long memberId) {
        return ring.equals(Teams.RING_OF_ALL) ? indexOf(memberId) >= 0 : isIn(memberId, ring);
    }

    /** Whether there is such a member in a data center. */
    public boolean isIn(long memberId, String datacenter) {
        int index = indexOf(memberId);
        return index >= 0 && members.get(index).datacenter().equals(datacenter);
    }

    /** Whether anything in it is about data centers. */
    public boolean usesDatacenters() {
        return !datacenterRings.isEmpty() || members.stream().anyMatch(member -> !member.datacenter().isEmpty());
    }

    /** What is under way. */
    public Transition transition() {
        return transition;
    }

    public int movingPartitions() {
        return transition.recounts() ? partitions() : transition.moves().size();
    }

    /** The partition a token lies in. */
    public int partitionOf(long token) {
        return owners.length == 1 ? 0 : (int) (token >>> (Long.SIZE - Integer.numberOfTrailingZeros(owners.length)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Topology that
                && clusterId == that.clusterId
                && epoch == that.epoch
                && onlyOwnersVote == that.onlyOwnersVote
                && catalog.equals(that.catalog)
                && shardsEpoch == that.shardsEpoch
                && clusterName.equals(that.clusterName)
                && members.equals(that.members)
                && Arrays.equals(owners, that.owners)
                && keyspaces.equals(that.keyspaces)
                && datacenterRings.equals(that.datacenterRings)
                && teams.equals(that.teams)
                && transition.equals(that.transition);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(clusterId) * 31 + Long.hashCode(epoch);
    }

    @Override
    public String toString() {
        return "Topology[" + clusterName + " epoch=" + epoch + " members=" + members.size() + " partitions=" + owners.length + "]";
    }
}
