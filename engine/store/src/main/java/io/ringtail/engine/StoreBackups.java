package io.ringtail.engine;

import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.ReadableFile;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a running store does for backups: it keeps tables from being deleted while they are copied, and from the first
 * backup on it keeps old segments of its log in {@code archive/}. Guarded by its monitor, which is held while waiting
 * for the disk and is taken before the manifest lock.
 */
public final class StoreBackups {
    /** The id of the {@linkplain Notes#remark remark} that {@link #markEnd} logs. */
    public static final long END_NOTE_ID = -2;

    /** For how long tables stay pinned when no backup asks for anything. */
    private static final long LEASE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int PINS_MAX = 16;

    /** Where, from its end, a table has the checksum of its content. */
    private static final int TABLE_MARK_DISTANCE = 20;

    /** A table or a segment. The mark tells it from one with the same id in another copy of the store. */
    public record Item(long id, long mark, long size) {}

    /** With the log from {@code logStart} on, this is all that the store holds. */
    public record Checkpoint(long logStart, SortedMap<Integer, Long> floors, List<Item> tables) {}

    private final StoreContext context;
    private final StoreWrites writes;
    private final Spills spills;
    private final StoreDirectory directory;
    private final FileSystem files;
    private final LongSupplier nanos;
    private final Path archive;
    private final Map<Long, List<Sstable>> pinned = new HashMap<>();
    private volatile long usedNanos;
    private volatile long archiveBytesMax = Long.MAX_VALUE;

    StoreBackups(StoreContext context, StoreWrites writes, Spills spills) {
        this.context = context;
        this.writes = writes;
        this.spills = spills;
        this.directory = context.directory();
        this.files = context.options().fileSystem();
        this.nanos = context.options().sources().nanos();
        this.archive = context.options().directory().resolve("archive");
    }

    /** Takes effect with the next flush. Does not wait. */
    public void archiveBytesMax(long bytes) {
        archiveBytesMax = bytes;
    }

    /** Whether the store keeps its old log for the next backup. */
    public boolean isArchiving() {
        return files.exists(archive);
    }

    /** Says in the log that the records of the backup with this last moment end here. */
    public void markEnd(long momentMillis) {
        byte[] note = ByteBuffer.allocate(Long.BYTES).putLong(momentMillis).array();
        context.writeLock().runLocked(() -> context.log().notes().remark(END_NOTE_ID, note));
    }

    /** Keeps the tables of now, and the log behind them, until {@link #unpin}. */
    public synchronized Checkpoint pin(long name) throws IOException {
        expirePins();
        if (pinned.size() >= PINS_MAX || pinned.containsKey(name)) {
            throw new IOException("too many backups are under way");
        }
        files.createDirectories(archive);
        renew();
        ManifestState state;
        List<Sstable> tables;
        synchronized (directory) {
            state = directory.state();
            tables = context.memtables().view().tables.stream()
                    .filter(Sstable::tryRetain)
                    .toList();
            pinned.put(name, tables);
        }
        List<Item> items = new ArrayList<>();
        for (Sstable table : tables) {
            items.add(new Item(table.fileId(), mark(files, table.path(), true), files.size(table.path())));
        }
        long logStart = new LogPosition(state.logSegment(), state.logOffset()).toLong();
        return new Checkpoint(logStart, state.clearFloors(), items);
    }

    /** Says that a backup still needs its tables. */
    public void renew() {
        usedNanos = nanos.getAsLong();
    }

    public synchronized void unpin(long name) {
        pinned.getOrDefault(name, List.of()).forEach(Sstable::release);
        pinned.remove(name);
    }

    synchronized void unpinAll() {
        List.copyOf(pinned.keySet()).forEach(this::unpin);
    }

    private void expirePins() {
        if (!pinned.isEmpty() && nanos.getAsLong() - usedNanos > LEASE_NANOS) {
            unpinAll();
        }
    }

    public static long mark(FileSystem files, Path path, boolean isTable) throws IOException {
        try (ReadableFile file = files.open(path)) {
            ByteBuffer mark = ByteBuffer.allocate(Long.BYTES);
            long offset = isTable ? Math.max(0, file.size() - TABLE_MARK_DISTANCE) : ArchivedLog.SALT_OFFSET;
            int ignored = file.read(mark, offset);
            return mark.getLong(0);
        }
    }

    /**
     * Syncs the log and lists its segments from a position on. The last one may still grow.
     *
     * @return null if some of them are gone
     */
    public @Nullable List<Item> logFrom(long position) throws IOException {
        // Outside of the monitor, which a flush needs. The backup gets no spill, so the log has to have its records.
        // A spill that is committed during this wait is later than the backup's moment, and a restore leaves it out.
        spills.awaitMerged();
        return listLogFrom(position);
    }

    private synchronized @Nullable List<Item> listLogFrom(long position) throws IOException {
        if (context.log().commitLog().writtenDataVersion() < directory.dataVersion()) {
            // A backup has no manifest. So it needs a segment that keeps older programs from restoring it.
            markEnd(0);
        }
        writes.append();
        context.log().commitLog().sync();
        LogPosition from = LogPosition.of(position);
        LogPosition end = LogPosition.of(context.log().commitLog().syncedPosition());
        if (end.compareTo(from) < 0 || !files.exists(archive)) {
            return null;
        }
        NavigableMap<Long, Path> all = ArchivedLog.segments(files, directory.log());
        all.putAll(ArchivedLog.segments(files, archive));
        List<Item> items = new ArrayList<>();
        long lastId = from.segmentId();
        for (Map.Entry<Long, Path> segment :
                all.subMap(from.segmentId(), true, end.segmentId(), true).entrySet()) {
            long id = segment.getKey();
            Path file = segment.getValue();
            if (id == lastId || ArchivedLog.link(files, file, id) >>> Integer.SIZE == lastId) {
                long size = id == end.segmentId() ? end.offset() : files.size(file);
                items.add(new Item(id, mark(files, file, false), size));
                lastId = id;
            }
        }
        return lastId == end.segmentId() && (position == 0 || all.containsKey(from.segmentId())) ? items : null;
    }

    /** Where a table or a segment is now. */
    public Path path(boolean isTable, long id) {
        if (isTable) {
            return SstableFiles.path(directory.tables(), id);
        }
        Path archived = ArchivedLog.path(archive, id);
        return files.exists(archived) ? archived : ArchivedLog.path(directory.log(), id);
    }

    /** Reads until the buffer is full or the file ends. */
    public synchronized void read(boolean isTable, long id, long offset, ByteBuffer into) throws IOException {
        try (ReadableFile file = files.open(path(isTable, id))) {
            int ignored = file.read(into, offset);
        }
    }

    /**
     * Deletes the archived log, unless a backup is reading it. The next backup finds the gap. Returns whether there was
     * any.
     */
    synchronized boolean dropArchive() throws IOException {
        expirePins();
        if (!pinned.isEmpty() || !files.exists(archive)) {
            return false;
        }
        NavigableMap<Long, Path> segments = ArchivedLog.segments(files, archive);
        for (Path segment : segments.values()) {
            files.delete(segment);
        }
        return !segments.isEmpty();
    }

    /**
     * Archives the segments before a position. The caller holds the monitor until its manifest lets them go. A failure
     * does not hold up the flush: the next backup finds the gap.
     */
    synchronized void archiveBefore(LogPosition start) {
        expirePins();
        if (!files.exists(archive)) {
            return;
        }
        try {
            for (Path segment : ArchivedLog.segments(files, directory.log())
                    .headMap(start.segmentId())
                    .values()) {
                Path link = archive.resolve(segment.getFileName());
                if (!files.exists(link)) {
                    files.link(segment, link);
                }
            }
            long bytes = 0;
            for (Path segment :
                    ArchivedLog.segments(files, archive).descendingMap().values()) {
                bytes += files.size(segment);
                if (bytes > archiveBytesMax && pinned.isEmpty()) {
                    files.delete(segment);
                }
            }
            files.syncDirectory(archive);
        } catch (IOException e) {
            context.listener().backgroundFailure("archiving the commit log", e);
        }
    }
}
