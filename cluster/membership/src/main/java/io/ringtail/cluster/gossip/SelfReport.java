package io.ringtail.cluster.gossip;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;

/**
 * What a node can say of itself besides being alive. Immutable.
 *
 * @param epoch of the topology it goes by; 0 when it has none yet
 * @param keys in its store
 * @param bytes its store takes on disk
 * @param hintsWaiting for members that were down
 * @param operationsPerSecond of late
 * @param refusesWrites whether its disk is full or has failed
 * @param load what it tells only to those that understand it, as is {@code settled}
 * @param settled how far its data are settled
 * @param clusterClientPort where it serves clients that know clusters; 0 when it does not say, as before version 8 of
 * the protocol
 */
public record SelfReport(
        long epoch,
        long keys,
        long bytes,
        long hintsWaiting,
        long operationsPerSecond,
        boolean refusesWrites,
        NodeLoad load,
        Settled settled,
        int clusterClientPort,
        SentinelState sentinel) {
    private static final int MAX_PORT = 65_535;

    /** A node that has nothing yet. */
    public static final SelfReport EMPTY = new SelfReport(0, 0, 0, 0, 0, false);

    public SelfReport {
        if ((epoch | keys | bytes | hintsWaiting | operationsPerSecond) < 0) {
            throw new IllegalArgumentException("one of " + epoch + ", " + keys + ", " + bytes + ", "
                    + hintsWaiting + ", " + operationsPerSecond + " is negative");
        }
        if (clusterClientPort < 0 || clusterClientPort > MAX_PORT) {
            throw new IllegalArgumentException("port " + clusterClientPort);
        }
    }

    /** Of a node that does not tell its load. */
    public SelfReport(
            long epoch, long keys, long bytes, long hintsWaiting, long operationsPerSecond, boolean refusesWrites) {
        this(epoch, keys, bytes, hintsWaiting, operationsPerSecond, refusesWrites, NodeLoad.UNKNOWN);
    }

    /** Of a node that does not tell how far its data are settled. */
    public SelfReport(
            long epoch,
            long keys,
            long bytes,
            long hintsWaiting,
            long operationsPerSecond,
            boolean refusesWrites,
            NodeLoad load) {
        this(epoch, keys, bytes, hintsWaiting, operationsPerSecond, refusesWrites, load, Settled.NOTHING, 0,
                SentinelState.NONE);
    }

    /** Whether the two say the same of what others act on at once; figures may differ. */
    boolean sameButForFigures(SelfReport other) {
        return epoch == other.epoch
                && refusesWrites == other.refusesWrites
                && load.protocolVersion() == other.load.protocolVersion()
                && settled.closed() == other.settled.closed()
                && settled.whole() == other.settled.whole()
                && settled.cleanEpoch() == other.settled.cleanEpoch()
                && clusterClientPort == other.clusterClientPort
                && sentinel.equals(other.sentinel);
    }

    /** Others go by the version, so it is told even while there are no figures of the load. */
    public SelfReport withProtocolVersion(int version) {
        NodeLoad told = load.isKnown() ? load : new NodeLoad(version, 0, 0, 0, 0, 0, 0);
        return with(told, settled, clusterClientPort, sentinel);
    }

    public SelfReport withSettled(Settled other) {
        return with(load, other, clusterClientPort, sentinel);
    }

    public SelfReport withClusterClientPort(int port) {
        return with(load, settled, port, sentinel);
    }

    public SelfReport withSentinel(SentinelState other) {
        return with(load, settled, clusterClientPort, other);
    }

    private SelfReport with(NodeLoad otherLoad, Settled otherSettled, int port, SentinelState otherSentinel) {
        return new SelfReport(
                epoch, keys, bytes, hintsWaiting, operationsPerSecond, refusesWrites, otherLoad, otherSettled, port,
                otherSentinel);
    }

    /** @param version of the protocol that who reads it speaks */
    void write(MessageWriter out, int version) {
        Numbers.write(out, epoch);
        Numbers.write(out, keys);
        Numbers.write(out, bytes);
        Numbers.write(out, hintsWaiting);
        Numbers.write(out, operationsPerSecond);
        out.writeBoolean(refusesWrites);
        load.write(out);
        settled.write(out, version);
        if (version >= ProtocolVersion.CLUSTER_CLIENT_PORTS) {
            Numbers.write(out, clusterClientPort);
        }
        if (version >= ProtocolVersion.SENTINELS) {
            sentinel.write(out);
        }
    }

    /** @param version of the protocol that who wrote it spoke */
    static SelfReport read(MessageReader in, int version) {
        return new SelfReport(
                Numbers.read(in),
                Numbers.read(in),
                Numbers.read(in),
                Numbers.read(in),
                Numbers.read(in),
                in.readBoolean(),
                NodeLoad.read(in),
                Settled.read(in, version),
                version >= ProtocolVersion.CLUSTER_CLIENT_PORTS ? SentinelState.readPort(in) : 0,
                version >= ProtocolVersion.SENTINELS ? SentinelState.read(in) : SentinelState.NONE);
    }
}
