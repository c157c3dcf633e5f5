package io.ringtail.engine;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.manifest.Manifest;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import io.ringtail.engine.sstable.SstableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store's place on disk: its lock, its manifest, and where its files are.
 *
 * <pre>
 *   directory/LOCK           held by the process that has the store open
 *   directory/manifest-N     which tables there are, and where replay of the log starts
 *   directory/log/           the commit log
 *   directory/tables/        sorted tables, by file id
 * </pre>
 *
 * <p>Opened and closed by the store. Safe for concurrent use; the manifest is guarded by the monitor, the <i>manifest
 * lock</i>, which is held while it is written, and taken before the store's write lock.
 */
final class StoreDirectory implements Closeable {
    static final String TABLES = "tables";
    static final String SPILLS = "spill";
    static final String LOG = "log";

    private static final long ATTRIBUTE_NODE_ID = ManifestState.ATTRIBUTE_NODE_ID;
    private static final long ATTRIBUTE_INCARNATION = 2;
    private static final long ATTRIBUTE_CLEAN = 3;
    private static final long ATTRIBUTE_LAST_HLC = 4;
    private static final long ATTRIBUTE_PLACE = 5;
    private static final long ATTRIBUTE_LOG_END = ManifestState.ATTRIBUTE_LOG_END;
    private static final long ATTRIBUTE_MOUNT = 7;
    private static final long ATTRIBUTE_ALL_SYNCED = 8;
    private static final long ATTRIBUTE_AMNESIA = 9;
    private static final long ATTRIBUTE_RECORDS_FROM = 10;

    /** The value of that attribute for a copy. It is 1 after a power cut. */
    private static final long AMNESIA_OF_COPY = 2;
    /** Incarnations are from 1 to this: what a version has room for. */
    private static final int MAX_INCARNATION = 0xFFFF;
    /** The first name that the store's owner may give. */
    static final long ATTRIBUTES_OF_OTHERS = 64;

    private final FileSystem files;
    private final Path path;
    private final Closeable processLock;
    private final Manifest manifest;
    private final AtomicLong nextFileId;
    private final long place;
    private final long mount;
    private final long nodeId;
    private final long incarnation;
    private final boolean beganAsCopy;
    private final boolean beganAfterCrash;
    private final long recordsFromAtStart;
    /** Whether this run has acknowledged no write before its sync. Written under the manifest lock, as is the next. */
    private volatile boolean isAllSynced;

    private volatile boolean mayHaveForgotten;
    private volatile int dataVersion;
    private volatile @Nullable IOException beginFailure;

    private StoreDirectory(
            FileSystem files, Path path, Closeable processLock, LongSupplier randoms, boolean isAllSynced)
            throws IOException {
        this.files = files;
        this.path = path;
        this.processLock = processLock;
        files.createDirectories(tables());
        files.createDirectories(log());
        this.manifest = openManifest(randoms);
        this.dataVersion = manifest.state().dataVersion();
        this.nextFileId = new AtomicLong(manifest.state().nextFileId());
        this.place = files.place(path);
        this.mount = files.mount(path);
        this.nodeId = attribute(ATTRIBUTE_NODE_ID, 0);
        this.recordsFromAtStart = attribute(ATTRIBUTE_RECORDS_FROM, 0);
        this.beganAfterCrash = attribute(ATTRIBUTE_CLEAN, 0) == 0;
        this.incarnation = nextIncarnation(randoms);
        this.isAllSynced = isAllSynced;
        this.beganAsCopy = isCopy() || attribute(ATTRIBUTE_AMNESIA, 0) == AMNESIA_OF_COPY;
        this.mayHaveForgotten = attribute(ATTRIBUTE_AMNESIA, 0) != 0 || isCopy() || hasLostPower();
        if (isCopy()) {
            syncCopy();
        }
        try {
            manifest.install(ofThisRun(manifest.state()));
        } catch (DiskFullException e) {
            beginFailure = e;
        }
    }

    /**
     * Takes a directory for this process, creating what is missing.
     *
     * @param randoms name a new store and its node
     * @param isAllSynced whether each write will be synced before it is acknowledged
     */
    static StoreDirectory open(FileSystem files, Path path, LongSupplier randoms, boolean isAllSynced)
            throws IOException {
        Manifest.refuseNewer(files, path);
        files.createDirectories(path);
        Closeable lock = files.lock(path);
        try {
            return new StoreDirectory(files, path, lock, randoms, isAllSynced);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private Manifest openManifest(LongSupplier randoms) throws IOException {
        Manifest found = Manifest.open(files, path).orElse(null);
        if (found != null) {
            return found;
        }
        if (!files.list(log()).isEmpty() || !files.list(tables()).isEmpty()) {
            throw new IOException(path + " has data but no manifest, which says what the data are");
        }
        return Manifest.create(
                files,
                path,
                ManifestState.empty(randoms.getAsLong())
                        .withAttribute(ATTRIBUTE_NODE_ID, randoms.getAsLong() >>> 16)
                        .withAttribute(ATTRIBUTE_INCARNATION, 1)
                        .withAttribute(ATTRIBUTE_CLEAN, 1));
    }

    /**
     * The incarnation of this run's versions: that of the last run if nothing was written since which is not here. A
     * stop that was not clean may have lost writes that others have seen; a directory that was restored from a backup
     * lacks whatever was written after that. What follows either is a new incarnation, and any of the others: the next
     * in order might be the one that went on from the backup.
     */
    private long nextIncarnation(LongSupplier randoms) {
        long last = attribute(ATTRIBUTE_INCARNATION, 1);
        if (attribute(ATTRIBUTE_CLEAN, 0) != 0 && !isCopy()) {
            return last;
        }
        long steps = 1 + Math.floorMod(randoms.getAsLong(), MAX_INCARNATION - 1L);
        return 1 + Math.floorMod(last - 1 + steps, (long) MAX_INCARNATION);
    }

    private boolean isCopy() {
        long lastPlace = attribute(ATTRIBUTE_PLACE, 0);
        return lastPlace != 0 && place != 0 && lastPlace != place;
    }

    /** Programs such as {@code cp} do not sync. A power cut would damage files that the store takes for durable. */
    private void syncCopy() throws IOException {
        for (Path directory : List.of(tables(), log(), path.resolve(SPILLS), path)) {
            if (files.exists(directory)) {
                files.syncFiles(directory);
            }
        }
    }

    /** A killed process loses nothing: the page cache has what it wrote, as long as the file system stays mounted. */
    private boolean hasLostPower() {
        return attribute(ATTRIBUTE_CLEAN, 0) == 0
                && attribute(ATTRIBUTE_ALL_SYNCED, 1) == 0
                && (mount == 0 || attribute(ATTRIBUTE_MOUNT, 0) != mount);
    }

    private ManifestState ofThisRun(ManifestState state) {
        // A repair may have cut the log, and then this run gives the same positions to other records.
        long recordsFrom = state.attributes().getOrDefault(ATTRIBUTE_RECORDS_FROM, 0L);
        return state.withDataVersion(dataVersion)
                .withAttribute(ATTRIBUTE_RECORDS_FROM, recordsFrom == recordsFromAtStart ? 0 : recordsFrom)
                .withAttribute(ATTRIBUTE_INCARNATION, incarnation)
                .withAttribute(ATTRIBUTE_CLEAN, 0)
                .withAttribute(ATTRIBUTE_PLACE, place)
                .withAttribute(ATTRIBUTE_MOUNT, mount)
                .withAttribute(ATTRIBUTE_ALL_SYNCED, isAllSynced ? 1 : 0)
                .withAttribute(ATTRIBUTE_AMNESIA, mayBeOldCopy() ? AMNESIA_OF_COPY : mayHaveForgotten ? 1 : 0);
    }

    boolean beganAfterCrash() {
        return beganAfterCrash;
    }

    boolean mayBeOldCopy() {
        return beganAsCopy && mayHaveForgotten;
    }

    int dataVersion() {
        return dataVersion;
    }

    /** Blocks on the disk. If the manifest cannot be written, {@link #beginFailure} says so until it has been. */
    synchronized void dataVersion(int version) {
        dataVersion = version;
        try {
            manifest.install(ofThisRun(manifest.state()));
        } catch (IOException e) {
            beginFailure = e;
        }
    }

    boolean mayHaveForgotten() {
        return mayHaveForgotten;
    }

    /** Blocks on the disk. */
    synchronized void noteCaughtUp(long lastHlc) throws IOException {
        mayHaveForgotten = false;
        install(state -> state, lastHlc);
    }

    /** Notes that writes will be acknowledged before their sync. Blocks on the disk, once in a run. */
    void noteUnsyncedWrites(long lastHlc) throws IOException {
        if (!isAllSynced) {
            return;
        }
        synchronized (this) {
            install(state -> state.withAttribute(ATTRIBUTE_ALL_SYNCED, 0), lastHlc);
            isAllSynced = false;
        }
    }

    /**
     * Why the manifest does not say yet that this run has begun, or null: the disk was full. Until it does no version
     * may be made, since the next run could make the same.
     */
    @Nullable IOException beginFailure() {
        return beginFailure;
    }

    /** Has the manifest say that this run has begun; whether it did not yet. */
    boolean begin() throws IOException {
        if (beginFailure == null) {
            return false;
        }
        synchronized (this) {
            manifest.install(ofThisRun(manifest.state()));
            beginFailure = null;
            return true;
        }
    }

    private long attribute(long name, long otherwise) {
        return manifest.state().attributes().getOrDefault(name, otherwise);
    }

    Path tables() {
        return path.resolve(TABLES);
    }

    Path log() {
        return path.resolve(LOG);
    }

    /** Node id and incarnation, as every version of this run carries them. */
    long actor() {
        return nodeId << 16 | (incarnation & MAX_INCARNATION);
    }

    /** The node id alone, the same for as long as the directory lives. */
    long nodeId() {
        return nodeId;
    }

    /** The greatest hybrid time noted in the manifest. */
    long lastHlc() {
        return attribute(ATTRIBUTE_LAST_HLC, 0);
    }

    ManifestState state() {
        return manifest.state();
    }

    /** A file id never given before. */
    long newFileId() {
        return nextFileId.getAndIncrement();
    }

    LogPosition replayStart() {
        ManifestState state = manifest.state();
        return new LogPosition(state.logSegment(), state.logOffset());
    }

    /** The position before which the replay needs no records, as the last run has noted it; or 0. */
    long recordsFromAtStart() {
        return recordsFromAtStart;
    }

    /**
     * @param start of the next replay
     * @param recordsFrom later than that if the log in between is kept only for the deltas of trees
     */
    static ManifestState withReplay(ManifestState state, LogPosition start, LogPosition recordsFrom) {
        return state.withLogPosition(start.segmentId(), start.offset())
                .withAttribute(ATTRIBUTE_RECORDS_FROM, start.equals(recordsFrom) ? 0 : recordsFrom.toLong());
    }

    /**
     * Up to where the log is known to have been durable: what lies before the place to replay from was, when it was
     * noted, and all of it was at the last clean stop.
     */
    LogPosition logDurableUntil() {
        return LogPosition.of(Math.max(replayStart().toLong(), attribute(ATTRIBUTE_LOG_END, 0)));
    }

    /** Files among the tables that are none. */
    List<Path> unknownTables() throws IOException {
        return SstableFiles.unknown(files, tables());
    }

    /** Opens the live tables; deletes what an interrupted flush or compaction has left. */
    List<Sstable> openTables(SstableContext context) throws IOException {
        SstableFiles.deleteOrphans(files, tables(), manifest.state().tables());
        List<Sstable> opened = new ArrayList<>();
        try {
            for (long id : manifest.state().tables()) {
                opened.add(Sstable.open(context, SstableFiles.path(tables(), id), id));
            }
        } catch (IOException | RuntimeException e) {
            opened.forEach(Sstable::release);
            throw e;
        }
        return opened;
    }

    /** Changes the manifest, durably; table files made before are durable too. */
    synchronized void install(UnaryOperator<ManifestState> change, long lastHlc) throws IOException {
        files.syncDirectory(tables());
        manifest.install(change.apply(ofThisRun(manifest.state())).withAttribute(ATTRIBUTE_LAST_HLC, lastHlc));
        beginFailure = null;
    }

    /** Whether nobody knows which manifest a restart would find; then no table that either names may be deleted. */
    boolean isUncertain() {
        return manifest.isUncertain();
    }

    /**
     * Notes that nothing was lost, so that the next run is of the same incarnation, and misses the log if it has gone.
     */
    void noteCleanStop(long lastHlc, long logEnd) throws IOException {
        install(state -> state.withAttribute(ATTRIBUTE_CLEAN, 1).withAttribute(ATTRIBUTE_LOG_END, logEnd), lastHlc);
    }

    /** Gives the directory up for other processes. */
    @Override
    public void close() throws IOException {
        processLock.close();
    }
}
