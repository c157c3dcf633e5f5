package io.ringtail.simulation;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.commitlog.SyncPolicy;

/**
 * What is installed on a machine, and how it is set up. Immutable.
 *
 * @param protocolVersion the newest version of the node protocol that it speaks
 * @param syncPolicy {@code appendfsync}
 * @param hasSearch whether it has the {@code FT.*} commands
 */
public record Program(int protocolVersion, SyncPolicy syncPolicy, boolean hasSearch) {
    /** The newest program, which loses nothing in a power cut. */
    public static final Program DURABLE = new Program(ProtocolVersion.NEWEST, SyncPolicy.ALWAYS);

    public Program(int protocolVersion, SyncPolicy syncPolicy) {
        this(protocolVersion, syncPolicy, false);
    }
}
