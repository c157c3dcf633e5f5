package io.ringtail.engine;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.resident.ResidentHost;
import io.ringtail.engine.resident.Residents;
import java.io.IOException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Makes each change of a store: in the active memtable, then in the log's pending frame, and then known to those who
 * listen. All this happens under the key's stripe of the write lock. {@link #append} hands the frame to the log, once for
 * many writes. {@link Store} explains the methods that it passes on.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A record is merged into a memtable before it is added to the log. So all that a memtable holds is in the log at or
 *       after the memtable's {@code logStart}, or is a {@linkplain #complete copy} of what older parts hold. The log
 *       before the oldest memtable's may go.
 *   <li>A header is logged as a difference only from the last logged header of its key, and only if no restart entry lies
 *       between them. Each new memtable and each rewrite begins with a restart entry.
 * </ol>
 */
final class StoreWrites {
    /**
     * A memtable with so much of pages and deltas is written out. Residents have the same in memory, and much of it is
     * freed or void by then.
     */
    private static final long WRITTEN_BACK_BYTES_MIN = 24 << 20;

    /** A start has to put these pages into a memtable again. */
    private static final long WRITTEN_BACK_BYTES_MAX = 64 << 20;

    private final WriteLock writeLock;
    private final Memtables memtables;
    private final StoreLog log;
    private final Residents residents;
    private final ValueCopies valueCopies;
    private final SlotChanges changes;
    private final ChangeList changeList;
    private final InodeSlots inodeSlots = new InodeSlots();

    private volatile MergeListener mergeListener = MergeListener.NONE;
    private volatile KeyListener[] keyListeners = {};

    /** Whether keys may have gone that {@link #discarded} has yet to tell of. */
    volatile boolean isDiscarding;

    /** @param residents makes the resident collections, which write through this object */
    StoreWrites(
            WriteLock writeLock,
            Memtables memtables,
            StoreLog log,
            ChangeList changeList,
            Function<StoreWrites, Residents> residents) {
        this.changeList = changeList;
        this.writeLock = writeLock;
        this.memtables = memtables;
        this.log = log;
        valueCopies = new ValueCopies(memtables, writeLock);
        changes = new SlotChanges(writeLock);
        this.residents = residents.apply(this);
    }

    Residents residents() {
        return residents;
    }

    ValueCopies valueCopies() {
        return valueCopies;
    }

    SlotChanges changes() {
        return changes;
    }

    ChangeList changeList() {
        return changeList;
    }

    InodeSlots inodeSlots() {
        return inodeSlots;
    }

    private StoreWriter writerOf(Key key) {
        assert writeLock.holds(Stripes.of(key));
        return log.writers().current();
    }

    /** @param isWhole whether the record has in it all that the active memtable holds of the key */
    void merge(Key key, Record record, boolean isWhole) {
        StoreWriter writer = writerOf(key);
        writer.logMerged(memtables.putIntoMemtable(writer, key, record, isWhole), key, record, isWhole);
        noteChange(key, record);
    }

    /**
     * Merges into the active memtable what nothing older hides, and into the log if that changed anything; the caller
     * holds the write lock.
     */
    Memtable.Outcome accept(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        MemtableWriter active = memtables.active(writer);
        Memtable.Outcome outcome = active.accept(key, record);
        switch (outcome) {
            case MERGED, REFUSED_MERGED -> accepted(writer, active, key, record);
            case NO_ROOM -> memtables.rotate(Memtable.capacityFor(key.size(), record.size()));
            case UNCHANGED, REFUSED -> {}
        }
        return outcome;
    }

    /** {@link #accept} of a record that has in it all that the store holds of the key. Nothing is read. */
    void acceptWhole(Key key, Record whole) {
        StoreWriter writer = writerOf(key);
        accepted(writer, memtables.putIntoMemtable(writer, key, whole, true), key, whole);
    }

    /**
     * Marks the active memtable's record as complete if it has all that was just read of its key. Waits for no lock.
     *
     * @param view that was the newest before the read
     */
    void markComplete(View view, Key key, Record all, Record scratch) {
        if (writeLock.tryLock(Stripes.of(key))) {
            try {
                Memtable active = view.active.memtable;
                if (memtables.view() == view && active.get(key, scratch) && scratch.covers(all)) {
                    active.markHasAll(key);
                }
            } finally {
                writeLock.unlock();
            }
        }
    }

    /** The same for a register, which is merged in first. That adds nothing to the store, so it is not logged. */
    void complete(View view, Key key, Record all) {
        if (writeLock.tryLock(Stripes.of(key))) {
            try {
                if (memtables.view() == view) {
                    memtables.active(log.writers().unlogged()).complete(key, all);
                }
            } finally {
                writeLock.unlock();
            }
        }
    }

    private void accepted(StoreWriter writer, MemtableWriter active, Key key, Record record) {
        if (!log.notes().maybeLogQuote(writer, record)) {
            writer.logMerged(active, key, record, false);
        } else if (record.isCollection() && log.notes().isQuotedExactly(writer, key, record)) {
            active.keepAsBase(record);
        }
        noteChange(key, record);
        if (MemberKeys.isOfTree(key)) {
            countTreeBytes(record);
        }
    }

    /** Tells which version has hidden the record that {@link #accept} has just refused. */
    MemtableWriter refuser() {
        return memtables.active(log.writers().current());
    }

    /**
     * Changes a value in its place, or the copy that was made of it, and has the log say no more than that. The caller
     * holds the write lock.
     *
     * @param copiedMax the largest value that may be copied now
     * @return false, and nothing done, when the active memtable does not hold the value just so, or has no room
     */
    boolean patch(Key key, ValuePatch patch, int copiedMax) {
        StoreWriter writer = writerOf(key);
        MemtableWriter active = memtables.active(writer);
        if (copiedMax < Integer.MAX_VALUE && valueCopies.isUnderWay(key)) {
            return false;
        }
        if (!valueCopies.patch(memtables.view().active.memtable, active, key, patch)
                && !active.patch(key, patch, copiedMax)) {
            return false;
        }
        writer.log.get().addPatch(key, patch);
        memtables.view().active.isPatched = true;
        patch.headerInto(writer.patchHeader);
        noteChange(key, writer.patchHeader);
        return true;
    }

    /**
     * {@link #merge} of a value that was copied ahead. The caller holds the whole write lock.
     *
     * @param header the record but for its value
     * @return false, and nothing done, when the memtable that it is in has been replaced, or holds something that has
     *     to be merged with it
     */
    boolean mergeCopied(Key key, Record header, CopiedValue copied) {
        assert writeLock.holdsWhole();
        if (copied.target != memtables.view().active
                || !copied.logged.takes(header)
                || !memtables.view().active.memtable.writer().merge(key, header, copied.room)) {
            return false;
        }
        log.commitLog().add(copied.logged, header);
        copied.written();
        if (Witnesses.ARE_ON) {
            LookupWitness.checkCopied(memtables, copied.from, key);
        }
        noteChange(key, header);
        return true;
    }

    /** {@link #merge} of a value that will be patched. */
    void mergeGrowing(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        memtables.putGrowing(writer, key, record);
        writer.log.get().add(key, record);
        noteChange(key, record);
    }

    /** See {@link ResidentHost#writeBack}. */
    void writeBack(Key key, Record record) {
        StoreWriter writer = writerOf(key);
        writer.logMerged(memtables.putIntoMemtable(writer, key, record, false), key, record, false);
        changes.changed(key);
        mergeListener.merged(key.token());
        countTreeBytes(record);
    }

    /** Has the memtable written out early if it is mostly pages and deltas. */
    private void countTreeBytes(Record record) {
        MemtableHandle active = memtables.view().active;
        long writtenBytes = active.writtenBackBytes.addAndGet(Delta.OVERHEAD_BYTES + record.size());
        long bytesMax = Math.clamp(residents.bytes() / 2, WRITTEN_BACK_BYTES_MIN, WRITTEN_BACK_BYTES_MAX);
        if (writtenBytes > Math.max(bytesMax, active.memtable.usedBytes() / 2)
                && memtables.view().full.isEmpty()) {
            active.isDue = true;
        }
    }

    /** See {@link ResidentHost#logAhead}. */
    void logAhead(Key key, Record record) {
        writerOf(key).log.get().add(key, record);
    }

    /** See {@link ResidentHost#logDelta}. */
    void logDelta(Key key, long hlc, long actor, byte[] array, int offset, int size) {
        writerOf(key).log.get().addDelta(key, array, offset, size);
        changes.changed(key);
        changeList.changed(key);
        for (KeyListener told : keyListeners) {
            told.changedInPlace(key, hlc, actor);
        }
    }

    private void noteChange(Key key, Record written) {
        residents.changed(key, written);
        changes.changed(key);
        inodeSlots.changed(key);
        changeList.changed(key);
        mergeListener.merged(key.token());
        for (KeyListener told : keyListeners) {
            told.changed(key, written);
        }
    }

    /** Brings closer what a change of these keys will touch beside the memtable. The result means nothing. */
    long prefetchMarks(Key[] keys, int count) {
        return changes.prefetch(keys, count) + mergeListener.prefetch(keys, count);
    }

    synchronized void addKeyListener(KeyListener told) {
        keyListeners = Stream.concat(Stream.of(keyListeners), Stream.of(told)).toArray(KeyListener[]::new);
    }

    synchronized void removeKeyListener(KeyListener told) {
        keyListeners = Stream.of(keyListeners).filter(other -> other != told).toArray(KeyListener[]::new);
    }

    void mergeListener(MergeListener listener) {
        writeLock.runLocked(() -> mergeListener = listener);
    }

    void clear(int database, long hlc) {
        assert writeLock.holdsWhole();
        // Every hand-over of a partition repeats the floors. It is logged again, as its first entry may not be durable.
        if (Long.compareUnsigned(hlc, memtables.view().floors.of(database)) <= 0) {
            log.commitLog().addClear(database, hlc);
            return;
        }
        memtables.raiseFloor(database, hlc);
        log.commitLog().addClear(database, hlc);
        residents.cleared();
        changes.allChanged();
        changeList.cleared();
        mergeListener.cleared(database);
        for (KeyListener told : keyListeners) {
            told.cleared(database);
        }
    }

    long append() throws IOException {
        writeLock.awaitWriters();
        MemtableHandle active = memtables.view().active;
        if (active.isDue || active.memtable.isOverfull()) {
            memtables.rotateIfActive(active);
        }
        memtables.maybePrefault();
        return log.commitLog().append();
    }

    void discarding(TokenRanges ranges) {
        for (KeyListener told : keyListeners) {
            told.discarding(ranges);
        }
    }

    /** Tells of keys that have gone without a write. */
    void discarded() {
        writeLock.runLocked(() -> {
            changes.allChanged();
            residents.cleared();
        });
    }
}
