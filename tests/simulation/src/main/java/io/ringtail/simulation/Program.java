package io.ringtail.simulation;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.commitlog.SyncPolicy;

/**
 * What is installed on a machine, and how it is set up. Immutable.
 *
 * @param protocolVersion the newest version of the node protocol that it speaks
 * @param syncPolicy {@code appendfsync}
 * @param hasSearch whether it has the readers of change lists: the {@code FT.*} commands, and feeds
 */
public record Program(int protocolVersion, SyncPolicy syncPolicy, boolean hasSearch) {
    /** The newest program, which loses nothing in a power cut. */
    public static final Program DURABLE = new Program(ProtocolVersion.NEWEST, SyncPolicy.ALWAYS, false);

    /** In the smallest lists, positions break all the time. */
    private static final long[] LIST_BYTES = {2 << 10, 8 << 10, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20};

    /** {@code change-list-bytes-max} in the run of a seed. */
    public static long listBytes(long seed) {
        return LIST_BYTES[Math.floorMod(seed, LIST_BYTES.length)];
    }

    static boolean hasSmallLists(long seed) {
        return listBytes(seed) < LIST_BYTES[LIST_BYTES.length - 1];
    }
}
