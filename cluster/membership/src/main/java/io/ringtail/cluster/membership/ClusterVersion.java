package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.ProtocolVersion;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The version of the node protocol that this node's cluster has reached. The cluster may hold records of that version,
 * so an older node is not let in, and nobody has to ask the members again before such a record is written.
 *
 * <p>{@link SpokenVersions} raises it. The server keeps it in a file, and names it in every handshake as the oldest
 * version that this node speaks. One for each node. Safe for concurrent use.
 *
 * <p>Invariant: it only falls while the node is alone and empty, because such a node may still join any cluster.
 */
public final class ClusterVersion {
    private final AtomicInteger reached = new AtomicInteger(ProtocolVersion.OLDEST);
    private final int newest;
    private final Runnable raised;

    /**
     * @param newest the newest version that this node speaks
     * @param raised called by the thread that has raised the version
     */
    public ClusterVersion(int newest, Runnable raised) {
        this.newest = newest;
        this.raised = raised;
    }

    /** The newest version that this node speaks. */
    public int newest() {
        return newest;
    }

    public int reached() {
        return reached.get();
    }

    /** Does nothing if the cluster is there already. */
    public void raise(int version) {
        if (reached.get() < version && reached.getAndAccumulate(version, Math::max) < version) {
            raised.run();
        }
    }

    /** This node is the only member. Whatever data it holds, this program may have written. */
    public void ofOnlyMember(boolean holdsData) {
        reached.set(holdsData ? newest : ProtocolVersion.OLDEST);
    }
}
