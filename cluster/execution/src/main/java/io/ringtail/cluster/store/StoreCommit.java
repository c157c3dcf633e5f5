package io.ringtail.cluster.store;

import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.CommitTiming;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.cluster.view.DataView;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Commits to this node's own store, and hands each turn to the commit log. Confined to its thread. */
public final class StoreCommit implements Commit {
    /** Bytes that may wait for the end of a turn; beyond, they are handed to the log ahead of it. */
    private static final int PENDING_BYTES_MAX = 32 << 20;

    private static final int STAGED_BYTES_MAX = 4 << 20;
    private static final int COPIED_AT_ONCE_MAX = DataView.COPIED_AT_ONCE_MAX;

    private final Store store;
    private final StoreSession data;
    private final StoreReader source;
    private final CriticalSection section;
    private final Record held = new Record();
    private boolean wrote;
    private long loggedPosition;

    public StoreCommit(Store store, StoreSession data, StoreReader source, CriticalSection section) {
        this.store = store;
        this.data = data;
        this.source = source;
        this.section = section;
    }

    @Override
    public boolean isStandalone() {
        return true;
    }

    @Override
    public CommitTiming earliestTiming(boolean isGuarded) {
        return isGuarded ? CommitTiming.STAGED : CommitTiming.AT_ONCE;
    }

    @Override
    public void check(@Nullable Key key) {
        if (!wrote) {
            // What a full disk refuses of other kinds is refused before the command runs.
            checkStore(WriteKind.URGENT);
        }
    }

    public void checkStore(WriteKind kind) {
        String refusal = store.refusal(kind);
        if (refusal != null) {
            throw new WriteRefusedException(refusal);
        }
    }

    @Override
    public boolean preparePatch(Key key, Record read, int start, int end) {
        int size = Math.max(read.wholeValueSize(), end);
        boolean isNew = !read.hasValue();
        if (!isNew) {
            // A value that is copied at once has to be in memory then.
            source.read(key, held, size <= COPIED_AT_ONCE_MAX ? ValuePart.WARM : ValuePart.NONE);
        }
        if (size > COPIED_AT_ONCE_MAX && !canPatch(key, isNew ? read : held, size)) {
            outside(key, isNew ? of -> data.zerosAhead(of, size) : of -> data.copyAhead(of, size));
        }
        return true;
    }

    private boolean canPatch(Key key, Record base, int size) {
        store.writeLock().lock(Stripes.of(key));
        try {
            return data.canPatch(key, base, size, COPIED_AT_ONCE_MAX);
        } finally {
            store.writeLock().unlock();
        }
    }

    @Override
    public boolean prepareCopy(Key from, Record read, Key to) {
        if (data.hasCopied(from, read, to)) {
            return true;
        }
        Key original = new Key().setEncoded(from.bytes(), 0, from.size());
        outside(to, target -> data.copyAhead(original, target));
        return false;
    }

    @Override
    public boolean writeCopy(Key to, Record header) {
        wrote = true;
        return data.mergeCopied(to, header);
    }

    private interface Copying {
        void copy(Key key) throws IOException;
    }

    private void outside(Key key, Copying copying) {
        section.doOutside(key, kept -> {
            try {
                copying.copy(kept);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public boolean takesSpill() {
        return true;
    }

    @Override
    public boolean hasRoom(int count, long bytes) {
        return bytes <= STAGED_BYTES_MAX;
    }

    @Override
    public void write(Key key, Record record, boolean isWhole) {
        wrote = true;
        if (isWhole) {
            data.replace(key, record);
        } else {
            data.merge(key, record);
        }
    }

    @Override
    public void patch(Key key, ValuePatch patch) {
        wrote = true;
        try {
            boolean ignored = data.patch(key, patch, true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void clear(int database, long hlc) {
        wrote = true;
        data.clear(database, hlc);
    }

    @Override
    public void wroteInPlace() {
        wrote = true;
    }

    /** Notes that this turn writes to the store in another way: as a replica. */
    public void noteWrite() {
        wrote = true;
    }

    /** The caller is in the exclusive section. */
    public boolean hasMuchPending() {
        return store.pendingBytes() > PENDING_BYTES_MAX;
    }

    /** Called outside of the exclusive section. */
    public void appendEarly() {
        try {
            store.append();
        } catch (IOException keptByTheLog) {
            // Whoever wrote it is told at the end of its turn, whose append begins with what was kept.
            return;
        }
    }

    @Override
    public long endTurn() {
        boolean wroteNow = wrote;
        wrote = false;
        data.release();
        // Also after a turn that only read: what it read may be another thread's, and not in the log yet.
        if (wroteNow || store.hasPending()) {
            if (wroteNow || !section.mayBlock()) {
                append();
            } else {
                // A worker that has only read has no write to refuse. An event loop may have written as a replica.
                appendEarly();
            }
        }
        long position = store.durabilityToAwait(wroteNow);
        // Asked in this order: a sync that fails in between breaks off the wait for the position.
        if (wroteNow && position == 0 && store.isReadOnlyForGood()) {
            throw new WriteRefusedException(String.valueOf(store.refusal()));
        }
        return position;
    }

    /**
     * The position of the log that covers all that this thread had written by its last turn's end;
     * {@link Long#MAX_VALUE} when the log has not taken it.
     */
    public long loggedPosition() {
        return loggedPosition;
    }

    private void append() {
        loggedPosition = Long.MAX_VALUE;
        try {
            loggedPosition = store.append();
        } catch (IOException e) {
            throw new WriteRefusedException(
                    "MISCONF the outcome of this write is unknown, the commit log could not take it yet: "
                            + e.getMessage());
        }
    }
}
