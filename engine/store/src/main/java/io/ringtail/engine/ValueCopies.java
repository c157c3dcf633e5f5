package io.ringtail.engine;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.memtable.MemtableWriter;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Copies large values into the active memtable before they are changed.
 *
 * <p>A value in the active memtable is changed in its place if it has room to grow. A value in a table, or without
 * room, must be copied first. A thread that may wait makes the copy without the write lock, so other clients go on.
 *
 * <p>Readers do not see the copy until the first {@linkplain #patch change}. The log gets that change and not the
 * value: the value is still where it was, in a table or in the log, until the memtable with the copy is written out.
 * While a copy is made, the value is not changed in its place. If another write replaces the value, the copy is not
 * used.
 *
 * <p>One per store. A copy is added under the whole write lock, and used under the stripe of its key.
 */
final class ValueCopies {
    /** Copies that were made and not used yet. */
    private static final int UNUSED_MAX = 16;

    /** Zero bytes that may be written between a value and what is put behind it, without a copy. */
    private static final int GAP_MAX = 256 << 10;

    /**
     * Copied at a time: so a copy takes little of the heap, and the JVM, which stops no thread in the midst of such a
     * piece, holds up nobody for long.
     */
    private static final int PART_BYTES = 256 << 10;

    private static final class Copy {
        final Key key;
        final MemtableHandle target;
        final Memtable.Room room;
        final CountDownLatch ended = new CountDownLatch(1);
        boolean isMade;
        /** Whether it is a copy of no bytes, which fits every empty value. */
        boolean isOfNothing;
        long hlc;
        long actor;

        Copy(Key key, MemtableHandle target, Memtable.Room room) {
            this.key = new Key().setEncoded(key.bytes(), 0, key.size());
            this.target = target;
            this.room = room;
        }

        boolean isOf(long baseHlc, long baseActor) {
            return hlc == baseHlc && actor == baseActor;
        }
    }

    private final Memtables memtables;
    private final WriteLock writeLock;
    private final List<Copy> copies = new CopyOnWriteArrayList<>();
    /** Called by whoever makes a copy, when others may not change the value any more and before it is read. */
    Runnable whileCopying = () -> {};

    ValueCopies(Memtables memtables, WriteLock writeLock) {
        this.memtables = memtables;
        this.writeLock = writeLock;
    }

    /** Whether a value is being copied just now. The caller holds the write lock. */
    boolean isUnderWay(Key key) {
        return !copies.isEmpty() && underWay(key) != null;
    }

    private @Nullable Copy underWay(Key key) {
        for (Copy copy : copies) {
            if (!copy.isMade && copy.key.isSame(key)) {
                return copy;
            }
        }
        return null;
    }

    /**
     * Makes a change to the copy of the version that is changed; false when there is none. The caller holds the write
     * lock, and knows that the version is the newest.
     */
    boolean patch(Memtable active, MemtableWriter writer, Key key, ValuePatch patch) {
        for (Copy copy : copies) {
            if (copy.isMade
                    && copy.target.memtable == active
                    && copy.key.isSame(key)
                    && (copy.isOfNothing ? isEmpty(active, key) : copy.isOf(patch.baseHlc(), patch.baseActor()))) {
                copies.remove(copy);
                return writer.patch(key, patch, copy.room);
            }
        }
        return false;
    }

    private static boolean isEmpty(Memtable active, Key key) {
        Record held = new Record();
        return active.get(key, held, ValuePart.NONE) && canBeChanged(held) && held.wholeValueSize() == 0;
    }

    /**
     * Whether a change of the value at a key would find a copy of it. The caller holds the write lock.
     *
     * @param held empty for a value that is to be made of nothing
     */
    boolean isMade(Key key, Record held) {
        MemtableHandle active = memtables.view().active;
        return copies.stream()
                .anyMatch(copy -> copy.isMade
                        && copy.target == active
                        && copy.key.isSame(key)
                        && (copy.isOfNothing ? held.wholeValueSize() == 0 : copy.isOf(held.hlc(), held.actor())));
    }

    /**
     * Whether a value can become so long in its place, and costs no more than what is put behind it. The caller holds
     * the write lock.
     */
    boolean hasRoom(Key key, int sizeBefore, int size) {
        return size - sizeBefore <= GAP_MAX && memtables.view().active.memtable.hasRoomToGrow(key, size);
    }

    /**
     * Copies the value at a key, or waits for whoever is copying it. Does nothing when it can be changed in its place,
     * or is no large value any more. May wait for the disk; not to be called with the write lock held.
     *
     * @param size how long the value is to become
     */
    void make(StoreSession session, Key key, int size) throws IOException {
        Record held = new Record();
        if (session.get(key, held, ValuePart.NONE, true) != Lookup.FOUND || !canBeChanged(held)) {
            return;
        }
        int needed = Math.max(size, held.wholeValueSize());
        Copy copy = begin(key, held.wholeValueSize(), needed);
        if (copy != null) {
            copy(session, copy, needed);
        }
    }

    /** Makes a copy of no bytes, and zeros behind it. Not to be called with the write lock held. */
    void makeZeros(Key key, int size) throws IOException {
        Copy copy = begin(key, 0, size);
        if (copy != null) {
            boolean isMade = false;
            try {
                copy.isOfNothing = true;
                copy.target.memtable.filled(copy.room, 0, size);
                isMade = true;
            } finally {
                end(copy, new Record(), isMade);
            }
        }
    }

    /** Takes room for a copy; null when somebody else has made one, who was waited for, or when none is needed. */
    private @Nullable Copy begin(Key key, int sizeBefore, int size) throws IOException {
        memtables.prepareSpareFor(key, size);
        Copy others;
        writeLock.lock();
        try {
            others = underWay(key);
            if (others == null) {
                return hasRoom(key, sizeBefore, size) ? null : takeRoom(key, size);
            }
        } finally {
            writeLock.unlock();
        }
        await(others);
        return null;
    }

    static boolean canBeChanged(Record record) {
        return record.hasValue() && !record.isTombstone() && !record.isCausal();
    }

    private static void await(Copy copy) throws IOException {
        try {
            copy.ended.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private Copy takeRoom(Key key, int size) {
        MemtableHandle active = memtables.view().active;
        boolean areMany = copies.size() >= UNUSED_MAX;
        copies.removeIf(copy -> copy.isMade && (areMany || copy.target != active || copy.key.isSame(key)));
        Place place = takePlace(key, size);
        Copy begun = new Copy(key, place.target, place.room);
        copies.add(begun);
        return begun;
    }

    /** Where a value is copied to, in a memtable that is held for that. */
    record Place(MemtableHandle target, Memtable.Room room) {}

    /** Takes room for a value of another key. Not to be called with the write lock held. */
    Place take(Key key, int size) {
        memtables.prepareSpareFor(key, size);
        return writeLock.callLocked(() -> takePlace(key, size));
    }

    private Place takePlace(Key key, int size) {
        MemtableHandle active = memtables.view().active;
        Memtable.Room room = active.memtable.writer().takeRoom(key, size);
        if (room == null) {
            active = memtables.rotateFor(key, size);
            room = active.memtable.writer().takeRoom(key, size);
        }
        if (room == null) {
            throw new AssertionError("an empty memtable has no room for " + size);
        }
        active.retain();
        return new Place(active, room);
    }

    private void copy(StoreSession session, Copy copy, int size) throws IOException {
        boolean isMade = false;
        Record versions = new Record();
        try {
            whileCopying.run();
            isMade = session.get(copy.key, versions, ValuePart.NONE, true) == Lookup.FOUND
                    && canBeChanged(versions)
                    && versions.wholeValueSize() <= copy.room.capacity()
                    && readParts(session, copy.key, versions, (start, bytes, offset, length) ->
                            copy.target.memtable.fill(copy.room, start, bytes, offset, length));
            if (isMade) {
                copy.target.memtable.filled(copy.room, versions.wholeValueSize(), size);
            }
        } finally {
            end(copy, versions, isMade);
        }
    }

    private void end(Copy copy, Record versions, boolean isMade) {
        writeLock.runLocked(() -> {
            copy.hlc = versions.hlc();
            copy.actor = versions.actor();
            copy.isMade = isMade;
            if (!isMade) {
                copies.remove(copy);
            }
        });
        copy.ended.countDown();
        copy.target.release();
    }

    /** Takes a value part by part, in their order. */
    interface Parts {
        void take(int start, byte[] bytes, int offset, int size);
    }

    /** Reads a value of one version; false when something else has taken its place. */
    static boolean readParts(StoreSession session, Key key, Record versions, Parts into) throws IOException {
        ValuePart part = new ValuePart();
        Record read = new Record();
        int size = versions.wholeValueSize();
        for (int start = 0; start < size; start += PART_BYTES) {
            int end = Math.min(size, start + PART_BYTES);
            if (session.get(key, read, part.bytes(start, end - 1), true) != Lookup.FOUND
                    || !canBeChanged(read)
                    || read.hlc() != versions.hlc()
                    || read.actor() != versions.actor()) {
                return false;
            }
            int offset = read.valueOffset() + start - read.partStart();
            into.take(start, read.valueArray(), offset, end - start);
        }
        return true;
    }
}
