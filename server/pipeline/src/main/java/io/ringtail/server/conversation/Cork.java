package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringtail.cluster.transport.Alarm;
import io.ringtail.cluster.transport.Timers;

/**
 * Keeps the first replies of a pipeline in the wire until the others follow, as {@code TCP_CORK} does. So a pipeline
 * that takes several round trips between nodes is answered with one system call. Confined to the event loop.
 */
final class Cork {
    /** The later replies may be long in coming, as during an election. */
    static final long MILLIS_MAX = 50;

    /** So many bytes are worth a system call. */
    static final int BYTES_MAX = 16 << 10;

    private final Wire wire;
    private final Alarm timeIsUp;
    private boolean holdsAny;

    Cork(Wire wire, Timers timers) {
        this.wire = wire;
        timeIsUp = new Alarm(timers, this::release);
    }

    boolean holdsAny() {
        return holdsAny;
    }

    /** Takes over a buffer, and sends it behind all that is held. */
    void send(ByteBuf replies) {
        if (holdsAny) {
            holdsAny = false;
            timeIsUp.clear();
        }
        wire.send(replies);
    }

    /** Takes over a buffer, to be sent with later replies. */
    void hold(ByteBuf replies) {
        if (wire.pendingBytes() + replies.readableBytes() >= BYTES_MAX) {
            send(replies);
            return;
        }
        wire.write(replies);
        holdsAny = true;
        timeIsUp.ringWithin(MILLIS_MAX);
    }

    /** Sends what is held. */
    void release() {
        if (holdsAny && wire.isOpen()) {
            send(Unpooled.EMPTY_BUFFER);
        }
    }
}
