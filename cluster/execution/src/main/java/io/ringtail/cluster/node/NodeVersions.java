package io.ringtail.cluster.node;

import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.membership.ClusterVersion;
import io.ringtail.cluster.membership.SpokenVersions;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Calls;
import java.io.IOException;

/**
 * Follows which version of the node protocol the cluster has reached, and tells the members and the disk. Confined to the
 * control loop, but for the methods that {@link ClusterNode} passes on to it.
 */
final class NodeVersions {
    private final ClusterNode node;
    private final ClusterNode.Place place;
    private final Gossiper gossiper;
    private final long selfId;
    private final ClusterVersion clusterVersion;
    private final SpokenVersions versions;
    /** What the listener was told last; 0 while this node is alone. */
    private int toldVersion;

    private boolean stopped;

    NodeVersions(ClusterNode node, ClusterNode.Place place, Gossiper gossiper, Calls calls) {
        this.node = node;
        this.place = place;
        this.gossiper = gossiper;
        selfId = node.selfId();
        clusterVersion = new ClusterVersion(
                node.options().protocolVersion(), () -> place.loop().execute(this::followVersions));
        versions = spokenVersions(calls);
    }

    ClusterVersion clusterVersion() {
        return clusterVersion;
    }

    /** As the control loop knows them. */
    SpokenVersions spoken() {
        return versions;
    }

    void stop() {
        stopped = true;
    }

    /** What one loop knows of the members' versions. Gossip also tells of members to which there is no link. */
    SpokenVersions spokenVersions(Calls ofLoop) {
        return new SpokenVersions(
                selfId,
                clusterVersion,
                id -> node.liveness().isDown(id),
                id -> Math.max(ofLoop.version(id), node.liveness().protocolVersionOf(id)));
    }

    void followVersions() {
        Topology topology = node.ring().topology();
        if (stopped || topology.shutsOut(selfId)) {
            return;
        }
        if (topology.hasOnly(selfId)) {
            clusterVersion.ofOnlyMember(node.isMember() && !place.store().isEmpty());
            toldVersion = 0;
            return;
        }
        if (clusterVersion.reached() < clusterVersion.newest()) {
            versions.follow(topology);
        }
        int reached = clusterVersion.reached();
        if (reached == toldVersion) {
            return;
        }
        if (toldVersion != 0 && versions.spokenByAll(topology) < reached) {
            // The cluster has left a member behind. The others cannot see that, so a new handshake tells them.
            topology.members().stream()
                    .filter(member -> member.id() != selfId && !gossiper.isDown(member.id()))
                    .forEach(member -> place.links().contact(member.host(), member.nodePort()));
        }
        try {
            place.membershipListener().versionReached(topology, reached);
            toldVersion = reached;
        } catch (IOException e) {
            // It is tried again in a second.
            place.storeListener().backgroundFailure("write of the cluster's version", e);
        }
    }

    void heardOfVersion(long clusterId, long memberId, int oldest) {
        Topology topology = node.ring().topology();
        if (topology.clusterId() == clusterId && topology.indexOf(memberId) >= 0) {
            clusterVersion.raise(oldest);
        }
    }

    boolean allSpeak(int version) {
        return (node.isAlone() ? clusterVersion.newest() : clusterVersion.reached()) >= version;
    }
}
