package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import org.jspecify.annotations.Nullable;

/**
 * The body of a DECIDED and of its answer: how far a node is. Immutable.
 *
 * <pre>
 *   cluster id (8) · epoch (8) · flags (1) · [ version of the catalog (8) ] · [ topology ]
 * </pre>
 */
record DecidedMessage(
        long clusterId,
        long epoch,
        long catalogVersion,
        @Nullable Topology topology) {
    private static final int HAS_TOPOLOGY = 1;
    private static final int HAS_CATALOG_VERSION = 2;

    /**
     * @param version of the protocol that the reader speaks. What it could not read is not sent, and it goes without
     *     until it is upgraded
     */
    static DecidedMessage of(Topology own, boolean isWhole, int version) {
        return new DecidedMessage(
                own.clusterId(),
                own.epoch(),
                version >= ProtocolVersion.SEARCH ? own.catalog().version() : 0,
                isWhole && TopologyCodec.versionOf(own) <= version ? own : null);
    }

    /** See {@link Topology#revision}. */
    long revision() {
        return epoch + catalogVersion;
    }

    void write(MessageWriter out) {
        out.writeLong(clusterId).writeLong(epoch);
        out.writeByte((topology == null ? 0 : HAS_TOPOLOGY) | (catalogVersion == 0 ? 0 : HAS_CATALOG_VERSION));
        if (catalogVersion != 0) {
            out.writeLong(catalogVersion);
        }
        if (topology != null) {
            TopologyCodec.write(out, topology);
        }
    }

    static DecidedMessage read(MessageReader in) {
        long clusterId = in.readLong();
        long epoch = in.readLong();
        int flags = in.readByte();
        if (flags > (HAS_TOPOLOGY | HAS_CATALOG_VERSION)) {
            throw new MalformedMessageException("a decision with flags " + flags);
        }
        long catalogVersion = (flags & HAS_CATALOG_VERSION) == 0 ? 0 : in.readLong();
        Topology topology = (flags & HAS_TOPOLOGY) == 0 ? null : TopologyCodec.read(in);
        in.finish();
        return new DecidedMessage(clusterId, epoch, catalogVersion, topology);
    }
}
