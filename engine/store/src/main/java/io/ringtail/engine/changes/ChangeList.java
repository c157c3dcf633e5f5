package io.ringtail.engine.changes;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists which records of a store change under the watched prefixes, whoever changes them. A reader takes the names, and
 * reads what the store has now. So a name may come twice, but none is lost without a broken position.
 *
 * <p>A writer only copies the name into the buffer of its stripe. Readers and the flusher write the buffers out. The
 * list costs no sync for a write, because the commit log has the name too:
 *
 * <ol>
 *   <li>Each frame says up to which position it covers the commit log.
 *   <li>The list is synced before the log lets a segment go.
 *   <li>A start lists the records of the later log again, in a new segment.
 * </ol>
 *
 * <p>An expiry changes no record. So somebody else {@linkplain #expired lists} it, and says how far that has come. The
 * store keeps an expired value until the list has its expiry durably, so that a start can find those that it has
 * missed.
 *
 * <p>A list that cannot be written deletes its files, which breaks all positions. It never fails a write or a flush.
 *
 * <p>One for each store. Safe for concurrent use. Its own lock is held during I/O, and is taken before the write lock.
 */
public final class ChangeList {
    public static final long BYTES_MAX_DEFAULT = 1L << 30;

    /** In place of the time up to which expiries are listed, while nobody lists them. */
    public static final long NO_EXPIRIES = Long.MAX_VALUE;

    private static final String DIRECTORY = "changes";
    private static final int FRAME_BYTES = 8 << 10;
    private static final long SEGMENT_BYTES_MAX = 16 << 20;
    private static final int SEGMENTS_MIN = 8;

    /** A replay writes its names out when one stripe has so many bytes of them. */
    private static final int REPLAYED_STRIPE_BYTES = 64 << 10;

    /** Expired values stay in an idle store for about so long. */
    private static final long UNSYNCED_EXPIRY_MILLIS_MAX = 30_000;

    /** Where the list lies, and whose it is. */
    public record Place(FileSystem files, Path storeDirectory, long storeId, LongSupplier randoms) {}

    private final WriteLock writeLock;
    private final Consumer<IOException> failures;
    private volatile long bytesMax = BYTES_MAX_DEFAULT;
    private volatile long diskBytes;
    private volatile @Nullable Predicate<Key> isHandedOver;
    private volatile long listedExpiryMillis = NO_EXPIRIES;
    private volatile long syncedExpiryMillis = NO_EXPIRIES;

    // Written under the write lock; each buffer under its stripe.
    private final NameBuffer[] buffers = new NameBuffer[Stripes.COUNT];
    private volatile WatchedPrefixes watched = WatchedPrefixes.NONE;
    /** The prefixes that were first watched while the store was empty. */
    private volatile @Nullable WatchedPrefixes ofNewStore;

    private volatile boolean hasBuffered;
    private volatile long generation;

    // Guarded by this.
    private final ChangeSegments segments;
    private WatchedPrefixes written = WatchedPrefixes.NONE;
    private ChangeFrame.Cover cover = ChangeFrame.Cover.NONE;
    private boolean hasFailed;

    /** Null while the log is replayed. */
    private @Nullable LongSupplier loggedPosition;

    /** @param failures hears when the list has been given up, once until it works again */
    public ChangeList(Place place, WriteLock writeLock, Consumer<IOException> failures) {
        this.writeLock = writeLock;
        this.failures = failures;
        segments =
                new ChangeSegments(place.files, place.storeDirectory.resolve(DIRECTORY), place.storeId, place.randoms);
        Arrays.setAll(buffers, _ -> new NameBuffer());
    }

    /** For a tool that takes records out of a closed store, which no list can tell. */
    public static void delete(FileSystem files, Path storeDirectory) throws IOException {
        ChangeSegments.deleteAll(files, storeDirectory.resolve(DIRECTORY));
    }

    // ---- the start

    /** Takes up the list of the last run. Returns the log position from which {@link #replayed} has to be called. */
    public synchronized long recover(long replayStart) {
        try {
            ChangeSegments.Recovered found = segments.recover();
            if (found != null && found.cover().logPosition() >= replayStart) {
                watched = found.prefixes();
                cover = found.cover();
                listedExpiryMillis = cover.expiredMillis();
                syncedExpiryMillis = cover.expiredMillis();
            } else if (found != null) {
                segments.deleteAll();
            }
        } catch (IOException e) {
            giveUp(e);
        }
        return cover.logPosition();
    }

    /** Like {@link #changed}, for the thread that opens the store. It holds no lock. */
    public void replayed(Key key) {
        changed(key);
        if (buffers[Stripes.indexOf(key.token())].size() >= REPLAYED_STRIPE_BYTES) {
            tryWrite(false);
        }
    }

    /** @param logged the end of what the commit log has written */
    public synchronized void replayEnded(LongSupplier logged) {
        loggedPosition = logged;
        // The log may have lost its end, and may use those positions again. So the old cover must not count any more.
        sync();
    }

    // ---- writers, who hold the write lock

    public void changed(Key key) {
        WatchedPrefixes now = watched;
        // A watched key may point to an inode of any name.
        if (!now.isEmpty() && (key.database() == Key.HIDDEN_DATABASE || now.covers(key))) {
            Predicate<Key> test = isHandedOver;
            buffers[Stripes.indexOf(key.token())].add(key, test != null && test.test(key));
            noteBuffered();
        }
    }

    /** A key or a field of it has expired. Unlike the other writers, the caller need not hold the lock. */
    public void expired(Key key, long millis) {
        if (watched.covers(key)) {
            writeLock.lock(Stripes.of(key));
            try {
                buffers[Stripes.indexOf(key.token())].addExpiry(key, millis);
                noteBuffered();
            } finally {
                writeLock.unlock();
            }
        }
    }

    /** The caller holds the whole lock. */
    public void cleared() {
        if (!watched.isEmpty()) {
            buffers[0].addClearing();
            noteBuffered();
        }
    }

    private void noteBuffered() {
        // Most writes only read the flag, so that threads do not fight for its cache line.
        if (!hasBuffered) {
            hasBuffered = true;
        }
    }

    // ---- readers

    /**
     * Lists other prefixes from now on, also after a restart. Without any, the files go. Does not wait for the disk.
     *
     * @param isStoreEmpty is asked under the write lock
     */
    public void watch(WatchedPrefixes prefixes, BooleanSupplier isStoreEmpty) {
        if (!prefixes.isEmpty() || !watched.isEmpty()) {
            writeLock.runLocked(() -> {
                ofNewStore = isStoreEmpty.getAsBoolean() ? prefixes : null;
                watched = prefixes;
                hasBuffered = true;
            });
        }
    }

    /** Has the names of some keys marked as {@linkplain ChangedName#isHandedOver handed over}; null marks none. */
    public void markHandedOver(@Nullable Predicate<Key> test) {
        isHandedOver = test;
    }

    /** Says that all expiries up to a time are listed, or that {@link #NO_EXPIRIES} are wanted. */
    public void expiriesListed(long millis) {
        listedExpiryMillis = millis;
    }

    /** What {@link #expiriesListed} has said; after a start, what the files remember of it. */
    public long listedExpiryMillis() {
        return listedExpiryMillis;
    }

    /** The store has to keep the values that have expired after this time. */
    public long keepsExpiredAfterMillis() {
        long listed = listedExpiryMillis;
        return listed == NO_EXPIRIES ? NO_EXPIRIES : Math.min(listed, syncedExpiryMillis);
    }

    /** Breaks all positions, because a change may be missing. Waits for the disk. */
    public synchronized void breakPositions(String reason) {
        giveUp(new IOException(reason));
    }

    /**
     * The position before all changes that the store has ever had. It is {@link ChangePosition#NONE} unless the list
     * still has them, and has listed them by prefixes of at least a version. Waits for the disk.
     */
    public synchronized ChangePosition beginning(long watchVersion) throws IOException {
        tryWrite(false);
        return segments.beginning(watchVersion);
    }

    public void bytesMax(long bytes) {
        bytesMax = bytes;
    }

    /** Whether nothing has been listed behind an end. It costs two volatile reads. */
    public boolean endsAt(ChangePage.End end) {
        return !hasBuffered && generation == end.generation();
    }

    /** About so many bytes of names behind a position. Waits for the disk. */
    public synchronized ChangePage read(ChangePosition from, int pageBytes) throws IOException {
        try {
            write(false);
        } catch (IOException e) {
            giveUp(e);
            throw e;
        }
        ChangePage.End end = new ChangePage.End(segments.end(), generation, written.version());
        List<ChangeFrame> frames = new ArrayList<>();
        ChangePosition next = segments.read(from, pageBytes, frames);
        if (next == null) {
            return new ChangePage(true, List.of(), false, end.position(), end);
        }
        Set<ByteBuffer> distinct = new LinkedHashSet<>();
        for (ChangeFrame frame : frames) {
            if (!frame.hasPrefixes()) {
                NameBuffer.forEachName(frame.payload(), distinct::add);
            }
        }
        boolean hasClearing = distinct.remove(ByteBuffer.allocate(0));
        List<ChangedName> names = distinct.stream().map(NameBuffer::decode).toList();
        return new ChangePage(false, names, hasClearing, next, end);
    }

    // ---- the store

    /** Writes the buffers out, and deletes old segments. A tight disk keeps few of them. */
    public synchronized void maintain(boolean isDiskTight) {
        long listed = listedExpiryMillis;
        tryWrite(listed != NO_EXPIRIES && listed - syncedExpiryMillis > (isDiskTight ? 0 : UNSYNCED_EXPIRY_MILLIS_MAX));
        try {
            segments.trim(isDiskTight ? segmentBytes() : bytesMax);
        } catch (IOException e) {
            giveUp(e);
        }
        diskBytes = segments.bytes();
    }

    /** The size of the files as of the last {@link #maintain}. It does not wait. */
    public long diskBytes() {
        return diskBytes;
    }

    /** Has a restart find all that the commit log has now, even if that part of the log is gone by then. */
    public void sync() {
        tryWrite(true);
    }

    /** Writes nothing more. */
    public synchronized void close() throws IOException {
        segments.close();
    }

    private synchronized void tryWrite(boolean isDurable) {
        try {
            write(isDurable);
        } catch (IOException e) {
            giveUp(e);
        }
    }

    private void write(boolean isDurable) throws IOException {
        if (!hasBuffered && (!isDurable || watched.isEmpty())) {
            return;
        }
        // First the position: whoever has logged a record before it has buffered the name when the lock is free.
        ChangeFrame.Cover nowCovered = new ChangeFrame.Cover(
                loggedPosition == null ? cover.logPosition() : loggedPosition.getAsLong(), listedExpiryMillis);
        NameBuffer names = new NameBuffer();
        WatchedPrefixes prefixes = writeLock.callLocked(() -> takeBuffers(names));
        if (prefixes.isEmpty()) {
            written = prefixes;
            segments.deleteAll();
            return;
        }
        boolean hasOtherPrefixes = prefixes != written;
        if (segments.needsSegment(segmentBytes())) {
            segments.begin(frameOf(prefixes, nowCovered), prefixes == ofNewStore);
        } else if (hasOtherPrefixes) {
            segments.append(frameOf(prefixes, nowCovered));
        }
        written = prefixes;
        append(names, nowCovered);
        // Readers rely on the new prefixes at once, so a restart has to go on with them.
        if (isDurable || hasOtherPrefixes) {
            segments.sync();
            syncedExpiryMillis = nowCovered.expiredMillis();
        }
        hasFailed = false;
    }

    private WatchedPrefixes takeBuffers(NameBuffer into) {
        for (NameBuffer buffer : buffers) {
            buffer.moveTo(into);
        }
        if (hasBuffered) {
            // In this order, so that endsAt never sees the old generation without the flag.
            generation = generation + 1;
            hasBuffered = false;
        }
        return watched;
    }

    private ChangeFrame frameOf(WatchedPrefixes prefixes, ChangeFrame.Cover next) {
        // A listing of expiries that has just begun, or gone back, must be known from this frame on.
        cover = new ChangeFrame.Cover(cover.logPosition(), Math.min(cover.expiredMillis(), next.expiredMillis()));
        return new ChangeFrame(true, cover, ByteBuffer.wrap(prefixes.encode()));
    }

    /** Only the last frame covers more of the log, because a power cut may leave the others without it. */
    private void append(NameBuffer names, ChangeFrame.Cover nowCovered) throws IOException {
        List<ByteBuffer> pieces = names.size() > 0 ? names.pieces(FRAME_BYTES) : List.of(ByteBuffer.allocate(0));
        for (int i = 0; i < pieces.size(); i++) {
            segments.append(new ChangeFrame(false, i == pieces.size() - 1 ? nowCovered : cover, pieces.get(i)));
        }
        cover = nowCovered;
    }

    private long segmentBytes() {
        return Math.min(SEGMENT_BYTES_MAX, bytesMax / SEGMENTS_MIN);
    }

    private void giveUp(IOException cause) {
        ofNewStore = null;
        // No reader has a position, so none needs the expiries until now.
        syncedExpiryMillis = listedExpiryMillis;
        try {
            segments.deleteAll();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        // Nobody may take the list for unchanged, and the next write has to begin a segment.
        hasBuffered = true;
        if (!hasFailed) {
            hasFailed = true;
            failures.accept(cause);
        }
    }
}
