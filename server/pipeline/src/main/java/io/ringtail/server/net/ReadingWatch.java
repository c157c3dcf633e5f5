package io.ringtail.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Tells a client that reads its replies slowly from one that reads none.
 *
 * <p>Many write a whole pipeline before they read the first reply. Were their requests not read any more once a
 * megabyte of replies waits, both sides would wait for ever. A client that does read is another matter: it is answered
 * as fast as it reads, and costs no more memory than that. So when replies have piled up it is watched: does the socket
 * take nothing for {@value #PATIENCE_MILLIS} ms, requests are read on, and answered when more than
 * {@value #UNANSWERED_BYTES} bytes of them have come, until it takes something again. The replies are kept, up to the
 * client's limit.
 *
 * <p>Made with the connection. Confined to its event loop.
 */
final class ReadingWatch {
    private static final long PATIENCE_MILLIS = 20;
    /**
     * Requests that wait unanswered while their client reads nothing: a client that has no more to say than that will
     * read, and the replies are better made then.
     */
    private static final int UNANSWERED_BYTES = 256 << 10;
    /** What Netty counts for each buffer that waits, beside its bytes. */
    private static final int ENTRY_BYTES = Integer.getInteger("io.netty.transport.outboundBufferEntrySizeOverhead", 96);

    private final Channel channel;
    private final Runnable whenSilent;
    private long written;
    private long takenBefore;
    private boolean isWatching;
    private boolean isSilent;

    /** @param whenSilent called when it turns out that the client reads nothing */
    ReadingWatch(Channel channel, Runnable whenSilent) {
        this.channel = channel;
        this.whenSilent = whenSilent;
    }

    /** So many bytes were handed to the channel. */
    void wrote(int bytes) {
        written += bytes;
    }

    /** Whether requests may be read now. */
    boolean mayRead() {
        return isSilent || channel.isWritable();
    }

    /** Whether requests may be answered now, of which so many bytes have come. */
    boolean mayAnswer(int requestBytes) {
        return channel.isWritable() || (isSilent && requestBytes > UNANSWERED_BYTES);
    }

    /** Replies have piled up. */
    void begin() {
        if (!isWatching) {
            isWatching = true;
            takenBefore = taken();
            schedule();
        }
    }

    private void schedule() {
        channel.eventLoop().schedule(this::look, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (!channel.isActive() || channel.isWritable()) {
            isWatching = false;
            isSilent = false;
            return;
        }
        long taken = taken();
        boolean wasSilent = isSilent;
        // What TLS adds to the replies that wait makes it less.
        isSilent = taken <= takenBefore;
        takenBefore = taken;
        schedule();
        if (isSilent && !wasSilent) {
            whenSilent.run();
        }
    }

    /** Bytes that the socket has taken so far. */
    private long taken() {
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        return waiting == null
                ? written
                : written - (waiting.totalPendingWriteBytes() - (long) waiting.size() * ENTRY_BYTES) + waiting.currentProgress();
    }
}
