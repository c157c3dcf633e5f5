package io.ringtail.server.loop;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a channel's socket past its pipeline and its queue. Nearly all that a turn sends fits into the socket at
 * once, and needs neither. Confined to the channel's event loop.
 */
public final class DirectSocket {
    private final Channel channel;

    /** Null where bytes have to pass the channel: with TLS, and without epoll. */
    private final @Nullable Socket socket;

    /** @param isPlain whether no handler of the channel changes what is written */
    public DirectSocket(Channel channel, boolean isPlain) {
        this.channel = channel;
        socket = isPlain && channel instanceof UnixChannel unix && unix.fd() instanceof Socket own ? own : null;
    }

    /** Bytes that the channel has been given, and that the system has not taken yet. */
    public long pendingBytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return pending == null ? 0 : pending.totalPendingWriteBytes();
    }

    /** Whether bytes may go past the channel now. */
    public boolean isClear() {
        return socket != null && pendingBytes() == 0 && channel.isActive();
    }

    /**
     * Sends what the system takes at once, skips it in the buffer and returns its size. The rest is for the channel.
     * Only while the socket {@linkplain #isClear is clear}.
     */
    public int trySend(ByteBuf bytes) throws IOException {
        if (socket == null || !bytes.hasMemoryAddress()) {
            return 0;
        }
        int sent = socket.sendAddress(bytes.memoryAddress(), bytes.readerIndex(), bytes.writerIndex());
        bytes.skipBytes(sent);
        return sent;
    }

    /** The same for bytes that may lie in the heap, where the system cannot read them. They pass the loop's buffer. */
    public int trySend(ByteBuf bytes, SharedReceiveBuffer shared) throws IOException {
        if (!bytes.hasArray() || !bytes.isReadable() || bytes.readableBytes() > SharedReceiveBuffer.SIZE) {
            return trySend(bytes);
        }
        ByteBuf copy = shared.take(channel.alloc());
        try {
            int sent = trySend(copy.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes()));
            bytes.skipBytes(sent);
            return sent;
        } finally {
            copy.release();
        }
    }
}
