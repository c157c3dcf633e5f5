package io.ringtail.simulation.node;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.simulation.world.Dialect;
import java.util.function.Supplier;

/** The versions that a production node names in handshakes. Confined to the world's thread. */
record NodeDialect(Supplier<ClusterNode> node) implements Dialect {
    @Override
    public int newest() {
        return node.get().clusterVersion().newest();
    }

    @Override
    public int oldest() {
        return node.get().clusterVersion().reached();
    }

    @Override
    public void heard(long memberId, int oldest) {
        node.get().heardOfVersion(node.get().ring().topology().clusterId(), memberId, oldest);
    }
}
