package io.ringtail.server.psync;

import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Session;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a follower. A sender waits while the follower has not taken what it was given, so a follower that
 * reads nothing costs a fixed amount of memory. One thread sends; any thread may close it.
 */
final class FollowerLink {

    static final int CHUNK_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FollowerLink.class);
    private static final long UNSENT_BYTES_MAX = 4 * CHUNK_BYTES;

    /** As Redis' {@code repl-timeout}. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long PAUSE_NANOS_MIN = 100_000;
    private static final long PAUSE_NANOS_MAX = 50_000_000;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final byte[] LINE_FEED = {'\n'};

    final Session session;

    /** As the follower has announced it. */
    final String address;

    final ThreadHost threads;
    private final Connection connection;

    /** At most so many bytes are unsent. */
    private long unsentBytes;

    private final CompletableFuture<Boolean> lineFeedsEnd = new CompletableFuture<>();

    FollowerLink(Session session, String address, ThreadHost threads) {
        this.address = address;
        this.threads = threads;

        this.session = session;
        connection = session.connection();
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    void close() {
        connection.kill();
    }

    /** Keeps the follower from giving up while its snapshot is made, until {@link #endLineFeeds}. */
    void beginLineFeeds() {
        // Not a timer of an event loop: a push on the client's own loop would overtake those of the sender.
        var unused = threads.start("follower-wait", () -> {
            while (!threads.await(lineFeedsEnd, SECOND_NANOS)) {
                sendLineFeed();
            }
        });
    }

    private synchronized void sendLineFeed() {
        if (!lineFeedsEnd.isDone()) {
            connection.push(LINE_FEED);
        }
    }

    synchronized void endLineFeeds() {
        lineFeedsEnd.complete(true);
    }

    boolean sendLine(String line) {
        return send((line + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns false if the connection is closed. The array must not change afterwards. */
    boolean send(byte[] bytes) {
        if (!awaitUnsent(UNSENT_BYTES_MAX)) {
            return false;
        }
        connection.push(bytes);
        unsentBytes += bytes.length;
        return true;
    }

    /** Sends a chunk of a file, or what is left before an end. Returns its size, or 0 if the connection is closed. */
    int send(FileChannel file, long offset, long end) throws IOException {
        byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, end - offset)];
        new DataInputStream(Channels.newInputStream(file.position(offset))).readFully(chunk);
        return send(chunk) ? chunk.length : 0;
    }

    void closeWhenSent() {
        if (awaitUnsent(0)) {
            connection.dismiss();
        }
    }

    private boolean awaitUnsent(long bytesMax) {
        long movedNanos = threads.nanoTime();
        for (long pauseNanos = 0; unsentBytes > bytesMax && isOpen(); ) {
            threads.sleep(pauseNanos);
            pauseNanos = Math.clamp(2 * pauseNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
            long before = unsentBytes;
            // The loop answers nothing once the server stops.
            CompletableFuture<Long> told = connection.unsentBytes();
            unsentBytes = threads.await(told, SECOND_NANOS) ? told.join() : before;
            if (unsentBytes < before) {
                movedNanos = threads.nanoTime();
            } else if (threads.nanoTime() - movedNanos > STALL_NANOS) {
                LOG.warn("closed the follower {}: it has read nothing for a minute", session.peer());
                close();
                return false;
            }
        }
        return isOpen();
    }
}
