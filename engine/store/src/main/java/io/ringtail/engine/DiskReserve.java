package io.ringtail.engine;

import io.ringtail.engine.io.Ballast;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Room that a node keeps on its disk, so that a full disk can be emptied. Deleting needs room: for the log, for a
 * flush, for a table that is written again without what was deleted.
 *
 * <p>The room is taken by {@link Ballast} files, because a threshold of free space would not hold against other
 * programs. A write that meets a full disk {@linkplain #draw draws} on the reserve and is repeated. From then on the
 * disk is <i>short</i>: writes that add data are refused until the reserve is whole again.
 *
 * <p>The reserve has room for three memtables or tables, and for one more of log. It is smaller while the node holds
 * little. On a small disk it is an eighth of the disk, and memtables and tables are {@linkplain #fit made smaller}.
 *
 * <p>One for each data directory, shared by its stores. Safe for concurrent use. The monitor guards the ballast and is
 * held while its files change; writers of the store do not take it while there is room. No file is touched before a
 * store has its lock.
 */
public final class DiskReserve {
    /** Where the ballast is, within the data directory. */
    public static final String DIRECTORY = "reserve";

    private static final long BYTES_MIN = 4 << 20;
    private static final int DISK_SHARE = 8;
    /** The reserve has room for so many memtables or tables. */
    private static final int UNITS = 4;
    /** What tables leave at least, for the log of {@link WriteKind#URGENT} and for the manifest. */
    private static final long URGENT_BYTES = 3 * Ballast.PIECE_BYTES_MIN;

    /** Who draws. Each leaves a part for those after it. */
    enum Use {
        TABLE,
        LOG,
        /** The manifest and other small files. */
        OTHER
    }

    private final FileSystem files;
    private final Path directory;
    private final long bytesMax;

    // Guarded by this.
    private final Ballast ballast;
    private final Map<Path, Long> bytesOfStores = new HashMap<>();
    /** The most that the ballast has had: on a disk that was full before the start, it never gets its size. */
    private long peakBytes;

    // Written under the monitor.
    private volatile long wantedBytes;
    private volatile long heldBytes;
    private volatile @Nullable String shortage;

    /** What the disk had at the last look, less what this node has written since. */
    private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);

    /** Of the tables that are being written. */
    private final AtomicLong unfinishedBytes = new AtomicLong();

    private DiskReserve(FileSystem files, Path directory, long bytesMax) {
        this.files = files;
        this.directory = directory;
        this.bytesMax = bytesMax;
        wantedBytes = bytesMax;
        ballast = new Ballast(files, directory.resolve(DIRECTORY));
    }

    /** Options whose file system keeps a reserve in their directory. All files of the node go through that. */
    public static StoreOptions keptBy(StoreOptions options) throws IOException {
        FileSystem files = options.fileSystem();
        files.createDirectories(options.directory());
        long needed = UNITS * Math.max(options.memtableBytes(), options.tableBytes());
        long afforded = files.totalBytes(options.directory()) / DISK_SHARE;
        long bytesMax = Math.max(BYTES_MIN, Math.min(needed, afforded));
        return options.withFileSystem(
                new ReservingFileSystem(files, new DiskReserve(files, options.directory(), bytesMax)));
    }

    /** The reserve that {@link #keptBy} has given to options; null if they have none. */
    static @Nullable DiskReserve of(StoreOptions options) {
        return options.fileSystem() instanceof ReservingFileSystem reserving ? reserving.reserve() : null;
    }

    /** Options whose memtables and tables the reserve has room for. */
    StoreOptions fit(StoreOptions options) {
        long unit = bytesMax / UNITS;
        StoreOptions fitting = options.withSizes(
                Math.min(options.memtableBytes(), unit),
                options.blockCacheBytes(),
                Math.min(options.tableBytes(), unit),
                Math.min(options.logSegmentBytes(), unit / 2));
        return fitting.withResidentBytes(options.residentBytes());
    }

    /** What has failed for want of room; null unless the disk is short. */
    @Nullable
    String shortage() {
        return shortage;
    }

    /** The size of the reserve when it is whole, as far as it ever was. */
    synchronized long sizeBytes() {
        return Math.min(peakBytes, wantedBytes);
    }

    /** What is left of the reserve beside the room for writing one table. Unfinished tables count as room. */
    synchronized long spareBytes() {
        long room = heldBytes + Math.clamp(freeBytes.get(), 0, wantedBytes) + unfinishedBytes.get();
        return room - leftBy(Use.TABLE) - sizeBytes() / UNITS;
    }

    /** Whether a write that adds so many bytes would use up the reserve. It goes into the log and into a table. */
    boolean isTooLarge(long bytes) {
        return bytes > BYTES_MIN / 16 && bytes > wantedBytes / 16 && 2 * bytes > freeBytes.get();
    }

    boolean isShort() {
        return shortage != null;
    }

    /** Whether the disk is short, or soon will be. */
    boolean isTight() {
        return isShort() || freeBytes.get() < 2 * bytesMax;
    }

    /** The most bytes that an ordinary compaction may read. It must not be what makes the disk short. */
    long roomForMerge() {
        long free = Math.max(0, freeBytes.get());
        return Math.max(Math.max(free / 2, free - wantedBytes), isShort() ? heldBytes / 8 : 0);
    }

    /** The most bytes that a table can get, with the reserve. */
    synchronized long roomForTable() {
        return Math.max(0, freeBytes.get()) + Math.max(0, heldBytes - leftBy(Use.TABLE));
    }

    /** Notes that an open file has taken so many bytes more. */
    void took(Use use, long bytes) {
        freeBytes.addAndGet(-bytes);
        unfinishedBytes.addAndGet(use == Use.TABLE ? bytes : 0);
    }

    /** Notes that a file is closed that has taken so many bytes. */
    void closed(Use use, long bytes) {
        unfinishedBytes.addAndGet(use == Use.TABLE ? -bytes : 0);
    }

    /**
     * Gives a piece of the reserve to the disk, for a write that has failed.
     *
     * @throws DiskFullException the failure itself, if this use may draw no more
     */
    synchronized void draw(Use use, DiskFullException failure) throws IOException {
        noteShortage(failure);
        ballast.open();
        heldBytes = ballast.bytes();
        peakBytes = Math.max(peakBytes, heldBytes);
        if (ballast.bytes() <= leftBy(use)) {
            throw failure;
        }
        ballast.shrink();
        freeBytes.set(heldBytes - ballast.bytes());
        heldBytes = ballast.bytes();
    }

    private long leftBy(Use use) {
        return switch (use) {
            case TABLE -> Math.max(URGENT_BYTES, sizeBytes() / 16);
            case LOG -> Ballast.PIECE_BYTES_MIN;
            case OTHER -> 0;
        };
    }

    private void noteShortage(DiskFullException failure) {
        if (shortage == null) {
            shortage = failure.getMessage();
        }
        freeBytes.set(0);
    }

    /** Sizes the reserve for what a store holds now, and looks whether a shortage has ended. */
    synchronized void look(Path store, long storeBytes) throws IOException {
        bytesOfStores.put(store, storeBytes);
        if (!bytesOfStores.containsKey(directory)) {
            // The hints are opened first, and would have the reserve shrink.
            return;
        }
        long stored = bytesOfStores.values().stream().mapToLong(Long::longValue).sum();
        // No flush and no compaction writes more than there is.
        wantedBytes = Math.min(bytesMax, BYTES_MIN + stored / 2 * 3);
        ballast.open();
        ballast.shrinkTo(wantedBytes);
        if (refill()) {
            long free = files.usableBytes(directory);
            freeBytes.set(free);
            // Without a margin, writes would be taken and refused in turns.
            if (free >= wantedBytes / 8) {
                shortage = null;
            }
        }
    }

    /** Takes the room of a deleted file back, before another program does. */
    synchronized void fileDeleted() throws IOException {
        if (isShort()) {
            boolean ignored = refill();
        }
    }

    /** Returns whether the reserve is whole. */
    private boolean refill() throws IOException {
        try {
            ballast.growTo(wantedBytes);
            return true;
        } catch (DiskFullException e) {
            noteShortage(e);
            // A quota leaves the disk looking free. A piece is at most an eighth of the whole.
            freeBytes.set(Math.min(files.usableBytes(directory), wantedBytes / 8));
            return false;
        } finally {
            heldBytes = ballast.bytes();
            peakBytes = Math.max(peakBytes, heldBytes);
        }
    }
}
