package io.ringtail.server.peer;

import java.nio.ByteBuffer;

/**
 * Names the event loop at one end of a connection, in the handshake. Immutable.
 *
 * @param process random for each start of the node. The ids of requests begin anew at a start, so an answer for the
 *     process before must never reach this one
 * @param number from 0 on
 */
record LoopName(long process, int number) {
    static final int SIZE = 10;

    static LoopName read(ByteBuffer in) {
        return new LoopName(in.getLong(), in.getShort() & 0xFFFF);
    }

    void write(ByteBuffer out) {
        out.putLong(process).putShort((short) number);
    }
}
