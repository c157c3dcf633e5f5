package io.ringtail.server.psync;

import io.ringtail.server.loop.ThreadHost;
import io.ringtail.server.migration.Spool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands for one follower, with Redis' offsets. The last of them stay in a temporary file, the <i>backlog</i>, so
 * that a follower whose link was cut goes on at the very byte. The writer waits while the follower is away or slow: the
 * changes stay in the change lists meanwhile.
 *
 * <p>One thread writes. Any thread may call {@link #resume} and {@link #link}.
 */
final class ReplicationStream extends OutputStream {

    /** More than the buffers of two sockets hold. A follower loses those bytes with its link. */
    private static final long BACKLOG_BYTES = 64 << 20;

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Resumption(FollowerLink link, long offset) {}

    private final FileChannel backlog;
    private final long patienceNanos;
    private final BooleanSupplier isEnded;
    private final ByteBuffer buffer = ByteBuffer.allocate(FollowerLink.CHUNK_BYTES);
    private volatile FollowerLink link;

    /** Behind the last byte in the backlog. */
    private volatile long storedOffset;

    private long sentOffset;

    /** Guarded by this. */
    private @Nullable Resumption resumption;

    /**
     * @param patienceNanos how long the follower may be away
     * @param isEnded once it is true, a writer that waits gets a {@link CancellationException}
     */
    ReplicationStream(Path directory, FollowerLink first, long patienceNanos, BooleanSupplier isEnded)
            throws IOException {
        backlog = Spool.temporaryFile(directory);
        link = first;
        this.patienceNanos = patienceNanos;
        this.isEnded = isEnded;
    }

    synchronized FollowerLink link() {
        return resumption == null ? link : resumption.link;
    }

    /** Behind all that has been written. For the writer. */
    long offset() {
        return storedOffset + buffer.position();
    }

    /** Has another connection go on at an offset. Returns false if the backlog is closed, or lacks that offset. */
    synchronized boolean resume(FollowerLink next, long offset) {
        if (!backlog.isOpen()) {
            return false;
        }
        // The writer stores one more buffer at most before it takes the new link.
        if (offset < Math.max(0, storedOffset - BACKLOG_BYTES + 2L * buffer.capacity()) || offset > storedOffset) {
            return false;
        }
        link().close();
        resumption = new Resumption(next, offset);

        return true;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int size) throws IOException {
        for (int at = offset; at < offset + size; ) {
            int count = Math.min(buffer.remaining(), offset + size - at);
            buffer.put(bytes, at, count);
            at += count;
            if (!buffer.hasRemaining()) {
                flush();
            }
        }
    }

    /** Returns when an open link has been given all that was written. */
    @Override
    public void flush() throws IOException {
        store();
        do {
            awaitLink();
            while (sentOffset < storedOffset && link.isOpen()) {
                long at = sentOffset % BACKLOG_BYTES;
                sentOffset += link.send(backlog, at, Math.min(BACKLOG_BYTES, at + storedOffset - sentOffset));
            }
        } while (!link.isOpen());
    }

    private void store() throws IOException {
        long at = storedOffset % BACKLOG_BYTES;
        int beforeWrap = (int) Math.min(buffer.position(), BACKLOG_BYTES - at);
        Channels.newOutputStream(backlog.position(at)).write(buffer.array(), 0, beforeWrap);
        Channels.newOutputStream(backlog.position(0)).write(buffer.array(), beforeWrap, buffer.position() - beforeWrap);
        storedOffset = offset();
        buffer.clear();
    }

    private void awaitLink() {
        ThreadHost threads = link.threads;
        long startNanos = threads.nanoTime();
        while (!link().isOpen()) {
            if (isEnded.getAsBoolean() || threads.nanoTime() - startNanos >= patienceNanos) {
                throw new CancellationException();
            }
            threads.sleep(LOOK_NANOS);
        }
        takeResumption();
    }

    private synchronized void takeResumption() {
        if (resumption instanceof Resumption(FollowerLink next, long offset)) {
            resumption = null;
            link = next;
            sentOffset = offset;
            boolean ignored = next.sendLine("+CONTINUE");
        }
    }

    /** A follower that sees its link end may ask again at once, and then has to find the backlog closed. */
    @Override
    public synchronized void close() throws IOException {
        link().close();
        backlog.close();
    }
}
