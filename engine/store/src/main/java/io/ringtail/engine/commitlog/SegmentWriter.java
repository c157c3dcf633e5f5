package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.FileFooter;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.WritableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * One segment that is being written. Made by {@link CommitLog}, which also closes it.
 *
 * <p>{@link #write} and {@link #extend} are confined to the holder of the append lock; {@link #seal} is called once,
 * after the last write, by the holder of the sync lock; {@link #dropFromCache} by the log's thread; {@link #sync} by
 * any thread.
 *
 * <p>Room is reserved without making the file longer. So a sync writes the inode too, because each frame changes the
 * size. Writing zeros ahead would avoid that, and would write everything twice.
 *
 * <p>Invariant: after a failed write nothing is written before the file has been cut back to the end of the last frame.
 */
final class SegmentWriter {
    /** The page cache is given back in steps of this size. A multiple of every size of pages. */
    static final long CACHE_STEP_BYTES = 4 << 20;

    private final Path path;
    private final long id;
    private final long salt;
    private final int dataVersion;
    private final WritableFile file;
    private final CRC32C frameCrcs = new CRC32C();
    private final byte[] frameCrc = new byte[4];
    private long capacity;
    /** Written by the holder of the append lock only. */
    private volatile long end = LogFormat.FRAMES_OFFSET;
    /** Written by the log's thread only. */
    private volatile long droppedBytes;

    private boolean hasFrames;
    private boolean endIsDirty;

    /** What the first bytes of a segment say. */
    record Start(long storeId, long id, long salt, int dataVersion) {}

    private SegmentWriter(Path path, Start start, WritableFile file, long capacity) {
        this.path = path;
        this.id = start.id;
        this.salt = start.salt;
        this.dataVersion = start.dataVersion;
        this.file = file;
        this.capacity = capacity;
    }

    /**
     * Makes a durable, empty segment with room for {@code wanted} bytes, or on a full disk perhaps for only
     * {@code least}. Leaves nothing behind when that fails.
     */
    static SegmentWriter create(FileSystem fileSystem, Path directory, Start start, long least, long wanted)
            throws IOException {
        Path path = LogFormat.segmentFile(directory, start.id);
        WritableFile file = fileSystem.create(path);
        try {
            long capacity = file.reserveBetween(least, wanted);
            file.write(ByteBuffer.wrap(LogFormat.segmentStart(start.storeId, start.id, start.salt, start.dataVersion)));
            file.sync();
            fileSystem.syncDirectory(directory);
            return new SegmentWriter(path, start, file, capacity);
        } catch (IOException | RuntimeException e) {
            try {
                file.close();
                fileSystem.delete(path);
            } catch (IOException again) {
                e.addSuppressed(again); // recovery deletes segments without frames
            }
            throw e;
        }
    }

    Path path() {
        return path;
    }

    int dataVersion() {
        return dataVersion;
    }

    long id() {
        return id;
    }

    /** Offset at which the next frame starts. */
    long end() {
        return end;
    }

    /** The position at which the next frame starts. */
    long endPosition() {
        return LogPosition.toLong(id, end);
    }

    boolean hasFrames() {
        return hasFrames;
    }

    boolean isHalfFull() {
        return end > capacity / 2;
    }

    boolean isNearlyFull() {
        return end > capacity / 4 * 3;
    }

    boolean hasRoomFor(int frameSize) {
        return end + frameSize + FileFooter.SIZE <= capacity;
    }

    /** Makes room for a frame that is larger than a segment is. */
    void extend(int frameSize) throws IOException {
        long needed = end + frameSize + FileFooter.SIZE;
        file.reserve(needed);
        capacity = needed;
    }

    /**
     * Writes one frame.
     *
     * @param synced position up to which the log is known to be durable
     * @param previousEnd position at which the frame before ended, in whichever segment
     */
    void write(FrameBuffer buffer, long synced, long previousEnd) throws IOException {
        if (endIsDirty) {
            cutBack();
        }
        ByteBuffer frame = buffer.frame(endPosition() ^ salt, synced, hasFrames ? -1 : previousEnd);
        int size = frame.remaining();
        frame.get(frame.position(), frameCrc);
        try {
            file.write(frame);
        } catch (IOException | RuntimeException e) {
            endIsDirty = true;
            try {
                cutBack();
            } catch (IOException again) {
                e.addSuppressed(again); // done before the next write
            }
            throw e;
        }
        frameCrcs.update(frameCrc, 0, 4);
        hasFrames = true;
        end = end + size;
    }

    private void cutBack() throws IOException {
        file.truncate(end);
        file.reserve(capacity);
        endIsDirty = false;
    }

    void sync() throws IOException {
        file.sync();
    }

    boolean hasCacheToDrop() {
        return end - droppedBytes >= CACHE_STEP_BYTES;
    }

    /**
     * Only a start reads the log, and its pages would push those of tables out. Pages that are freed in small steps
     * are the ones that the next frames get. A fresh page can cost a virtual machine several times as much.
     */
    void dropFromCache() {
        // The page of the end stays, or the next frame would have to read it from the disk.
        droppedBytes = end - end % CACHE_STEP_BYTES;
        file.dropFromCache(droppedBytes);
    }

    /**
     * Makes all frames durable, then writes the footer and makes it durable: a footer says that the frames before it
     * were synced. Without room for a footer the segment stays without one, which recovery understands.
     */
    void seal() throws IOException {
        if (endIsDirty) {
            file.truncate(end);
        }
        file.sync();
        try {
            file.write(ByteBuffer.wrap(FileFooter.encode(end, id, (int) frameCrcs.getValue())));
            file.truncate(file.position()); // frees what was reserved beyond
        } catch (DiskFullException e) {
            file.truncate(end);
        }
        file.sync();
        file.dropFromCache(file.position());
        file.close();
    }

    /** What {@link #seal} leaves behind. */
    Recovery.Segment sealed() {
        return new Recovery.Segment(path, file.position(), true, end, (int) frameCrcs.getValue());
    }

    /** Closes it as it is. */
    void close() throws IOException {
        file.close();
    }

    /** Bytes of a segment with one frame. */
    static long capacityFor(int frameSize) {
        return (long) LogFormat.FRAMES_OFFSET + frameSize + FileFooter.SIZE;
    }
}
