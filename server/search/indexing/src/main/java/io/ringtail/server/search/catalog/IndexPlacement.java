package io.ringtail.server.search.catalog;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.engine.record.HashSlot;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * Which members keep the keys of one index, by one ring. Immutable; nobody changes the sets.
 *
 * @param keyspaces that its keys may belong to. They are all replicated in the same way
 * @param partitions in which its keys may lie
 */
public record IndexPlacement(Ring ring, List<Keyspace> keyspaces, BitSet partitions, List<ReplicaGroup> groups) {
    /** The partitions that have one set of replicas. */
    public record ReplicaGroup(ReplicaSet replicas, BitSet partitions) {}

    public Replication replication() {
        return keyspaces.getFirst().replication();
    }

    /** Those of its partitions whose replicas pass a test. */
    public BitSet partitionsWhere(Predicate<ReplicaSet> test) {
        BitSet found = new BitSet();
        for (ReplicaGroup group : groups) {
            if (test.test(group.replicas)) {
                found.or(group.partitions);
            }
        }
        found.and(partitions);
        return found;
    }

    /** The hash slots of some partitions. */
    public static BitSet slotsOf(Ring ring, BitSet partitions) {
        int slotsEach = HashSlot.COUNT / ring.topology().partitions();
        BitSet slots = new BitSet(HashSlot.COUNT);
        partitions.stream().forEach(partition -> slots.set(partition * slotsEach, (partition + 1) * slotsEach));
        return slots;
    }
}
