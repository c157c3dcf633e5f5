package io.ringtail.cluster.ring;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.topology.DatacenterRing;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The ring of one epoch: for each partition the members in order of preference, the first N of them its replicas, those
 * after them the fallbacks. Immutable; made once per epoch by whoever adopts a topology.
 *
 * <p>A list begins with the partition's team. The rest of it, and all of
 * it in a topology without teams, is in Dynamo's order: the owner, then the distinct members met going clockwise, one rack after another: a member
 * whose rack is in the list already waits until every rack has had its turn, then all racks begin again. So the first N
 * are on as many racks as there are, whatever N is. A member of which no rack is known is a rack of its own, so that
 * without racks the order is simply clockwise. Members that own nothing are in no list, except as followers.
 *
 * <p>Where a keyspace counts replicas by data center, each data center has such an order of its own, on its own ring of
 * owners; the list has the replicas of one data center after the other, then the fallbacks likewise. Which comes first
 * changes from partition to partition: the first replica carries out commands that read and write.
 */
public final class Ring {
    /** Members in a preference list: replicas and fallbacks. */
    public static final int MAX_PREFERENCE = 2 * Keyspace.MAX_REPLICATION_FACTOR;

    private static final int TOKEN_BITS = Long.SIZE;

    private final Topology topology;
    private final int[][] preferences;
    /**
     * By replication factor, then partition; null for factors that no keyspace has. Of keyspaces whose replicas are
     * counted in all.
     */
    private final ReplicaSet[][] replicaSets;
    /** Of keyspaces whose replicas are counted by data center, or are to change: how, and by partition. */
    private final List<Replication> otherReplications;

    private final ReplicaSet[][] otherReplicaSets;
    private final int replicaSetCount;
    private final Keyspace[] keyspaces;
    private final byte[][] prefixes;
    private final Datacenters datacenters;
    private final boolean anyKeepsSiblings;

    private Ring(Topology topology, Preferences before, Preferences after) {
        this.topology = topology;
        this.preferences = before.ofAll();
        this.datacenters = new Datacenters(topology);
        ReplicaSet.Factory sets = new ReplicaSet.Factory(datacenters);
        this.replicaSets = new ReplicaSet[Keyspace.MAX_REPLICATION_FACTOR + 1][];
        Map<Replication, ReplicaSet[]> byDatacenter = new LinkedHashMap<>();
        for (Keyspace keyspace : topology.keyspaces()) {
            Replication replication = keyspace.replication();
            if (!isPlain(replication)) {
                byDatacenter.computeIfAbsent(replication, each -> replicaSets(before, after, each, sets));
            } else if (replicaSets[replication.count()] == null) {
                replicaSets[replication.count()] = replicaSets(before, after, replication, sets);
            }
        }
        this.replicaSetCount = sets.count();
        this.otherReplications = List.copyOf(byDatacenter.keySet());
        this.otherReplicaSets = byDatacenter.values().toArray(ReplicaSet[][]::new);
        List<Keyspace> longestFirst = new ArrayList<>(topology.keyspaces());
        longestFirst.sort(Comparator.comparingInt((Keyspace keyspace) -> keyspace.prefix().length()).reversed());
        this.keyspaces = longestFirst.toArray(Keyspace[]::new);
        this.anyKeepsSiblings = longestFirst.stream().anyMatch(Keyspace::keepsSiblings);
        this.prefixes = longestFirst.stream()
                .map(keyspace -> keyspace.prefix().getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    private static boolean isPlain(Replication replication) {
        return !replication.isPerDatacenter() && replication.change() == null;
    }

    private ReplicaSet[] replicaSets(
            Preferences before, Preferences after, Replication replication, ReplicaSet.Factory sets) {
        Replication next = topology.transition().recounts() ? replication.wanted() : replication;
        // One data center may lose replicas while the sum does not fall.
        boolean allReceive = !next.equals(replication) && (next.isPerDatacenter() || replication.isPerDatacenter());
        ReplicaSet[] byPartition = new ReplicaSet[before.ofAll().length];
        for (int partition = 0; partition < byPartition.length; partition++) {
            ReplicaSet.Listed old = before.list(replication, partition);
            boolean equalizes = old.majorityMin() > 0 && !before.flaws.contains(Flaw.SURVIVORS_NOT_EQUALIZED);
            byPartition[partition] =
                    sets.of(old, before == after ? old : after.list(next, partition), allReceive || equalizes);
        }
        return byPartition;
    }

    public static Ring of(Topology topology) {
        return of(topology, Set.of());
    }

    static Ring of(Topology topology, Set<Flaw> flaws) {
        Preferences now = new Preferences(topology, flaws);
        Transition transition = topology.transition();
        Preferences after = transition.isMoving()
                ? new Preferences(transition.recounts() ? topology : topology.nextHandedOver(), flaws)
                : now;
        return new Ring(topology, now, after);
    }

    public Topology topology() {
        return topology;
    }

    public long epoch() {
        return topology.epoch();
    }

    /** See {@link Topology#hasOnly}. */
    public boolean hasOnly(long memberId) {
        return topology.hasOnly(memberId);
    }

    /**
     * Members, as indexes into the topology's, in order of preference for a partition as it is owned now, whatever is
     * under way. Lost members keep their places. Not to be changed.
     */
    public int[] preferenceOf(int partition) {
        return preferences[partition];
    }

    /** The replicas of keys with this token in a keyspace of the topology. */
    public ReplicaSet replicas(Keyspace keyspace, long token) {
        return replicasOf(keyspace, topology.partitionOf(token));
    }

    /** {@link #replicas} of a partition. */
    public ReplicaSet replicasOf(Keyspace keyspace, int partition) {
        return replicasOf(keyspace.replication(), partition);
    }

    /** The replicas of a partition, for one of the ways in which the keyspaces of the topology replicate. */
    public ReplicaSet replicasOf(Replication replication, int partition) {
        return !isPlain(replication)
                ? otherReplicaSets[otherReplications.indexOf(replication)][partition]
                : replicaSets[replication.count()][partition];
    }

    /** How many different replica sets there are. */
    public int replicaSetCount() {
        return replicaSetCount;
    }

    /** The data centers that the members are in. */
    public Datacenters datacenters() {
        return datacenters;
    }

    /**
     * The data center of a member, as {@link ReplicaSet#requirement} takes it.
     *
     * @return 0 for one that is no member
     */
    public int datacenterOf(long memberId) {
        if (!datacenters.areSeveral()) {
            return 0;
        }
        int index = topology.indexOf(memberId);
        return index < 0 ? 0 : datacenters.of(index);
    }

    /**
     * The members that keep any key of a partition, as indexes into the topology's: the replicas of all keyspaces.
     * While it is handed over, those of before: whoever is given it does not keep it yet.
     */
    public int[] keepersOf(int partition) {
        int[] keepers = new int[0];
        int count = 0;
        for (Keyspace keyspace : topology.keyspaces()) {
            ReplicaSet replicas = replicasOf(keyspace, partition);
            keepers = Arrays.copyOf(keepers, count + replicas.countBefore());
            System.arraycopy(replicas.preference(), 0, keepers, count, replicas.countBefore());
            count = sortedDistinct(keepers);
        }
        return Arrays.copyOf(keepers, count);
    }

    /** Whether a member is a replica of a partition, or becomes one, by any keyspace. */
    public boolean stores(long memberId, int partition) {
        int member = topology.indexOf(memberId);
        return member >= 0
                && topology.keyspaces().stream().anyMatch(each -> replicasOf(each, partition).contains(member));
    }

    /** Whether a partition is being handed over to a member, by any keyspace. */
    public boolean receives(long memberId, int partition) {
        int member = topology.indexOf(memberId);
        return topology.keyspaces().stream()
                .flatMapToInt(each -> Arrays.stream(replicasOf(each, partition).receivers()))
                .anyMatch(receiver -> receiver == member);
    }

    /** The same, unless the member is an old replica that only gets what the other old ones have. */
    public boolean isNewTo(long memberId, int partition) {
        int member = topology.indexOf(memberId);
        return topology.keyspaces().stream()
                .map(each -> replicasOf(each, partition))
                .anyMatch(set -> set.contains(member) && !set.isBefore(member));
    }

    private static int sortedDistinct(int[] values) {
        Arrays.sort(values);
        int count = 0;
        for (int value : values) {
            if (count == 0 || values[count - 1] != value) {
                values[count++] = value;
            }
        }
        return count;
    }

    /** The keyspace of a user key. */
    public Keyspace keyspace(byte[] bytes, int userKeyOffset, int userKeySize) {
        int last = keyspaces.length - 1;
        for (int i = 0; i < last; i++) {
            byte[] prefix = prefixes[i];
            if (userKeySize >= prefix.length
                    && Arrays.equals(bytes, userKeyOffset, userKeyOffset + prefix.length, prefix, 0, prefix.length)) {
                return keyspaces[i];
            }
        }
        return keyspaces[last];
    }

    /** Whether that is so of any key. */
    public boolean anyKeepsSiblings() {
        return anyKeepsSiblings;
    }

    /** Whether writes to a user key that had not seen each other are kept side by side. */
    public boolean keepsSiblings(byte[] bytes, int userKeyOffset, int userKeySize) {
        return anyKeepsSiblings && keyspace(bytes, userKeyOffset, userKeySize).keepsSiblings();
    }

    /** The first token of a partition. */
    public long firstToken(int partition) {
        int bits = Integer.numberOfTrailingZeros(topology.partitions());
        return bits == 0 ? 0 : (long) partition << (TOKEN_BITS - bits);
    }

    /** The last token of a partition. */
    public long lastToken(int partition) {
        return partition == topology.partitions() - 1 ? -1 : firstToken(partition + 1) - 1;
    }

    /**
     * The preference lists of all partitions by one state of owners, those of now or those to be: on the ring of all
     * members, and on each data center's. Confined to one call of {@link Ring#of}.
     */
    private static final class Preferences {
        private static final int[] NOBODY = new int[0];

        private final int[][] ofAll;
        private final Map<String, int[][]> byDatacenter = new HashMap<>();
        private final BitSet lost = new BitSet();
        private final Set<Flaw> flaws;

        Preferences(Topology topology, Set<Flaw> flaws) {
            this.flaws = flaws;
            topology.transition().lostIds().forEach(id -> lost.set(topology.indexOf(id)));
            ofAll = topology.preferences("");
            for (DatacenterRing ring : topology.datacenterRings()) {
                byDatacenter.put(ring.datacenter(), topology.preferences(ring.datacenter()));
            }
        }

        /** By partition. */
        int[][] ofAll() {
            return ofAll;
        }

        ReplicaSet.Listed list(Replication replication, int partition) {
            ReplicaSet.Listed all = listWithLost(replication, partition);
            ReplicaSet.Listed left = lost.isEmpty() ? all : all.without(lost);
            return flaws.contains(Flaw.SURVIVORS_COUNT_MAJORITY)
                    ? new ReplicaSet.Listed(left.preference(), left.replicas(), Math.min(1, left.majorityMin()))
                    : left;
        }

        private ReplicaSet.Listed listWithLost(Replication replication, int partition) {
            if (!replication.isPerDatacenter()) {
                int[] preference = ofAll[partition];
                return new ReplicaSet.Listed(preference, Math.min(replication.count(), preference.length), 0);
            }
            List<Replication.Share> shares = replication.shares();
            List<int[]> lists = new ArrayList<>();
            int[] counts = new int[shares.size()];
            int[] joined = new int[Ring.MAX_PREFERENCE];
            int replicas = 0;
            for (int i = 0; i < shares.size(); i++) {
                Replication.Share share = shares.get((i + partition) % shares.size());
                int[][] partitionsOfIt = byDatacenter.get(share.datacenter());
                int[] list = partitionsOfIt == null ? NOBODY : partitionsOfIt[partition];
                lists.add(list);
                counts[i] = Math.min(share.count(), list.length);
                System.arraycopy(list, 0, joined, replicas, counts[i]);
                replicas += counts[i];
            }
            int size = replicas;
            for (int i = 0; i < counts.length; i++) {
                int more = Math.min(lists.get(i).length - counts[i], joined.length - size);
                System.arraycopy(lists.get(i), counts[i], joined, size, more);
                size += more;
            }
            return new ReplicaSet.Listed(Arrays.copyOf(joined, size), replicas, 0);
        }
    }
}
