package io.ringtail.server.command.service;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.server.session.Session;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ClusterMap} of now, made anew only when it would come out another. One for a server. Safe for concurrent
 * use.
 */
public final class ClusterMaps {
    private final DataSource data;
    private volatile @Nullable ClusterMap last;
    private volatile int ownPort;
    private volatile String tcpAddress = ":0";

    public ClusterMaps(DataSource data) {
        this.data = data;
    }

    /** @param cluster that this server's node is a member of */
    public ClusterMap now(ClusterView cluster) {
        ClusterNode node = cluster.node();
        Ring ring = node.ring();
        byte[] states = ClusterMap.states(ring, node);
        int[] ports = ClusterMap.ports(ring, node.selfId(), node.clusterClientPort(), node.liveness());
        ClusterMap known = last;
        if (known != null && known.isOf(ring, states, ports)) {
            return known;
        }
        ClusterMap made = new ClusterMap(ring, node.selfId(), states, ports);
        last = made;
        return made;
    }

    /** Names the port of clients that know clusters. Not called if they share the port of all clients. */
    public void ownPortOfClusterClients(int port) {
        ownPort = port;
    }

    /** Names the TCP address that clients of the Unix socket are told. */
    public void tcpAddress(String hostAndPort) {
        tcpAddress = hostAndPort;
    }

    /** Where a client reaches this server by TCP, as {@code host:port}. */
    public String tcpAddressFor(Session session) {
        return session.connection().isUnixSocket() ? tcpAddress : session.local();
    }

    /** Whether a client is to behave as for a cluster: it has come by the port that only such clients use. */
    public boolean knowsClusters(@Nullable Session session) {
        return session != null && ownPort != 0 && data.cluster() != null && session.local().endsWith(":" + ownPort);
    }

    /**
     * The keys of the slots that this node is announced as the master of; null for all keys, when there is no other
     * node.
     */
    public @Nullable TokenRanges ownTokens() {
        ClusterView cluster = data.cluster();
        return cluster == null || !cluster.node().isMember() || cluster.node().isAlone()
                ? null
                : now(cluster).ownTokens();
    }
}
