package io.ringtail.server.migration;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.server.config.FileFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A queue of bytes in temporary files, between one writer and one reader. Redis drops a replica that reads too slowly,
 * so what it sends waits here. Bounded by the disk; a file goes when it has been read. Guarded by its monitor.
 */
public final class Spool extends InputStream {
    private static final long FILE_BYTES = 64 << 20;

    private final Path directory;
    private final Deque<FileChannel> files = new ArrayDeque<>();
    private long readOffset;
    private long unreadBytes;
    private @Nullable IOException failure;

    Spool(Path directory) throws IOException {
        this.directory = directory;
        files.add(temporaryFile(directory));
    }

    /** Only its owner can read it, and it goes when it is closed, or with the process. */
    public static FileChannel temporaryFile(Path directory) throws IOException {
        return FileChannel.open(Files.createTempFile(directory, "ringtail-", ".tmp"), READ, WRITE, DELETE_ON_CLOSE);
    }

    synchronized void write(byte[] bytes, int count) throws IOException {
        try {
            if (files.getLast().position() >= FILE_BYTES) {
                files.add(temporaryFile(directory));
            }
            Channels.newOutputStream(files.getLast()).write(bytes, 0, count);
        } catch (IOException e) {
            throw new IOException("cannot keep what Redis sends in " + directory + ": " + FileFailure.message(e), e);
        }
        unreadBytes += count;
        notifyAll();
    }

    /** The reader gets the failure after all that was written. */
    synchronized void fail(IOException cause) {
        failure = cause;
        notifyAll();
    }

    /** Whether there is something to read, after a wait of at most so long. */
    @SuppressWarnings("WaitNotInLoop") // callers loop
    synchronized boolean await(long millis) throws IOException {
        if (unreadBytes == 0 && failure != null) {
            throw failure;
        }
        try {
            if (unreadBytes == 0 && millis > 0) {
                wait(millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return unreadBytes > 0;
    }

    @Override
    public synchronized int read(byte[] into, int offset, int size) throws IOException {
        while (unreadBytes == 0) {
            boolean ignored = await(Long.MAX_VALUE);
        }
        if (readOffset == files.getFirst().position()) {
            files.remove().close();
            readOffset = 0;
        }
        int count = files.getFirst().read(ByteBuffer.wrap(into, offset, size), readOffset);
        readOffset += count;
        unreadBytes -= count;
        return count;
    }

    @Override
    public int read() throws IOException {
        return readNBytes(1)[0] & 0xFF;
    }

    @Override
    public synchronized void close() throws IOException {
        for (FileChannel file : files) {
            file.close();
        }
    }
}
