package io.ringtail.server.sentinel;

import io.ringtail.cluster.gossip.SentinelState;
import io.ringtail.cluster.topology.Member;
import io.ringtail.server.command.service.NodeIds;

/** A node that is a Sentinel, as this one knows it. Immutable. */
record Instance(Member member, SentinelState state) {
    /** The ports of nodes differ with and without TLS. A client is told those that fit its own connection. */
    String dataPort(boolean isEncrypted) {
        return Integer.toString(isEncrypted && state.tlsPort() != 0 ? state.tlsPort() : member.clientPort());
    }

    /** Host and port as events have them. */
    String dataAddress(boolean isEncrypted) {
        return member.host() + " " + dataPort(isEncrypted);
    }

    String runId() {
        return NodeIds.longName(member.id());
    }
}
