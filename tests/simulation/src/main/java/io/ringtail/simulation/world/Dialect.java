package io.ringtail.simulation.world;

import io.ringtail.cluster.message.ProtocolVersion;

/** What a node says about versions of the node protocol in a handshake. Confined to the world's thread. */
public interface Dialect {
    int newest();

    /** The version that the node's cluster has reached. An older node gets no link. */
    default int oldest() {
        return ProtocolVersion.OLDEST;
    }

    /** Another node has named its oldest version. */
    default void heard(long memberId, int oldest) {}
}
