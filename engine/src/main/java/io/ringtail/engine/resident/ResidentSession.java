package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TreeHeader;
import io.ringtail.engine.tree.ResidentCursor;
import io.ringtail.engine.tree.TreeJournal;
import org.jspecify.annotations.Nullable;

/**
 * One thread's use of the {@link Residents}. It takes the store's write lock when a command first asks for a resident,
 * unless the thread has it, and keeps it until {@link #end}. Changes are made in place, and can be taken back until
 * {@link #commit}. Confined to its thread.
 *
 * <p>Everybody waits meanwhile. So a command that would take long is sent away, to a thread that uses records.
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

    final Residents residents;
    final RecordReader records;
    final Patience patience;
    final TreeJournal<KeptTree> journal = new TreeJournal<>();

    private final TreeJournal.Sink<KeptTree> toLog = this::log;
    private final Key key = new Key();
    private boolean isInUse;
    private boolean hasLocked;
    private long spentBytes;
    private byte[] copies = {};
    private int copiedBytes;

    public ResidentSession(Residents residents, RecordReader records, Patience patience) {
        this.residents = residents;
        this.records = records;
        this.patience = patience;
    }

    @SuppressWarnings("LockNotBeforeTry") // end unlocks
    void lock() {
        if (!isInUse) {
            isInUse = true;
            hasLocked = !residents.host.lock().isHeldByCurrentThread();
            if (hasLocked) {
                residents.host.lock().lock();
            }
        }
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

    /** See {@link Residents#showLastChange}. The header shows what is live at a moment afterwards. */
    public void showLastChange(Key of, Record header, long nowMillis) {
        if (residents.dirty.mayHaveAny() && TreeHeader.hasSoleRoot(header)) {
            residents.showLastChange(of, header);
            boolean ignored = header.isLive(nowMillis);
        }
    }

    /**
     * A copy of the elements of a set or a hash, valid until {@link #end}. Returns null if they are not packed yet.
     *
     * @param header live at that moment, and with elements that have records of their own
     */
    public @Nullable SortedElements packed(Key of, Record header, long nowMillis) {
        SortedElements found = copyOf(of, header, nowMillis);
        if (found == null && patience.mayWait() && !residents.host.lock().isHeldByCurrentThread()) {
            residents.packer.pack(of);
            found = copyOf(of, header, nowMillis);
        }
        return found;
    }

    private @Nullable SortedElements copyOf(Key of, Record header, long nowMillis) {
        residents.host.lock().lock();
        try {
            KeptElements kept = residents.packer.find(of, header, nowMillis);
            if (kept == null) {
                return null;
            }
            spends(kept.size);
            if (kept.size > copies.length - copiedBytes) {
                // Earlier copies keep the old array.
                copies = new byte[Math.max(kept.size, Math.min(2 * copies.length + kept.size, SPENT_BYTES_MAX))];
                copiedBytes = 0;
            }
            copiedBytes += kept.size;
            return kept.copyTo(copies, copiedBytes - kept.size);
        } finally {
            residents.host.lock().unlock();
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

    /** Hands the changes to the log. */
    public void commit() {
        journal.commit(toLog);
    }

    private void log(KeptTree kept, byte[] array, int offset, int size) {
        residents.dirty.changed(kept);
        residents.host.logDelta(kept.key(key), kept.tree.hlc(), kept.tree.actor(), array, offset, size);
    }

    /** The command has ended. What it has not committed is taken back. */
    public void end() {
        spentBytes = 0;
        copiedBytes = 0;
        if (!isInUse) {
            return;
        }
        isInUse = false;
        try {
            if (!journal.isEmpty()) {
                journal.rollBack(0);
            }
            residents.freeRetired();
            residents.grown();
        } finally {
            if (hasLocked) {
                residents.host.lock().unlock();
            }
        }
    }

    // ---- for commands that use records

    /** Whether {@link #writeBack} of a key would take long. */
    public boolean hasMuchToWriteBack(Key of) {
        if (!residents.dirty.mayHaveAny()) {
            return false;
        }
        residents.host.lock().lock();
        try {
            return residents.find(of) instanceof KeptTree kept
                    && (kept.writing != null || kept.deltaCount > FEW_DELTAS);
        } finally {
            residents.host.lock().unlock();
        }
    }

    /**
     * Sees to it that the records of a key have all committed changes of its tree.
     *
     * @param keepsOut whether other commands are to wait with their changes meanwhile
     */
    public void writeBack(Key of, boolean keepsOut) {
        if (!residents.dirty.mayHaveAny()) {
            return;
        }
        KeptTree dirty = null;
        residents.host.lock().lock();
        try {
            if (residents.find(of) instanceof KeptTree kept && kept.isDirty()) {
                kept.isAwaited |= keepsOut;
                dirty = kept;
            }
        } finally {
            residents.host.lock().unlock();
        }
        if (dirty != null) {
            residents.dirty.writeBack(dirty);
        }
    }
}
