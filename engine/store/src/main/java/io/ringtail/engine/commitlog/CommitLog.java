package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.lock.Spinning;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of merges, in segments, that makes acknowledged writes survive.
 *
 * <p>Opened by the store, which hands in its frame lock. A write is: {@link #add} under the frame lock, as the record
 * goes into the memtable; then, once for a whole turn of an event loop, {@link #append}, which writes all that was
 * added, by whomever, as one frame. A frame is whole after a crash or not there. {@link #syncedPosition} says what
 * would survive a power cut.
 *
 * <p>Safe for concurrent use, as the table says. Locks are taken in this order, and no listener is called under one:
 *
 * <pre>
 *   append lock    the writing buffer, the current segment's end; held while a frame is written
 *   frame lock     (the store's) the pending buffer; under the append lock held to swap the buffers only
 *   sync lock      one sync at a time, sealing; held over fsync; never together with the two above
 *   create lock    making of segments, so that their ids are in the order of their use; held over creation
 *   state lock     which segments there are, published positions; short, innermost
 * </pre>
 *
 * Invariants:
 *
 * <ol>
 *   <li>Frames are written in the order of buffer swaps. A frame that could not be written stays in the writing buffer
 *       and is tried again before anything else is.
 *   <li>{@code synced <= appended}. The synced position never passes a segment whose content has not been synced and
 *       that has not got its footer.
 *   <li>After one failed sync the log never writes again: the kernel may have dropped what it could not write, and a
 *       second sync that succeeds would say nothing about it.
 * </ol>
 *
 * {@link Segments} has the files and the last three locks, and {@link LogSyncer} the log's thread. Files and the memory
 * of the buffers are freed by {@link #close}.
 */
public final class CommitLog implements Closeable {
    /** Some tens of microseconds: about as long as another thread takes to write its frame. */
    private static final int APPEND_SPINS = 2048;

    private final Lock frameLock;
    private final CommitLogListener listener;
    private final Segments segments;
    private final LogSyncer syncer;

    // Guarded by frameLock (pending is swapped under appendLock and frameLock).
    private FrameBuffer pending = new FrameBuffer();
    private final LogLanes lanes = new LogLanes();
    private long lastRestart;

    // Guarded by appendLock.
    private final ReentrantLock appendLock = new ReentrantLock();
    private FrameBuffer writing = new FrameBuffer();

    /**
     * Whether the writing buffer has a frame. It is set under the frame lock as well, so that a holder of that lock
     * finds each entry in the pending buffer, in this frame, or before the appended position.
     */
    private volatile boolean isWriting;

    /** Written under the append lock, and read anywhere. */
    private volatile boolean closed;

    private CommitLog(LogContext log, RecoveredLog found, LogPosition replayFrom, Lock frameLock) {
        this.frameLock = frameLock;
        listener = log.listener();
        lastRestart = replayFrom.toLong();
        segments = new Segments(log, found);
        syncer = new LogSyncer(log.options(), segments, this::append);
    }

    /**
     * Opens the log of a directory, which exists; replays what it holds from {@code replayFrom} on, and goes on in a
     * new segment. When there is no room for one, the log opens unwritable and gets writable when there is.
     *
     * @param replayFrom what {@link #position} said when everything before it had become durable elsewhere
     * @param frameLock guards {@code add*}: their callers hold it, {@link #append} takes it
     * @throws io.ringtail.engine.io.CorruptionException when what was durable is damaged; see {@link CommitLogRepair}
     */
    public static CommitLog open(
            FileSystem fileSystem,
            Path directory,
            CommitLogOptions options,
            LogPosition replayFrom,
            CommitLogReplay target,
            Lock frameLock,
            CommitLogListener listener)
            throws IOException {
        LogContext context = new LogContext(fileSystem, directory, options, listener);
        CommitLog log = new CommitLog(context, Recovery.run(context, replayFrom, target), replayFrom, frameLock);
        log.segments.prepareSegment();
        log.syncer.start();
        return log;
    }

    // ---- writing

    /**
     * The pending frame, with all that the lanes have. Whatever is added now comes behind that. The caller holds the
     * frame lock, and asks again for each entry.
     */
    public FrameBuffer frame() {
        if (!lanes.isUnused()) {
            lanes.mergeInto(pending);
        }
        return pending;
    }

    /** A way into the next frames for one thread, which needs no frame lock. The caller holds that lock. */
    public LogLane openLane() {
        return lanes.open();
    }

    /** Takes what is left in a lane whose thread has ended. The caller holds the frame lock. */
    public void closeLane(LogLane lane) {
        FrameBuffer ignored = frame();
        lanes.close(lane);
    }

    /** Adds a record to the next frame. The caller holds the frame lock. */
    public void add(Key key, Record record) {
        frame().add(key, record);
    }

    /**
     * Returns a {@link #position} from which a replay needs no earlier header as a base. Such a replay may leave out
     * all records that were added before this call. The caller holds the frame lock.
     */
    public LogPosition restart() {
        long position = segments.appended();
        FrameBuffer frame = frame();
        if (frame.needsRestart) {
            // If two restarts share a position, a replay from there may be meant for the first one.
            frame.addRestart(position == lastRestart ? LogFormat.NO_POSITION : position);
        }
        lastRestart = position;
        return LogPosition.of(position);
    }

    /**
     * Adds a record that was encoded ahead to the next frame, at no more cost than that of the others in it. The caller
     * holds the frame lock. The entries' order within a frame does not matter: merging them does not depend on it, and
     * a patch whose base is hidden by then is of no use.
     *
     * @param header what the record is but for its value
     */
    public void add(RecordAhead record, Record header) {
        pending = record.exchange(header, frame());
    }

    /** Adds the clearing of a database to the next frame. The caller holds the frame lock. */
    public void addClear(int database, long hlc) {
        frame().addClear(database, hlc);
    }

    /** Adds entries that were encoded ahead to the next frame, and empties the batch. The caller holds the lock. */
    public void addAll(FrameBuffer batch) {
        frame().addAll(batch);
        // These entries may be older than those of earlier frames, so no replay may begin with them.
        pending.needsRestart = true;
        batch.reset();
    }

    /**
     * Whether anything that was added is not in a file yet. That includes the frame that another thread is writing, for
     * which {@link #append} waits. The caller holds the frame lock.
     */
    public boolean hasPending() {
        return isWriting || !frame().isEmpty();
    }

    /** Bytes that wait for {@link #append}; append before it reaches 2 GiB. The caller holds the frame lock. */
    public int pendingBytes() {
        return frame().size();
    }

    /**
     * Writes all that was added before the call as one frame; returns a position that covers it. Whoever calls at the
     * same time shares a frame and waits for it. Not to be called with the frame lock held.
     *
     * @throws IOException when it could not be written; it is kept and will be tried again, see {@link #writable}
     */
    public long append() throws IOException {
        long position = 0;
        boolean recovered = false;
        boolean isExhausted = false;
        IOException problem = null;
        Spinning.lock(appendLock, APPEND_SPINS);
        try {
            if (closed) {
                throw new IllegalStateException("append to a closed commit log");
            }
            writeFrame(); // the one kept from an attempt that failed, if any
            swapBuffers();
            writeFrame();
            position = segments.appended();
            IOException noRoom = segments.makeRoomAhead();
            recovered = segments.writeFailure() != null && noRoom == null;
            isExhausted = segments.writeFailure() == null && noRoom != null;
            segments.writeFailure(noRoom);
        } catch (IOException e) {
            problem = e;
            segments.appendFailed(e);
        } finally {
            appendLock.unlock();
        }
        if (problem != null) {
            if (segments.failure() == null) {
                listener.writeFailed(problem);
                if (!syncer.isCurrentThread()) {
                    syncer.wake(); // the log's own thread, when it tries again, is to pause before the next attempt
                }
            }
            throw problem;
        }
        if (recovered) {
            listener.writableAgain();
        } else if (isExhausted) {
            listener.writeFailed(Objects.requireNonNull(segments.writeFailure()));
        }
        return position;
    }

    /** Writes the writing buffer, if there is anything in it. Called with the append lock held. */
    private void writeFrame() throws IOException {
        if (writing.isEmpty()) {
            return;
        }
        boolean hasWork = segments.write(writing);
        isWriting = false;
        if (hasWork || syncer.policy() == SyncPolicy.ALWAYS) {
            syncer.wake();
        }
    }

    private void swapBuffers() {
        frameLock.lock();
        try {
            if (!frame().isEmpty()) {
                FrameBuffer swap = writing;
                writing = pending;
                pending = swap;
                pending.needsRestart |= writing.needsRestart;
                isWriting = true;
            }
        } finally {
            frameLock.unlock();
        }
    }

    /**
     * Does what is due: retries a failed write, makes the next segment, seals full ones, syncs as the policy says.
     * Called by the log's thread; by somebody else when it has none.
     *
     * @return nanoseconds until something may be due again, unless something is written before
     */
    public long runOnce() {
        return syncer.runOnce();
    }

    /**
     * Makes everything appended before the call durable, whatever the policy.
     *
     * @throws CommitLogFailedException when that failed, now or earlier
     */
    public void sync() throws CommitLogFailedException {
        segments.sync(true);
        IOException failed = segments.failure();
        if (failed != null) {
            throw new CommitLogFailedException(failed);
        }
    }

    /**
     * Makes the next segment if that is due. Blocks on the disk. A thread that writes in bulk calls this between its
     * appends. Otherwise it outruns the log's thread, and all writers wait while a segment is made.
     */
    public void maybePrepareSegment() {
        if (segments.wantsPreparation()) {
            segments.prepareSegment();
        }
    }

    /** Gives all further frames a {@link io.ringtail.engine.io.DataVersion}. Blocks on the disk. */
    public void dataVersion(int version) throws IOException {
        appendLock.lock();
        try {
            segments.dataVersion(version);
        } finally {
            appendLock.unlock();
        }
        segments.prepareSegment();
    }

    // ---- what others may know

    /** That of the last frame since the log was opened. */
    public int writtenDataVersion() {
        return segments.writtenDataVersion();
    }

    /** End of what has been written to files. */
    public long appendedPosition() {
        return segments.appended();
    }

    /** End of what would survive a power cut. */
    public long syncedPosition() {
        return segments.synced();
    }

    /**
     * A place for the manifest: whatever is added after this call will be found by a replay from here. What was added
     * before the call may be too.
     */
    public LogPosition position() {
        return LogPosition.of(segments.appended());
    }

    /** Bytes of frames written since the log was opened. */
    public long appendedBytes() {
        return segments.appendedBytes();
    }

    /** Whether writes can be taken. When not, {@link #unwritableReason} says why. */
    public boolean writable() {
        return segments.writeFailure() == null && segments.failure() == null;
    }

    /** Why writes are refused now, or null. */
    public @Nullable IOException unwritableReason() {
        IOException failed = segments.failure();
        return failed != null ? failed : segments.writeFailure();
    }

    /** Why the log has failed for good, or null. */
    public @Nullable IOException failure() {
        return segments.failure();
    }

    /** Age of the oldest write that is not durable yet; 0 when there is none, and under {@link SyncPolicy#NO}. */
    public long syncLagMillis() {
        return syncer.policy() == SyncPolicy.NO ? 0 : segments.syncLagMillis();
    }

    public SyncPolicy policy() {
        return syncer.policy();
    }

    /** Changes the sync policy from now on. */
    public void policy(SyncPolicy newPolicy) {
        syncer.policy(newPolicy);
    }

    /** Bytes of all segments' frames, and of what frames them. */
    public long bytes() {
        return segments.bytes();
    }

    /** How many segments hold frames. */
    public int segments() {
        return segments.count();
    }

    public CommitLogStatistics statistics() {
        return segments.statistics();
    }

    // ---- letting go

    /**
     * Deletes the segments all of whose frames lie before {@code position}, which a manifest, durable by now, names as
     * the place to replay from.
     */
    public void releaseBefore(LogPosition position) throws IOException {
        segments.releaseBefore(position);
    }

    /**
     * Writes what is pending, makes everything durable, seals the last segment.
     *
     * <p>Nobody adds or appends any more; called by one thread, again without effect.
     *
     * @throws IOException when any of that failed; files and memory are freed all the same
     */
    @Override
    public void close() throws IOException {
        IOException problem = null;
        if (closed) {
            return;
        }
        // First the thread, which would go on retrying a failed write after the log is closed.
        syncer.stop();
        try {
            append();
        } catch (IOException e) {
            problem = e;
        }
        markClosed();
        try {
            segments.closeSegments();
        } catch (IOException e) {
            problem = e;
        }
        IOException failed = segments.failure();
        if (failed != null) {
            problem = new CommitLogFailedException(failed);
        }
        closeBuffers();
        if (problem != null) {
            throw problem;
        }
    }

    /** Frees files and memory as they are; nothing more is written. As {@link #close} otherwise. */
    public void abandon() throws IOException {
        if (closed) {
            return;
        }
        syncer.stop();
        markClosed();
        try {
            segments.abandon();
        } finally {
            closeBuffers();
        }
    }

    private void closeBuffers() {
        frameLock.lock();
        try {
            pending.close();
        } finally {
            frameLock.unlock();
        }
        writing.close();
    }

    private void markClosed() {
        appendLock.lock();
        try {
            closed = true;
        } finally {
            appendLock.unlock();
        }
    }
}
