package io.ringtail.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.ringtail.server.loop.DirectSocket;
import java.io.IOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What waits to be sent on one connection. The frames of a turn are appended to one buffer, and {@link #flush} writes
 * them together; more than {@value #CHUNK_SIZE} bytes go on in further buffers of the same write.
 *
 * <p>Confined to the connection's event loop. Owns the buffer that is being filled; those before it are the channel's.
 */
final class SendQueue {
    static final int CHUNK_SIZE = 256 << 10;
    private static final int SMALLEST_CHUNK = 512;
    /** A smaller turn gains too little. The last message of a handshake is smaller, and has to stay plain. */
    private static final int COMPRESSED_BYTES_MIN = 256;

    /** A buffer up to this size serves the next turn too, if the socket has taken all of it. */
    private static final int KEPT_BYTES_MAX = 32 << 10;

    private final Channel channel;
    private final DirectSocket socket;
    private final CRC32C crc = new CRC32C();
    private @Nullable ByteBuf filling;
    private int firstCapacity = SMALLEST_CHUNK;
    private int messages;
    private long appendedBytes;
    private long turnBytes;
    /** How much smaller compression has made this turn so far. */
    private long savedBytes;
    /** Null unless this turn is compressed. */
    private PeerMetrics.@Nullable Link compressionCounts;

    /** @param isPlain false with TLS */
    SendQueue(Channel channel, boolean isPlain) {
        this.channel = channel;
        socket = new DirectSocket(channel, isPlain);
    }

    /** Has the frames up to the next {@link #flush} compressed. To be called before the first of them. */
    void compressTurn(PeerMetrics.Link counts) {
        compressionCounts = counts;
    }

    /** Appends a frame. When this throws, part of it may have been queued, and the connection is of no use any more. */
    void append(byte[] payload, int offset, int size) {
        crc.reset();
        crc.update(payload, offset, size);
        ByteBuf buffer = room(Frames.HEADER_SIZE);
        buffer.writeInt(size).writeInt((int) crc.getValue());
        int from = offset;
        int rest = size;
        while (rest > 0) {
            buffer = room(1);
            int count = Math.min(rest, buffer.maxWritableBytes());
            buffer.writeBytes(payload, from, count);
            from += count;
            rest -= count;
        }
        messages++;
        turnBytes += Frames.HEADER_SIZE + size;
        appendedBytes += Frames.HEADER_SIZE + size;
    }

    private ByteBuf room(int count) {
        ByteBuf buffer = filling;
        if (buffer != null && buffer.maxWritableBytes() < count) {
            filling = null;
            write(buffer, compressionCounts);
            buffer = null;
        }
        if (buffer == null) {
            buffer = channel.alloc().directBuffer(firstCapacity, CHUNK_SIZE);
            filling = buffer;
        }
        return buffer;
    }

    /** Hands a buffer to the channel; compressed if there are counts for that. */
    private void write(ByteBuf buffer, PeerMetrics.@Nullable Link counts) {
        if (counts == null) {
            channel.write(buffer, channel.voidPromise());
            return;
        }
        int before = buffer.readableBytes();
        int after = 0;
        try {
            while (buffer.isReadable()) {
                ByteBuf frame = CompressedFrames.compressPiece(buffer, crc);
                after += frame.readableBytes();
                channel.write(frame, channel.voidPromise());
            }
        } finally {
            buffer.release();
        }
        counts.bytesBeforeCompression.add(before);
        counts.bytesAfterCompression.add(after);
        savedBytes += before - after;
        appendedBytes -= before - after;
    }

    /** Bytes that the system has not taken yet. */
    long queuedBytes() {
        ByteBuf buffer = filling;
        return backlogBytes() + (buffer == null ? 0 : buffer.readableBytes());
    }

    /** The part of them that the channel has been given. */
    long backlogBytes() {
        return socket.pendingBytes();
    }

    /** Bytes appended since the connection began, less what compression has saved. */
    long appendedBytes() {
        return appendedBytes;
    }

    /** Messages appended since the last {@link #flush}. */
    int messages() {
        return messages;
    }

    /** Bytes appended since the last {@link #flush}. */
    long turnBytes() {
        return turnBytes;
    }

    /** Writes what was appended since the last time, in one piece. Returns how many bytes that took. */
    long flush() {
        PeerMetrics.Link counts = turnBytes < COMPRESSED_BYTES_MIN ? null : compressionCounts;
        ByteBuf buffer = turnBytes == 0 || (counts == null && trySendAll()) ? null : filling;
        if (buffer != null) {
            filling = null;
            write(buffer, counts);
        }
        long writtenBytes = turnBytes - savedBytes;
        // The next turn will be about as large as this one: its buffer need not grow by and by.
        firstCapacity = (int) Math.clamp(Long.highestOneBit(turnBytes) * 2, SMALLEST_CHUNK, CHUNK_SIZE);
        messages = 0;
        turnBytes = 0;
        savedBytes = 0;
        compressionCounts = null;
        if (buffer != null) {
            channel.flush();
        }
        return writtenBytes;
    }

    /** Sends what the socket takes at once of the buffer that is being filled. Returns whether that was all. */
    private boolean trySendAll() {
        ByteBuf buffer = filling;
        if (buffer == null || buffer.capacity() > KEPT_BYTES_MAX || !socket.isClear()) {
            return false;
        }
        try {
            int ignored = socket.trySend(buffer);
        } catch (IOException e) {
            // The channel meets the broken connection too, and ends it.
            return false;
        }
        if (buffer.isReadable()) {
            return false;
        }
        buffer.clear();
        return true;
    }

    /** Gives back a buffer that is only kept for later turns. */
    void trim() {
        if (turnBytes == 0) {
            close();
        }
    }

    /** Drops what has not been written. */
    void close() {
        ByteBuf buffer = filling;
        filling = null;
        if (buffer != null) {
            buffer.release();
        }
    }
}
