package io.ringtail.server.peer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages of a connection, in plain and in {@linkplain CompressedFrames compressed} frames. A second
 * {@link FrameReader} gets the expanded pieces one at a time, so both kinds have the same bounds of size and memory.
 *
 * <p>One per connection. Confined to its event loop.
 */
final class ExpandingReader {
    private final ReceiveMemory memory;
    private final FrameReader wire;
    /** Null while the peer may not compress. */
    private @Nullable FrameReader expanded;

    ExpandingReader(ReceiveMemory memory) {
        this.memory = memory;
        wire = new FrameReader(memory, Handshake.MESSAGE_SIZE_MAX);
    }

    /** The handshake is done. */
    void establish(int messageSizeMax, boolean takesCompressed) {
        wire.payloadSizeMax(messageSizeMax);
        expanded = takesCompressed ? new FrameReader(memory, messageSizeMax) : null;
    }

    void feed(ByteBuf in) {
        wire.feed(in);
    }

    /** Returns the reader whose payload is the next message; null if that lacks bytes or memory. */
    @Nullable
    FrameReader next() {
        FrameReader inner = expanded;
        if (inner == null) {
            return wire.next() ? wire : null;
        }
        while (!inner.next()) {
            if (inner.awaitsMemory() || !wire.next()) {
                return null;
            }
            if (isCompressed(wire)) {
                inner.feedCompressed(wire.payload(), wire.payloadOffset(), wire.payloadSize());
            } else if (inner.bufferedBytes() == 0) {
                return wire;
            } else {
                throw new FrameException("a plain frame inside a compressed message");
            }
        }
        if (isCompressed(inner)) {
            throw new FrameException("a frame that is compressed twice");
        }
        return inner;
    }

    private static boolean isCompressed(FrameReader frame) {
        return frame.payload()[frame.payloadOffset()] == Frames.COMPRESSED;
    }

    /** The reader that waits for memory, or else a reader that has bytes left, if there is any. */
    FrameReader unfinished() {
        return expanded != null && (expanded.awaitsMemory() || wire.bufferedBytes() == 0) ? expanded : wire;
    }

    void close() {
        wire.close();
        if (expanded != null) {
            expanded.close();
        }
    }
}
