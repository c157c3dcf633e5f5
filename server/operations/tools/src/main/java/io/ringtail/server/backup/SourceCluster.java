package io.ringtail.server.backup;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.remote.Endpoint;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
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

    private final BackupNetwork network;

    /**
     * @param known where to look first. The other members are looked for at the addresses that they announce. With TLS
     *     their ports are taken to be as far from the announced ones as that of the first is
     */
    SourceCluster(BackupNetwork network, Collection<Endpoint> known, boolean onlyFirst) throws IOException {
        this.network = network;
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
            node = new SourceNode(network, endpoint);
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

    /** Whether these nodes have every acknowledged write that any member still has. */
    boolean isWhole() throws IOException {
        if (topology.members().stream().allMatch(member -> nodes.containsKey(member.id()))) {
            return true;
        }
        Set<Long> remembering = new HashSet<>();
        for (SourceNode node : nodes.values()) {
            if (!node.hasAmnesia()) {
                remembering.add(node.id);
            }
        }
        boolean isWhole = haveAllWrites(remembering, topology);
        if (!isWhole && remembering.size() < nodes.size()) {
            failures.add("a node is still catching up after a power cut, or on a copy of its data");
        }
        return isWhole;
    }

    /** Whether a member that a topology lacks may have come and gone since. */
    boolean hasHadTurnoverSince(Topology earlier) throws IOException {
        if (topology.epoch() != earlier.epoch()) {
            for (SourceNode node : nodes.values()) {
                if (node.turnoverEpoch() > earlier.epoch()) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Those of the copies whose logs can be brought up to a moment, with the segments for that.
     *
     * <p>The nodes cannot list their logs at one instant, so they are asked in rounds. The first round moves all clocks
     * past the moment. By then a majority has stored each entry that an entry up to the moment builds on. The next
     * round marks where the records of the backup end. The last round lists logs that have the whole entry of each such
     * record.
     */
    List<NodeCopy> withLogs(List<NodeCopy> copies, long millis) throws IOException {
        List<NodeCopy> first = listLogs(copies, millis);
        if (topology.members().size() == 1) {
            return first;
        }
        // Logs that stand still are of one instant. They need no mark, so an idle cluster adds nothing to its backup.
        if (first.size() == topology.members().size() && first.equals(listLogs(copies, millis))) {
            return first;
        }
        for (SourceNode node : nodes.values()) {
            node.markEnd(millis);
        }
        return listLogs(copies, millis);
    }

    private List<NodeCopy> listLogs(List<NodeCopy> copies, long millis) throws IOException {
        List<NodeCopy> longer = new ArrayList<>();
        for (NodeCopy copy : copies) {
            SourceNode node = nodes.get(copy.nodeId());
            NodeCopy next = node == null ? null : node.withLog(copy, millis);
            if (next != null) {
                longer.add(next);
            }
        }
        return longer;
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
                    if (missing.length >= Math.min(needed, keyspace.writeLevel().required(replicas.countBefore()))
                            || (replicas.survivorsNeeded() > 0
                                    && missing.length > replicas.countBefore() - replicas.survivorsNeeded())) {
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
