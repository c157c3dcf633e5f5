package io.ringtail.server.data;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.io.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file {@code cluster-version}: the version of the node protocol that this node's cluster has reached;
 * {@code docs/formats/cluster-version.md} has the bytes. Confined to the control loop, which a change blocks for two
 * syncs. That happens once for each upgrade.
 */
final class VersionFile {
    private static final int SIZE = Long.BYTES + Short.BYTES;

    private final NodeFile file;
    private long clusterId;
    private int version = ProtocolVersion.OLDEST;

    VersionFile(NodeFile file) {
        this.file = file;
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

    void keep(long cluster, int reached) throws IOException {
        file.write(ByteBuffer.allocate(SIZE)
                .putLong(cluster)
                .putShort((short) reached)
                .array());
        clusterId = cluster;
        version = reached;
    }
}
