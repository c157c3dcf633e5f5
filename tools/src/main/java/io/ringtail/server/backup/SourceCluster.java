package io.ringtail.server.backup;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.remote.Endpoint;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The members of a cluster that can be reached now, each with a connection. Confined to one thread. */
final class SourceCluster implements Closeable {
    final SortedMap<Long, SourceNode> nodes = new TreeMap<>();

    /** Why the others cannot be reached. */
    final Set<String> failures = new LinkedHashSet<>();

    /** Where members were found. */
    final List<Endpoint> endpoints = new ArrayList<>();

    final Topology topology;

    /**
     * @param known where to look first. The other members are looked for at the addresses that they announce. With TLS
     *     their ports are taken to be as far from the announced ones as that of the first is
     */
    SourceCluster(Collection<Endpoint> known, boolean onlyFirst) throws IOException {
        Topology told = null;
        long firstId = 0;
        for (Endpoint endpoint : known) {
            Topology of = told != null && onlyFirst ? null : connect(endpoint, told);
            if (told == null && of != null) {
                told = of;
                firstId = nodes.firstKey();
            }
        }
        if (told == null) {
            throw new IOException(String.join("; ", failures));
        }
        topology = told;
        Endpoint first = endpoints.getFirst();
        int shift = first.tls() == null ? 0 : first.port() - told.members().get(told.indexOf(firstId)).clientPort();
        for (Member member : told.members()) {
            Endpoint announced = first.at(member.host(), member.clientPort() + shift);
            if (!onlyFirst && !nodes.containsKey(member.id()) && !known.contains(announced)) {
                Topology ignored = connect(announced, told);
            }
        }
    }

    private @Nullable Topology connect(Endpoint endpoint, @Nullable Topology expected) throws IOException {
        SourceNode node = null;
        try {
            node = new SourceNode(endpoint);
            Topology told = node.state().topology();
            if (Objects.requireNonNullElse(expected, told).indexOf(node.id) < 0) {
                throw new IOException(endpoint + " is no member of the cluster");
            }
            if (nodes.putIfAbsent(node.id, node) == null) {
                endpoints.add(endpoint);
                return told;
            }
        } catch (IOException e) {
            failures.add(String.valueOf(e.getMessage()));
        }
        if (node != null) {
            node.close();
        }
        return null;
    }

    /** Whether some members have every write that was acknowledged at the level of its keyspace. */
    static boolean haveAllWrites(Set<Long> memberIds, Topology topology) {
        Ring ring = Ring.of(topology);
        for (Keyspace keyspace : topology.keyspaces()) {
            for (int partition = 0; partition < topology.partitions(); partition++) {
                ReplicaSet replicas = ring.replicasOf(keyspace, partition);
                long[] missing = Arrays.stream(replicas.preference())
                        .limit(keyspace.sloppy() ? Ring.MAX_PREFERENCE : replicas.countBefore())
                        .mapToLong(index -> topology.members().get(index).id())
                        .filter(id -> !memberIds.contains(id))
                        .toArray();
                for (long id : missing) {
                    int needed = replicas.requirement(keyspace.writeLevel(), ring.datacenterOf(id)).needed();
                    if (missing.length >= Math.min(needed, keyspace.writeLevel().required(replicas.countBefore()))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        IOException failure = null;
        for (SourceNode node : nodes.values()) {
            try {
                node.close();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
