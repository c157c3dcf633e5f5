package io.ringtail.engine;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.ClearFloors;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Sstable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current {@link View} of a store, and the rotation of its memtables. A full memtable is replaced at once by a spare
 * one, and waits for the flusher.
 *
 * <p>Safe for concurrent use, unless a method names a lock. Invariants:
 *
 * <ol>
 *   <li>The view changes under the whole write lock only.
 *   <li>Each new memtable begins with a restart entry in the log, so no header is logged as a difference across it.
 * </ol>
 */
final class Memtables {
    private final StoreOptions options;
    private final StoreDirectory directory;
    private final WriteLock writeLock;
    private final StoreLog log;
    private final Reclaimer reclaimer;
    private final Maintainers work;

    /** A log may be from a run that had no reserve, and whose memtables were not made to fit the disk. */
    private long replayedMemtableBytes;

    // Guarded by writeLock.
    private @Nullable Memtable spare;
    private boolean closed;

    @SuppressWarnings("NullAway.Init") // begin sets it
    private volatile View view;

    Memtables(
            StoreOptions options,
            StoreDirectory directory,
            WriteLock writeLock,
            StoreLog log,
            Reclaimer reclaimer,
            Maintainers work) {
        this.options = options;
        this.directory = directory;
        this.writeLock = writeLock;
        this.log = log;
        this.reclaimer = reclaimer;
        this.work = work;
    }

    /** Puts the first view in place, before anybody else calls. It takes its own references to the tables. */
    void begin(long memtableBytes, List<Sstable> tables, ClearFloors floors) {
        replayedMemtableBytes = memtableBytes;
        MemtableHandle first = new MemtableHandle(new Memtable(memtableBytes, writeLock), directory.replayStart());
        view = new View(first, List.of(), tables, floors, reclaimer);
    }

    long replayedMemtableBytes() {
        return replayedMemtableBytes;
    }

    View view() {
        return view;
    }

    /** The caller closes it. */
    View retainView() {
        while (true) {
            View current = view;
            if (current.tryRetain()) {
                return current;
            }
        }
    }

    /** The way into the active memtable for a writer; null stands for the replay. */
    MemtableWriter active(@Nullable StoreWriter writer) {
        return writer == null ? view.active.memtable.writer() : writer.into(view.active);
    }

    void putGrowing(@Nullable StoreWriter writer, Key key, Record record) {
        if (!active(writer).mergeGrowing(key, record)) {
            rotate(Memtable.capacityForGrowing(key.size(), record.size()));
            boolean merged = active(writer).mergeGrowing(key, record);
            assert merged : record;
        }
    }

    /** Returns the way by which it has gone in. */
    MemtableWriter putIntoMemtable(@Nullable StoreWriter writer, Key key, Record record, boolean isWhole) {
        MemtableWriter active = active(writer);
        if (isWhole ? active.replace(key, record) : active.merge(key, record)) {
            return active;
        }
        rotate(Memtable.capacityFor(key.size(), record.size()));
        if (!active(writer).merge(key, record)) {
            throw new AssertionError("an empty memtable of " + view.active.memtable.capacityBytes()
                    + " bytes has no room for " + record.size());
        }
        return active(writer);
    }

    void raiseFloor(int database, long hlc) {
        writeLock.runLocked(() -> replaceView(view.active, view.full, view.tables, view.floors.raise(database, hlc)));
        work.compacting().wake();
    }

    /**
     * Has all that was replayed flushed, so that the log it came from can go and is not replayed, and flushed, at the
     * next start again.
     */
    void rotateReplayed() {
        writeLock.runLocked(() -> {
            View current = view;
            if (!current.active.memtable.isEmpty()) {
                rotate(0);
            } else if (replayedMemtableBytes != options.memtableBytes()) {
                Memtable fitting = new Memtable(options.memtableBytes(), writeLock);
                replaceView(
                        new MemtableHandle(fitting, directory.replayStart()),
                        current.full,
                        current.tables,
                        current.floors);
            }
        });
    }

    /** Has a memtable written out, if nothing has had it already. Under some stripes that waits for an append. */
    void rotateIfActive(MemtableHandle handle) {
        if (writeLock.isHeldByCurrentThread() && !writeLock.holdsWhole()) {
            handle.isDue = true;
            return;
        }
        writeLock.runLocked(() -> {
            if (view.active == handle && !closed) {
                rotate(0);
            }
        });
    }

    /**
     * Puts an empty memtable with room for a value that will be patched in the active one's place. The caller holds the
     * write lock.
     */
    MemtableHandle rotateFor(Key key, int valueSize) {
        rotate(Memtable.capacityForGrowing(key.size(), valueSize));
        return view.active;
    }

    /** Puts an empty memtable in the active one's place. The caller holds the whole write lock. */
    void rotate(long capacityNeeded) {
        if (!writeLock.holdsWhole()) {
            throw new OutOfMemoryError("the memtable and its overflow are full");
        }
        Memtable fresh = spare;
        spare = null;
        if (fresh == null || fresh.capacityBytes() < capacityNeeded) {
            if (fresh != null) {
                fresh.close();
            }
            long capacity = log.isReplaying() ? replayedMemtableBytes : options.memtableBytes();
            fresh = new Memtable(Math.max(capacity, capacityNeeded), writeLock);
        }
        View current = view;
        LogPosition start = log.isReplaying() ? directory.replayStart() : log.restart();
        if (!log.isReplaying()) {
            log.notes().logAgain();
        }
        List<MemtableHandle> full = new ArrayList<>(current.full.size() + 1);
        current.active.memtable.seal();
        full.add(current.active);
        full.addAll(current.full);
        replaceView(new MemtableHandle(fresh, start), full, current.tables, current.floors);
        work.flushing().wake();
    }

    /** The caller holds the write lock. */
    void replaceView(MemtableHandle active, List<MemtableHandle> full, List<Sstable> tables, ClearFloors floors) {
        View old = view;
        view = new View(active, full, tables, floors, reclaimer);
        old.close();
    }

    void maybePrefault() {
        if (Prefaulter.isDue(view.active)) {
            work.prefaulting().wake();
        }
    }

    /** Makes a memtable ahead of need, so that no writer waits for its memory to be prepared. */
    void prepareSpare() {
        prepareSpare(options.memtableBytes());
    }

    private void prepareSpare(long capacityBytes) {
        if (!lacksSpare(capacityBytes)) {
            return;
        }
        Memtable unneeded = new Memtable(capacityBytes, writeLock);
        writeLock.lock();
        try {
            if (lacksSpare(capacityBytes)) {
                Memtable smaller = spare;
                spare = unneeded;
                unneeded = smaller;
            }
        } finally {
            writeLock.unlock();
        }
        if (unneeded != null) {
            unneeded.close();
        }
    }

    /** The same, if the active memtable has no room for a value that will be patched. */
    void prepareSpareFor(Key key, int valueSize) {
        long capacity = Memtable.capacityForGrowing(key.size(), valueSize);
        Memtable active = view.active.memtable;
        if (capacity > options.memtableBytes() && active.capacityBytes() - active.usedBytes() < capacity) {
            prepareSpare(capacity);
        }
    }

    private boolean lacksSpare(long capacityBytes) {
        return writeLock.callLocked(() -> !closed && (spare == null || spare.capacityBytes() < capacityBytes));
    }

    /** Whether so many memtables wait for their flush that a failing one has writes refused. */
    boolean tooManyWait() {
        return view.full.size() > options.fullMemtablesMax();
    }

    /** Whether this call is the one that closes. */
    boolean beginClosing() {
        return writeLock.callLocked(() -> {
            boolean first = !closed;
            closed = true;
            return first;
        });
    }

    /** Has the active memtable written out, unless it is empty. */
    void rotateUnlessEmpty() {
        writeLock.runLocked(() -> {
            if (!view.active.memtable.isEmpty()) {
                rotate(0);
            }
        });
    }

    /** Frees the spare memtable and the store's own reference to the view. */
    void free() {
        if (spare != null) {
            spare.close();
        }
        view.close();
    }
}
