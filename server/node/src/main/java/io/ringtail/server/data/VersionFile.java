package io.ringtail.server.data;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.DataGuard;
import io.ringtail.engine.Store;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The file {@code cluster-version}: the version of the node protocol that this node's cluster has reached;
 * {@code docs/formats/cluster-version.md} has the bytes. Confined to the control loop, which a change blocks for two
 * syncs. That happens once for each upgrade.
 */
public final class VersionFile {
    private static final int SIZE = Long.BYTES + Short.BYTES;

    private final NodeFile file;
    private final List<Store> stores;
    private long clusterId;
    private int version = ProtocolVersion.OLDEST;

    /** @param stores get the version too, in this order */
    VersionFile(NodeFile file, List<Store> stores) {
        this.stores = stores;
        this.file = file;
    }

    /** For the directory of a restored node, whose data this program has written. */
    public static void write(FileSystem files, Path directory, long nodeId, long clusterId) throws IOException {
        new VersionFile(NodeFile.clusterVersion(files, directory, nodeId), List.of())
                .keep(clusterId, ProtocolVersion.NEWEST);
    }

    /** Called once, before the node starts. */
    void load() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(file.read());
        if (content.remaining() == SIZE) {
            clusterId = content.getLong();
            version = Short.toUnsignedInt(content.getShort());
        } else if (content.hasRemaining()) {
            throw new CorruptionException(
                    file.directory().resolve(file.name()),
                    0,
                    "a cluster's version of " + content.remaining() + " bytes");
        }
    }

    /** What is remembered of a cluster; the oldest version if the file is about another. */
    int versionOf(long cluster) {
        return cluster == clusterId ? version : ProtocolVersion.OLDEST;
    }

    /** Keeps the programs away from the stores that cannot read what this node may write under a topology. */
    void guardStores(Topology topology) {
        DataGuard.mark(
                stores, topology.hasOnly(file.nodeId()) ? ProtocolVersion.NEWEST : versionOf(topology.clusterId()));
    }

    void keep(long cluster, int reached) throws IOException {
        DataGuard.mark(stores, reached);
        file.write(ByteBuffer.allocate(SIZE)
                .putLong(cluster)
                .putShort((short) reached)
                .array());
        clusterId = cluster;
        version = reached;
    }
}
