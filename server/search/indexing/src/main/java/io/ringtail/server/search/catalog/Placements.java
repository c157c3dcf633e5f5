package io.ringtail.server.search.catalog;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.server.config.ByteText;
import io.ringtail.server.search.catalog.IndexPlacement.ReplicaGroup;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Works out the {@link IndexPlacement} of indexes, and keeps the groups of the present ring. Safe for concurrent use.
 */
public final class Placements {
    public static final String MIXED =
            "ERR the prefixes of an index must lie in keyspaces that have the same replication factor";

    private record OfRing(Ring ring, Map<Replication, List<ReplicaGroup>> groups) {}

    private volatile @Nullable OfRing known;

    /** Null if the keyspaces of the prefixes are replicated in different ways. */
    public @Nullable IndexPlacement of(Ring ring, List<byte[]> prefixes) {
        List<Keyspace> keyspaces = keyspacesOf(ring, prefixes);
        Replication replication = keyspaces.getFirst().replication();
        if (keyspaces.stream().anyMatch(each -> !each.replication().equals(replication))) {
            return null;
        }
        OfRing ofRing = known;
        if (ofRing == null || ofRing.ring != ring) {
            ofRing = new OfRing(ring, new ConcurrentHashMap<>());
            known = ofRing;
        }
        List<ReplicaGroup> groups = ofRing.groups.computeIfAbsent(replication, _ -> groupsOf(ring, replication));
        return new IndexPlacement(ring, keyspaces, partitionsOf(ring, prefixes), groups);
    }

    /** The partitions in which a member is a replica of keys with some prefixes, or becomes one. */
    public static BitSet storedBy(long memberId, Ring ring, List<byte[]> prefixes) {
        int member = ring.topology().indexOf(memberId);
        BitSet partitions = new BitSet();
        for (Keyspace keyspace : keyspacesOf(ring, prefixes)) {
            IntStream.range(0, ring.topology().partitions())
                    .filter(partition ->
                            member >= 0 && ring.replicasOf(keyspace, partition).contains(member))
                    .forEach(partitions::set);
        }
        return partitions;
    }

    /** The keyspaces that keys with some prefixes may belong to. */
    public static List<Keyspace> keyspacesOf(Ring ring, List<byte[]> prefixes) {
        List<Keyspace> all = ring.topology().keyspaces();
        if (all.size() == 1) {
            return all;
        }
        Set<Keyspace> found = new LinkedHashSet<>();
        prefixes.forEach(prefix -> found.add(ring.keyspace(prefix, 0, prefix.length)));
        for (Keyspace keyspace : all) {
            String inner = IndexEntry.text(ByteText.bytes(keyspace.prefix()));
            if (prefixes.stream().anyMatch(prefix -> inner.startsWith(IndexEntry.text(prefix)))) {
                found.add(keyspace);
            }
        }
        return List.copyOf(found);
    }

    /** A prefix with a hash tag has all its keys in one slot. */
    private static BitSet partitionsOf(Ring ring, List<byte[]> prefixes) {
        BitSet partitions = new BitSet();
        for (byte[] prefix : prefixes) {
            if (HashSlot.hasTag(prefix, 0, prefix.length)) {
                partitions.set(ring.topology().partitionOf(HashSlot.firstToken(HashSlot.of(prefix, 0, prefix.length))));
            } else {
                partitions.set(0, ring.topology().partitions());
            }
        }
        return partitions;
    }

    private static List<ReplicaGroup> groupsOf(Ring ring, Replication replication) {
        Map<Integer, ReplicaGroup> groups = new TreeMap<>();
        for (int partition = 0; partition < ring.topology().partitions(); partition++) {
            ReplicaSet replicas = ring.replicasOf(replication, partition);
            groups.computeIfAbsent(replicas.index(), _ -> new ReplicaGroup(replicas, new BitSet()))
                    .partitions()
                    .set(partition);
        }
        return List.copyOf(groups.values());
    }
}
