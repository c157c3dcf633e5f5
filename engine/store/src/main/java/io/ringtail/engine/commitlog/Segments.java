package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.DataVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of a {@link CommitLog}: the prepared segment, the current one, full ones, and sealed ones. It writes frames
 * to them, syncs them and deletes them. Safe for concurrent use, by the locks and invariants that the log lists.
 */
final class Segments {
    /** The size of a segment that has to come out of the reserve of a full disk. */
    private static final long SEGMENT_BYTES_WHEN_FULL = 256 << 10;

    private final LogContext log;

    // Guarded by stateLock; the volatile ones are written under it and read anywhere.
    private final Object stateLock = new Object();
    private @Nullable SegmentWriter current;
    private @Nullable SegmentWriter prepared;
    private final List<SegmentWriter> full = new ArrayList<>();
    private final NavigableMap<Long, Recovery.Segment> sealed;
    private long lastId;
    private long unsyncedSinceNanos;
    private boolean unsynced;
    private volatile long appended;
    private volatile long synced;
    private volatile @Nullable IOException writeFailure;
    private volatile @Nullable IOException failure;
    private volatile boolean preparationWanted;
    /** Why the next segment could not be made ahead of time; null when it could, or was not tried. */
    private volatile @Nullable IOException preparationFailure;

    /** Held while a segment is made. */
    private final ReentrantLock createLock = new ReentrantLock();

    // Guarded by syncLock.
    private final ReentrantLock syncLock = new ReentrantLock();
    /** Also read without the lock by the thread that writes it. */
    private volatile long lastSyncStartNanos;
    /** When what is being synced now was written; meaningful while {@link #syncing}. Guarded by stateLock. */
    private long syncingSinceNanos;

    private boolean syncing;

    private final LogCounters counters;

    private volatile boolean stopping;

    /** Of the next frame. Written under the append lock and the create lock. */
    private int dataVersion;

    Segments(LogContext log, RecoveredLog found) {
        dataVersion = log.options().dataVersion();
        this.log = log;
        sealed = found.segments;
        lastId = found.lastId;
        appended = found.end;
        synced = found.end;
        counters = new LogCounters(found);
        lastSyncStartNanos = nowNanos() - log.options().syncInterval().toNanos();
    }

    private long nowNanos() {
        return log.options().nanoClock().getAsLong();
    }

    /**
     * Writes a frame, and empties its buffer. Returns whether the log's thread has work now. Called with the append lock
     * held.
     */
    boolean write(FrameBuffer writing) throws IOException {
        IOException failed = failure;
        if (failed != null) {
            throw new CommitLogFailedException(failed);
        }
        SegmentWriter last = current;
        SegmentWriter segment = segmentFor(writing.frameSize());
        long before = segment.end();
        segment.write(writing, synced, appended);
        int entries = writing.entryCount();
        writing.reset();
        long now = nowNanos();
        synchronized (stateLock) {
            counters.appended(entries, segment.end() - before);
            if (!unsynced) {
                unsynced = true;
                unsyncedSinceNanos = now;
            }
            appended = segment.endPosition();
        }
        if (segment.isHalfFull() && !preparationWanted) {
            preparationWanted = true;
            return true;
        }
        // A segment that has become full is to be sealed.
        return segment != last || segment.hasCacheToDrop();
    }

    /**
     * Sees to it that what is added next can be written. A frame that the disk has no room for would stay in memory,
     * where it is read, and be gone with the process: so writes are refused while the last segment still has room for
     * what is under way.
     *
     * @return why there is no room; null when there is. Called with the append lock held
     */
    @Nullable
    IOException makeRoomAhead() {
        if (hasRoom()) {
            return null;
        }
        IOException known = preparationFailure;
        if (known != null) {
            return known;
        }
        try {
            makeNextSegment();
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    boolean hasRoom() {
        synchronized (stateLock) {
            return prepared != null
                    || (current != null && current.dataVersion() == dataVersion && !current.isNearlyFull());
        }
    }

    /** The segment the next frame goes to; a new one when it does not fit. Called with the append lock held. */
    private SegmentWriter segmentFor(int frameSize) throws IOException {
        SegmentWriter segment = current;
        if (segment != null && segment.dataVersion() == dataVersion && segment.hasRoomFor(frameSize)) {
            return segment;
        }
        if (segment != null && !segment.hasFrames()) {
            segment.extend(frameSize);
            return segment;
        }
        createLock.lock();
        try {
            SegmentWriter next = prepared;
            if (next == null) {
                next = createSegment(SegmentWriter.capacityFor(frameSize));
            } else if (!next.hasRoomFor(frameSize)) {
                next.extend(frameSize);
            }
            synchronized (stateLock) {
                if (segment != null) {
                    full.add(segment);
                }
                current = next;
                prepared = null;
            }
            // A log that has filled a segment may fill the next during one sync. The writer would then have to make a
            // segment itself, and wait for the disk.
            preparationWanted = segment != null;
        } finally {
            createLock.unlock();
        }
        return current;
    }

    /** Called with the create lock held. */
    private SegmentWriter createSegment(long neededBytes) throws IOException {
        long least = Math.max(neededBytes, Math.min(log.options().segmentSize(), SEGMENT_BYTES_WHEN_FULL));
        long wanted = Math.max(neededBytes, log.options().segmentSize());
        // An id is used once, even when making the segment fails.
        long id = ++lastId;
        return log.createSegment(id, dataVersion, least, wanted);
    }

    /** Has the next frame begin a segment of a data version. Called with the append lock held. */
    void dataVersion(int version) throws IOException {
        createLock.lock();
        try {
            SegmentWriter unused = version == dataVersion ? null : prepared;
            dataVersion = version;
            if (unused != null) {
                synchronized (stateLock) {
                    prepared = null;
                }
                unused.close();
                log.files().delete(unused.path());
                // No frame has ever named its id.
                lastId = unused.id() - 1;
            }
        } finally {
            createLock.unlock();
        }
    }

    /** The data version of the segment that this run has written to last. */
    int writtenDataVersion() {
        synchronized (stateLock) {
            return current == null ? DataVersion.UNMARKED : current.dataVersion();
        }
    }

    /** Makes the next segment ahead of time; that it fails is told, and no failure as long as the current one lasts. */
    void prepareSegment() {
        try {
            makeNextSegment();
        } catch (IOException e) {
            if (!hasRoom()) {
                writeFailure = e;
            }
            log.listener().segmentNotCreated(e);
        }
    }

    /** Makes the next segment if there is none. */
    private void makeNextSegment() throws IOException {
        createLock.lock();
        try {
            if (prepared == null && !stopping) {
                SegmentWriter made = createSegment(0);
                synchronized (stateLock) {
                    prepared = made;
                }
            }
            preparationFailure = null;
        } catch (IOException e) {
            preparationFailure = e;
            counters.failed(e);
            throw e;
        } finally {
            createLock.unlock();
        }
    }

    void dropFromCache() {
        SegmentWriter segment;
        synchronized (stateLock) {
            segment = current;
        }
        if (segment != null && segment.hasCacheToDrop()) {
            segment.dropFromCache();
        }
    }

    /** Seals full segments and, if {@code currentToo}, syncs the current one; tells of the outcome. */
    void sync(boolean currentToo) {
        boolean advanced = false;
        List<Path> sealedNow = new ArrayList<>();
        IOException problem = null;
        syncLock.lock();
        try {
            advanced = failure == null && syncLocked(currentToo, sealedNow);
        } catch (IOException e) {
            problem = e;
            failure = e;
            counters.failed(e);
        } finally {
            syncLock.unlock();
        }
        sealedNow.forEach(log.listener()::segmentSealed);
        if (problem != null) {
            log.listener().failed(problem);
        } else if (advanced) {
            log.listener().synced(synced);
        }
    }

    private boolean syncLocked(boolean currentToo, List<Path> sealedNow) throws IOException {
        List<SegmentWriter> toSeal;
        SegmentWriter toSync;
        long target;
        long startNanos = nowNanos();
        synchronized (stateLock) {
            toSeal = full.isEmpty() ? List.of() : List.copyOf(full);
            toSync = currentToo && appended > synced ? current : null;
            if (toSync != null) {
                target = appended;
                syncing = true;
                syncingSinceNanos = unsyncedSinceNanos;
                unsynced = false;
            } else {
                target = toSeal.isEmpty() ? synced : toSeal.getLast().endPosition();
            }
        }
        if (currentToo) {
            lastSyncStartNanos = startNanos;
        }
        if (toSeal.isEmpty() && toSync == null) {
            return false;
        }
        for (SegmentWriter segment : toSeal) {
            segment.seal();
        }
        if (toSync != null && toSync.hasFrames()) {
            toSync.sync();
        }
        long tookNanos = nowNanos() - startNanos;
        synchronized (stateLock) {
            counters.synced(tookNanos);
            for (SegmentWriter segment : toSeal) {
                full.remove(segment);
                sealed.put(segment.id(), segment.sealed());
                sealedNow.add(segment.path());
            }
            if (toSync != null) {
                syncing = false;
            }
            synced = Math.max(synced, target);
            if (synced == appended) {
                unsynced = false;
            }
        }
        return true;
    }

    void closeSegments() throws IOException {
        List<SegmentWriter> unused = new ArrayList<>();
        synchronized (stateLock) {
            if (prepared != null) {
                unused.add(prepared);
                prepared = null;
            }
            if (current != null) {
                (current.hasFrames() ? full : unused).add(current);
                current = null;
            }
        }
        sync(false);
        for (SegmentWriter segment : unused) {
            segment.close();
            log.files().delete(segment.path());
        }
        if (failure != null) {
            for (SegmentWriter segment : full) {
                segment.close();
            }
        }
    }

    long syncLagMillis() {
        long now = nowNanos();
        synchronized (stateLock) {
            long sinceNanos = syncing ? syncingSinceNanos : unsynced ? unsyncedSinceNanos : now;
            return Math.max(0, (now - sinceNanos) / 1_000_000);
        }
    }

    long bytes() {
        synchronized (stateLock) {
            long bytes = current == null ? 0 : current.end();
            for (SegmentWriter segment : full) {
                bytes += segment.end();
            }
            for (Recovery.Segment segment : sealed.values()) {
                bytes += segment.size();
            }
            return bytes;
        }
    }

    int count() {
        synchronized (stateLock) {
            return sealed.size() + full.size() + (current == null ? 0 : 1);
        }
    }

    CommitLogStatistics statistics() {
        synchronized (stateLock) {
            return counters.statistics();
        }
    }

    void releaseBefore(LogPosition position) throws IOException {
        sync(false); // a full segment can go once it is sealed
        NavigableMap<Long, Recovery.Segment> released;
        synchronized (stateLock) {
            NavigableMap<Long, Recovery.Segment> before = sealed.headMap(position.segmentId(), false);
            released = new TreeMap<>(before);
            before.clear();
        }
        for (Map.Entry<Long, Recovery.Segment> segment : released.entrySet()) {
            Path file = segment.getValue().path();
            try {
                log.files().delete(file);
            } catch (IOException e) {
                synchronized (stateLock) {
                    sealed.putAll(released.tailMap(segment.getKey()));
                }
                throw e;
            }
            log.listener().segmentDeleted(file);
        }
    }

    /** Counts an append that has failed. Writes are refused until one succeeds. */
    void appendFailed(IOException cause) {
        synchronized (stateLock) {
            counters.appendFailed(cause);
        }
        if (failure == null) {
            writeFailure = cause;
        }
    }

    /** Why the last write has failed, or why the next one would; null if there is room. */
    @Nullable
    IOException writeFailure() {
        return writeFailure;
    }

    void writeFailure(@Nullable IOException cause) {
        writeFailure = cause;
    }

    /** Why a sync has failed, or null. */
    @Nullable
    IOException failure() {
        return failure;
    }

    boolean wantsPreparation() {
        return (preparationWanted || preparationFailure != null) && prepared == null;
    }

    boolean wantsRetry() {
        return writeFailure != null || preparationFailure != null;
    }

    long appended() {
        return appended;
    }

    long synced() {
        return synced;
    }

    long appendedBytes() {
        return counters.bytes();
    }

    long lastSyncStartNanos() {
        return lastSyncStartNanos;
    }

    /** From now on no segment is made ahead of need. */
    void stopPreparing() {
        stopping = true;
    }

    /** Closes the files as they are. */
    void abandon() throws IOException {
        List<SegmentWriter> open;
        synchronized (stateLock) {
            open = Stream.concat(full.stream(), Stream.of(current, prepared))
                    .filter(Objects::nonNull)
                    .toList();
        }
        for (SegmentWriter segment : open) {
            segment.close();
        }
    }
}
