package io.ringtail.server.search.replica;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.search.catalog.IndexPlacement;
import io.ringtail.server.search.catalog.Indexes;
import io.ringtail.server.search.catalog.Placements;
import io.ringtail.server.search.catalog.SearchIndex;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the repairs that prove partitions of a {@link FollowedList}, and forgets what a new ring or catalog has
 * disproved. Confined to the loop of {@link FollowedLists}.
 *
 * <p>A repair proves a position only if it begins after the position was noted.
 */
record PartitionProofs(ClusterNode node, Indexes indexes, Placements placements) {
    /** A failed repair loses the proof of no more partitions. */
    private static final int PARTITIONS_AT_ONCE = 256;

    /** Keeps only the indexes that are in force, and the partitions of which this node is a replica. */
    void retain(Ring ring, Collection<FollowedList> lists) {
        int self = ring.topology().indexOf(node.selfId());
        Map<Long, BitSet> kept = new HashMap<>();
        for (SearchIndex index : indexes.all()) {
            if (placements.of(ring, index.definition().prefixes()) instanceof IndexPlacement placement) {
                kept.put(index.id(), placement.partitionsWhere(replicas -> replicas.contains(self)));
            }
        }
        for (FollowedList list : lists) {
            list.proven.keySet().retainAll(kept.keySet());
            list.proven.forEach((indexId, partitions) -> partitions.and(kept.get(indexId)));
            list.isWhollyProven = false;
        }
    }

    /**
     * Begins a repair if anything is left to prove, and the replica is known to list the prefixes in question.
     *
     * @param told whether the repair has proven anything. It decides when the list may be proven again
     * @return false if it is waiting for the replica to list more prefixes
     */
    boolean advance(Ring ring, FollowedList list, Consumer<Boolean> told) {
        Map<Long, BitSet> lacking = new HashMap<>();
        Replication replication = null;
        boolean areAllListed = true;
        for (SearchIndex index : indexes.all()) {
            IndexPlacement placement = placements.of(ring, index.definition().prefixes());
            BitSet unproven = placement == null ? new BitSet() : unproven(placement, list, index.id());
            if (placement == null || unproven.isEmpty()) {
                continue;
            }
            if (list.watchVersion < index.id()) {
                areAllListed = false;
            } else if (replication == null || replication.equals(placement.replication())) {
                replication = placement.replication();
                lacking.put(index.id(), unproven);
            }
        }
        if (replication != null) {
            prove(ring, list, replication, lacking, told);
        }
        list.isWhollyProven = replication == null && areAllListed;
        return areAllListed;
    }

    /** A node that is still receiving a partition proves nothing of it, since that would copy it a second time. */
    private BitSet unproven(IndexPlacement placement, FollowedList list, long indexId) {
        Topology topology = placement.ring().topology();
        int self = topology.indexOf(node.selfId());
        int other = topology.indexOf(list.memberId);
        BitSet shared = placement.partitionsWhere(replicas -> replicas.isBefore(self) && replicas.contains(other));
        shared.andNot(list.provenOf(indexId));
        return shared;
    }

    private void prove(
            Ring ring, FollowedList list, Replication replication, Map<Long, BitSet> lacking, Consumer<Boolean> told) {
        BitSet partitions = new BitSet();
        lacking.values().forEach(partitions::or);
        BitSet some = new BitSet();
        partitions.stream().limit(PARTITIONS_AT_ONCE).forEach(some::set);
        lacking.values().forEach(unproven -> unproven.and(some));
        int breaks = list.breaks;
        list.isProving = true;
        boolean skipsRepair = node.options().flaws().contains(Flaw.POSITION_WITHOUT_REPAIR);
        node.antiEntropy()
                .fetchPartitions(list.memberId, ring, replication, skipsRepair ? new BitSet() : some, isWhole -> {
                    boolean isProof = isWhole && list.breaks == breaks && node.ring() == ring;
                    if (isProof) {
                        lacking.forEach(
                                (indexId, proven) -> list.provenOf(indexId).or(proven));
                    }
                    told.accept(isProof);
                });
    }
}
