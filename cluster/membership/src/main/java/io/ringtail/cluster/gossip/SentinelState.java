package io.ringtail.cluster.gossip;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/**
 * What a node tells so that all Sentinels name the same node. Immutable.
 *
 * @param port of its Sentinel; 0 for none
 * @param tlsPort where it serves clients with TLS; 0 for nowhere
 * @param servingSinceMillis by its clock, since when it can serve without a break; 0 while it cannot
 */
public record SentinelState(int port, int tlsPort, long servingSinceMillis) {
    /** Of a node that is no Sentinel, or too old to tell. */
    public static final SentinelState NONE = new SentinelState(0, 0, 0);

    static final int SIZE_LIMIT = 3 * Numbers.SIZE_LIMIT;

    void write(MessageWriter out) {
        Numbers.write(out, port);
        if (port != 0) {
            Numbers.write(out, tlsPort);
            Numbers.write(out, servingSinceMillis);
        }
    }

    static SentinelState read(MessageReader in) {
        int port = readPort(in);
        return port == 0 ? NONE : new SentinelState(port, readPort(in), Numbers.read(in));
    }

    static int readPort(MessageReader in) {
        long port = Numbers.read(in);
        if (port < 0 || port > 65_535) {
            throw new MalformedMessageException("port " + port + " in a member's state");
        }
        return (int) port;
    }
}
