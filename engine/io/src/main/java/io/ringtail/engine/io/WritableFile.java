package io.ringtail.engine.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A file open for appending. Confined to one thread at a time, {@link #sync} excepted, which any thread may call. */
public interface WritableFile extends Closeable {
    /** Writes all remaining bytes of {@code source} at the end of what was written. */
    void write(ByteBuffer source) throws IOException;

    /** Bytes written so far, those that were there when it was opened included. */
    long position();

    /** Cuts the file to {@code size} bytes; what is written next goes there. */
    void truncate(long size) throws IOException;

    /** Reserves room for the file to grow to {@code size} bytes, so that writing them cannot fail for want of space. */
    void reserve(long size) throws IOException;

    /** Reserves {@code wanted} bytes. On a full disk a file may settle for {@code least}. Returns what it has got. */
    default long reserveBetween(long least, long wanted) throws IOException {
        reserve(wanted);
        return wanted;
    }

    /** Takes so many bytes from the disk, also from one that cannot reserve. The content is undefined afterwards. */
    default void occupy(long size) throws IOException {
        reserve(size);
    }

    /** Returns when all that was written before the call would survive a power cut. */
    void sync() throws IOException;

    /**
     * Says that the first bytes will not be read soon. Those that are on the disk leave the page cache; the others are
     * sent there, and may leave with the next call. It promises nothing about durability. For any thread.
     */
    default void dropFromCache(long bytes) {}
}
