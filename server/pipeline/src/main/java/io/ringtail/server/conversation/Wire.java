package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * What a {@link Conversation} needs of its client's socket. Confined to the event loop, except {@link #close} and
 * {@link #isOpen}. It is an
 * interface so that conversations know no sockets.
 */
public interface Wire {
    /** The client's address, for people. */
    String peer();

    /** The address that the client has connected to. */
    String local();

    /** Whether the client has come by the Unix socket. Any thread may ask. */
    boolean isUnixSocket();

    ByteBufAllocator allocator();

    /** Takes over a buffer, to be sent with that of the next {@link #send}. */
    void write(ByteBuf replies);

    /** Takes over a buffer, and sends it behind what has been written. */
    void send(ByteBuf replies);

    /** Bytes that are written and not sent. */
    long pendingBytes();

    /** Bytes that are read and not passed on: the beginning of a TLS record. */
    default int undecodedBytes() {
        return 0;
    }

    /** Starts or stops passing on what the client sends. */
    void reads(boolean reads);

    /** Whether requests may be read: the client takes its replies, or has turned out to take none while it writes. */
    boolean mayRead();

    /** Whether requests may be answered, of which so many bytes have come. */
    boolean mayAnswer(int requestBytes);

    /** Replies have piled up. {@link Conversation#answerOn} is called when they go again, or have to be kept. */
    void watchReading();

    boolean isOpen();

    /** Closes at once; what was not sent is lost. */
    void close();

    /** @param lingers whether the client may read the last reply only after it has sent more */
    void closeWhenSent(boolean lingers);
}
