package io.ringtail.server.data;

import io.ringtail.cluster.membership.MembershipListener;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.loop.TroubleLog;
import io.ringtail.server.peer.PeerNetwork;
import java.io.IOException;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the log what happens to the node's membership, and has new handshakes say which cluster it belongs to.
 * Called on the control loop.
 */
final class MembershipEvents implements MembershipListener {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipEvents.class);
    private static final String TOPOLOGY_FILE =
            "the topology file cannot be written; this node takes no part in changes of the topology until it can";

    private final long selfId;
    private final PeerNetwork network;
    private final HostProcess process;
    private final FirstChange firstChange;
    private final VersionFile versionFile;
    private final Consumer<String> refused;
    private final TroubleLog troubles = new TroubleLog(LOG);
    private final Eviction configured;

    MembershipEvents(
            long selfId,
            PeerNetwork network,
            HostProcess process,
            FirstChange firstChange,
            VersionFile versionFile,
            Consumer<String> refused,
            Eviction configured) {
        this.versionFile = versionFile;
        this.configured = configured;
        this.selfId = selfId;
        this.network = network;
        this.process = process;
        this.firstChange = firstChange;
        this.refused = refused;
    }

    @Override
    public void joined(Topology topology) {
        versionFile.guardStores(topology);
        network.clusterId(topology.clusterId());
        LOG.info("member of {}", describe(topology));
        ConfiguredEviction.tell(configured, topology.keyspaces().getFirst().eviction());
        if (!Placement.ownsAny(topology, selfId)) {
            // Others have the data, and clients. Nobody waits for this node to be fast.
            process.compilersGiveWay();
        }
    }

    @Override
    public void refused(String reason) {
        LOG.error("not let into the cluster, and will not be until it is configured otherwise: {}", reason);
        refused.accept(reason);
    }

    @Override
    public void epochBegan(Topology topology) {
        versionFile.guardStores(topology);
        firstChange.epochBegan(topology);
        troubles.isOver(TOPOLOGY_FILE);
        LOG.info("now in {}", describe(topology));
    }

    @Override
    public int rememberedVersion(Topology topology) {
        return versionFile.versionOf(topology.clusterId());
    }

    @Override
    public void versionReached(Topology topology, int version) throws IOException {
        if (version != versionFile.versionOf(topology.clusterId())) {
            versionFile.keep(topology.clusterId(), version);
            LOG.info("the cluster has reached version {} of the protocol, and takes no older node", version);
        }
    }

    @Override
    public void forgotten(Topology topology) {
        LOG.warn("no member any more of {}: another node has removed this one", describe(topology));
        refused.accept("this node was removed from its cluster");
    }

    @Override
    public void seceded(Topology own) {
        versionFile.guardStores(own);
        network.clusterId(own.clusterId());
        network.closeIncoming();
        LOG.warn("recovered: this node is a new cluster of its own, and refuses the members of the old one");
    }

    @Override
    public void refusedAnother(long memberId, String reason) {
        troubles.warn(String.format(Locale.ROOT, "node %012x was not let in", memberId), reason);
    }

    @Override
    public void joining(Seed by) {
        // Those that let it in make links to it, maybe before they have told it.
        network.clusterId(0);
        LOG.info("asks {} to be let into its cluster, and takes no data until then", by);
    }

    @Override
    public void staysAlone(Topology own, String reason) {
        network.clusterId(own.clusterId());
        LOG.warn("not let into another cluster, and goes on in its own: {}", reason);
    }

    @Override
    public void heardOfOtherCluster(long memberId, long clusterId) {
        troubles.warn(String.format(Locale.ROOT, "node %012x belongs to another cluster of the same name", memberId),
                Long.toHexString(clusterId));
    }

    @Override
    public void topologyFileFailed(IOException cause) {
        troubles.warn(TOPOLOGY_FILE, cause.toString());
    }

    private static String describe(Topology topology) {
        return "cluster '" + topology.clusterName() + "', epoch " + topology.epoch() + ", "
                + topology.members().size() + " members";
    }
}
