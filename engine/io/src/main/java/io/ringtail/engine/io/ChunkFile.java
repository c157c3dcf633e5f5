package io.ringtail.engine.io;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A temporary file of byte strings, which are appended and read by their number: what a long command has no memory for.
 * The bytes are in {@code docs/formats/spill.md}.
 *
 * <p>Safe for concurrent use, by threads that may wait for the disk. Any thread may close it.
 */
public final class ChunkFile implements Closeable {
    /** "RTCHUNK" and the version of the format. */
    private static final long MAGIC = 0x52544348554E4B01L;

    private static final int HEAD_SIZE = 2 * Integer.BYTES;

    private final FileSystem files;
    private final Path path;
    private final Executor deleter;
    private final ReadableFile reader;
    private final @Nullable WritableFile writer;
    private final List<Long> offsets = new ArrayList<>();
    private boolean isClosed;

    private ChunkFile(FileSystem files, Path path, Executor deleter, @Nullable WritableFile writer) throws IOException {
        this.files = files;
        this.path = path;
        this.deleter = deleter;
        this.writer = writer;
        this.reader = files.open(path);
    }

    /** @param deleter deletes the file when it is closed, which takes too long for an event loop */
    public static ChunkFile create(FileSystem files, Path path, Executor deleter) throws IOException {
        WritableFile writer = files.create(path);
        try {
            writer.write(ByteBuffer.allocate(Long.BYTES).putLong(0, MAGIC));
            return new ChunkFile(files, path, deleter, writer);
        } catch (IOException e) {
            writer.close();
            files.delete(path);
            throw e;
        }
    }

    /** Opens a file that was synced, to read it. */
    public static ChunkFile open(FileSystem files, Path path, Executor deleter) throws IOException {
        ChunkFile opened = new ChunkFile(files, path, deleter, null);
        try {
            if (opened.readAt(0, Long.BYTES).getLong(0) != MAGIC) {
                throw new CorruptionException(path, 0, "it is no file of chunks in a known format");
            }
            for (long at = Long.BYTES; at < opened.reader.size(); at += HEAD_SIZE + opened.sizeAt(at)) {
                opened.offsets.add(at);
            }
            return opened;
        } catch (IOException e) {
            opened.reader.close();
            throw e;
        }
    }

    public synchronized int count() {
        return offsets.size();
    }

    /** Returns the number of the chunk. */
    public synchronized int append(byte[] bytes, int size) throws IOException {
        WritableFile out = writable();
        long offset = out.position();
        out.write(ByteBuffer.allocate(HEAD_SIZE).putInt(0, size).putInt(Integer.BYTES, Checksums.of(bytes, 0, size)));
        out.write(ByteBuffer.wrap(bytes, 0, size));
        offsets.add(offset);
        return offsets.size() - 1;
    }

    public synchronized byte[] read(int number) throws IOException {
        long offset = offsets.get(number);
        byte[] bytes = readAt(offset + HEAD_SIZE, sizeAt(offset)).array();
        if (Checksums.of(bytes, 0, bytes.length) != readAt(offset, HEAD_SIZE).getInt(Integer.BYTES)) {
            throw new CorruptionException(path, offset, "the checksum of a chunk is wrong");
        }
        return bytes;
    }

    /** Makes the chunks so far durable, and the name of the file. */
    public synchronized void sync() throws IOException {
        writable().sync();
        files.syncDirectory(Objects.requireNonNull(path.getParent()));
    }

    private WritableFile writable() throws IOException {
        if (writer == null || isClosed) {
            throw new IOException(path + " is closed for writing");
        }
        return writer;
    }

    private int sizeAt(long offset) throws IOException {
        int size = readAt(offset, Integer.BYTES).getInt(0);
        if (size < 0 || offset + HEAD_SIZE + size > reader.size()) {
            throw new CorruptionException(path, offset, "a chunk is cut off");
        }
        return size;
    }

    private ByteBuffer readAt(long offset, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        if (size > 0 && reader.read(bytes, offset) < size) {
            throw new CorruptionException(path, offset, "a chunk is cut off");
        }
        return bytes;
    }

    /** Closes the file and keeps it. Returns whether it was open. */
    public synchronized boolean leave() throws IOException {
        boolean wasOpen = !isClosed;
        isClosed = true;
        if (wasOpen) {
            try (reader) {
                if (writer != null) {
                    writer.close();
                }
            }
        }
        return wasOpen;
    }

    /** Has the file deleted. Does not wait. */
    @Override
    public void close() {
        deleter.execute(() -> {
            try {
                if (leave()) {
                    files.delete(path);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
