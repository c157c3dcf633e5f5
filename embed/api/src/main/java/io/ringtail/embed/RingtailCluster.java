package io.ringtail.embed;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Several nodes in this process that form one cluster. Each node serves every key; three nodes have a copy of each key.
 * To the other nodes a node that is {@linkplain Ringtail#close closed} has failed: so a program can be tested with a
 * node lost.
 *
 * <p>Safe for concurrent use.
 */
public final class RingtailCluster implements AutoCloseable {
    private final List<Ringtail> nodes;

    RingtailCluster(List<Ringtail> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** All nodes, those that were closed included. */
    public List<Ringtail> nodes() {
        return nodes;
    }

    /** A node by its index, from 0. */
    public Ringtail node(int index) {
        return nodes.get(index);
    }

    /** The addresses that clients connect to, clients that know Redis Cluster included. */
    public Set<InetSocketAddress> addresses() {
        return nodes.stream().map(Ringtail::address).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Deletes all keys of all databases.
     *
     * @throws RingtailException when all nodes refuse, or are closed
     */
    public void clear() {
        RingtailException failure = null;
        for (Ringtail node : nodes) {
            try {
                node.clear();
                return;
            } catch (RingtailException e) {
                failure = e;
            }
        }
        throw new RingtailException("no node can clear the cluster", failure);
    }

    /** Closes each node, whatever becomes of the others. Again without effect. */
    @Override
    public void close() {
        List<RingtailException> failures = new ArrayList<>();
        for (Ringtail node : nodes) {
            try {
                node.close();
            } catch (RingtailException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            RingtailException first = failures.getFirst();
            failures.stream().skip(1).forEach(first::addSuppressed);
            throw first;
        }
    }
}
