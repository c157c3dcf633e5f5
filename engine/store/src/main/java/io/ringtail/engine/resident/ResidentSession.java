package io.ringtail.engine.resident;

import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.ResidentTree;
import io.ringtail.engine.tree.TreeJournal;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One thread's use of the {@link Residents}. It locks the stripes of a command when that first asks for a resident,
 * unless the thread has them, and keeps them until {@link #end}. Changes are made in place, and can be taken back until
 * {@link #commit}. Confined to its thread.
 *
 * <p>Others wait meanwhile. So a command that would take long is sent away, to a thread that uses records.
 */
public final class ResidentSession implements ResidentCursor.Meter {
    /** What a command or a transaction may read and change of residents: about two milliseconds. */
    private static final int SPENT_BYTES_MAX = 2 << 20;

    /** What an entry counts for at least. */
    private static final int ENTRY_BYTES_MIN = 64;

    /** A larger value is stored at once. It would make one step of a write-back too long. */
    private static final int VALUE_BYTES_MAX = 128 << 10;

    /** A tree with more deltas may have so many changed pages that nobody should wait for their write-back. */
    private static final int FEW_DELTAS = 64;

    private final Residents all;
    final Patience patience;
    final TreeJournal<KeptTree> journal = new TreeJournal<>();

    private final TreeJournal.Sink<KeptTree> toLog = this::log;
    private final Key key = new Key();
    private final ResidentPrefetch prefetch = new ResidentPrefetch();

    /** The stripes whose trees the command has asked for. */
    private long usedStripes;

    private boolean hasLocked;
    private boolean hasUsedTrees;
    private long spentBytes;
    private byte[] copies = {};
    private int copiedBytes;

    public ResidentSession(Residents residents, Patience patience) {
        this.all = residents;
        this.patience = patience;
    }

    /** Brings the trees of the next keys closer to the processor, if commands have used trees since the last call. */
    public void prefetch(Key[] keys, int count) {
        if (hasUsedTrees) {
            hasUsedTrees = false;
            prefetch.run(all, keys, count);
        }
    }

    /** Returns the residents of a key's stripe, which stays locked until {@link #end}. */
    ResidentStripe lock(Key of) {
        if (usedStripes == 0) {
            hasLocked = !all.lock.isHeldByCurrentThread();
            if (hasLocked) {
                all.lock.lock(patience.stripes() | Stripes.of(of));
            }
        }
        usedStripes |= Stripes.of(of);
        hasUsedTrees = true;
        assert all.lock.holds(usedStripes);
        return all.of(of);
    }

    @Override
    public void spends(int bytes) {
        spentBytes += Math.max(bytes, ENTRY_BYTES_MIN);
        if (spentBytes > SPENT_BYTES_MAX) {
            patience.checkMayWait();
        }
    }

    @Override
    public void addsValue(int size) {
        if (size > VALUE_BYTES_MAX) {
            patience.checkMayWait();
        }
    }

    /**
     * Gives a header that was read from the store the time of the last change of its tree. The root in it stays the
     * stored one. The header shows what is live at a moment afterwards.
     */
    public void showLastChange(Key of, Record header, long nowMillis) {
        ResidentStripe residents = all.of(of);
        if (!residents.dirty.mayHaveAny() || !TreeHeader.hasSoleRoot(header)) {
            return;
        }
        residents.lock();
        try {
            if (residents.find(of) instanceof KeptTree kept
                    && kept.tree.hlc() != kept.storedHlc
                    && kept.continues(header)) {
                TreeHeader.replaceRoot(header, kept.tree.hlc(), TreeHeader.root(header));
            }
        } finally {
            residents.unlock();
        }
        boolean ignored = header.isLive(nowMillis);
    }

    /**
     * A copy of the elements of a set or a hash, valid until {@link #end}. Returns null if they are not packed yet,
     * or if the command has read too much for an event loop.
     *
     * @param header live at that moment, and with elements that have records of their own
     */
    public @Nullable SortedElements packed(Key of, Record header, HashSpan span, long nowMillis) {
        ResidentStripe residents = all.of(of);
        SortedElements found = copyOf(of, header, span, nowMillis);
        if (found == null && span.isOpen() && patience.mayWait() && !residents.isInSection()) {
            residents.packer.pack(of);
            found = copyOf(of, header, span, nowMillis);
        }
        return found;
    }

    /**
     * Has the elements packed that {@link #packed} has not found. Returns false if they are not to be expected.
     *
     * @param offload gives work to another thread that may wait, and tells whether that has taken it
     */
    public boolean packSoon(Key of, Predicate<Runnable> offload) {
        ResidentStripe residents = all.of(of);
        residents.lock();
        try {
            return residents.packer.packSoon(of, offload);
        } finally {
            residents.unlock();
        }
    }

    private @Nullable SortedElements copyOf(Key of, Record header, HashSpan span, long nowMillis) {
        ResidentStripe residents = all.of(of);
        residents.lock();
        try {
            KeptElements kept = residents.packer.find(of, header, nowMillis);
            int size = kept == null ? 0 : kept.sizeOf(span);
            // A write of a cluster cannot go to a worker, so the caller finds its own way.
            if (kept == null || (spentBytes + size > SPENT_BYTES_MAX && !patience.mayWait())) {
                return null;
            }
            spentBytes += size;
            if (size > copies.length - copiedBytes) {
                // Earlier copies keep the old array.
                copies = new byte[Math.max(size, Math.min(2 * copies.length + size, SPENT_BYTES_MAX))];
                copiedBytes = 0;
            }
            copiedBytes += size;
            return kept.copy(span, nowMillis, copies, copiedBytes - size);
        } finally {
            residents.unlock();
        }
    }

    // ---- changes

    public boolean hasChanges() {
        return !journal.isEmpty();
    }

    /** Names the present state. 0 is the last commit. */
    public int savepoint() {
        return journal.savepoint();
    }

    public void rollBack(int savepoint) {
        journal.rollBack(savepoint);
    }

    /** Makes the changes final. Those of a node alone go to the log. */
    public void commit() {
        journal.commit(toLog);
    }

    private void log(KeptTree kept, byte[] array, int offset, int size) {
        ResidentStripe residents = all.ofToken(kept.token);
        residents.dirty.changed(kept, size);
        // A long removal changes as many pages as many deltas do.
        kept.deltaCount += kept.tree.hasRemovals() ? FEW_DELTAS : 0;
        residents.host.logDelta(kept.key(key), kept.tree.hlc(), kept.tree.actor(), array, offset, size);
    }

    /** The command has ended. What it has not committed is taken back. */
    public void end() {
        spentBytes = 0;
        copiedBytes = 0;
        if (usedStripes == 0) {
            return;
        }
        try {
            if (!journal.isEmpty()) {
                journal.rollBack(0);
            }
            for (long rest = usedStripes; rest != 0; rest &= rest - 1) {
                ResidentStripe residents = all.at(Long.numberOfTrailingZeros(rest));
                residents.freeRetired();
                residents.owned.shedOverdrawing();
                residents.grown();
            }
        } finally {
            usedStripes = 0;
            if (hasLocked) {
                all.lock.unlock();
            }
        }
    }

    // ---- for commands that use records

    /** Whether {@link #writeBack} of a key would take long. */
    public boolean hasMuchToWriteBack(Key of) {
        ResidentStripe residents = all.of(of);
        if (!residents.dirty.mayHaveAny()) {
            return false;
        }
        residents.lock();
        try {
            return residents.find(of) instanceof KeptTree kept
                    && (kept.writing != null || kept.deltaCount > FEW_DELTAS);
        } finally {
            residents.unlock();
        }
    }

    /**
     * Sees to it that the records of a key have all committed changes of its tree.
     *
     * @param keepsOut whether other commands are to wait with their changes meanwhile
     */
    public void writeBack(Key of, boolean keepsOut) {
        ResidentStripe residents = all.of(of);
        if (!residents.dirty.mayHaveAny()) {
            return;
        }
        KeptTree dirty = null;
        residents.lock();
        try {
            if (residents.find(of) instanceof KeptTree kept && kept.isDirty()) {
                kept.isAwaited |= keepsOut;
                dirty = kept;
            }
        } finally {
            residents.unlock();
        }
        if (dirty != null) {
            residents.dirty.writeBack(dirty);
        }
    }

    /**
     * Brings the residents of some keys into the processor's caches, each step for all keys before the next. It takes
     * no lock, so it reads only objects on the heap, and what it reads may be stale. Confined to one thread.
     */
    private static final class ResidentPrefetch {
        private final @Nullable Resident[] residents = new Resident[Memtable.PREFETCH_MAX];
        private final @Nullable ResidentTree[] trees = new ResidentTree[Memtable.PREFETCH_MAX];

        @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
        private long touched;

        void run(Residents all, Key[] keys, int keyCount) {
            int count = 0;
            for (int i = 0; i < keyCount; i++) {
                if (i == 0 || keys[i].token() != keys[i - 1].token()) {
                    residents[count++] = all.of(keys[i]).table.guess(keys[i].token());
                }
            }
            for (int i = 0; i < count; i++) {
                trees[i] = residents[i] instanceof Resident resident ? resident.tree() : null;
            }
            long sum = 0;
            for (int step = 0; step < ResidentTree.TOUCH_STEPS; step++) {
                for (int i = 0; i < count; i++) {
                    sum += trees[i] instanceof ResidentTree tree ? tree.touch(step) : 0;
                }
            }
            for (int i = 0; i < count; i++) {
                sum += residents[i] instanceof Resident resident ? resident.keySize() : 0;
                residents[i] = null;
                trees[i] = null;
            }
            touched = sum;
        }
    }
}
