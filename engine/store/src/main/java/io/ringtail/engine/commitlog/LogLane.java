package io.ringtail.engine.commitlog;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The entries that one thread has for the next frame. It adds them here and not to the frame, so that writers on
 * several cores share no memory. {@link LogLanes} merges all lanes into the frame. Safe for concurrent use.
 */
public final class LogLane {
    static final int BYTES_MAX = 64 << 10;
    private static final int BATCHES_MAX = 512;

    /** About as long as another thread takes to lock all lanes. */
    private static final int SPINS = 256;

    /** Batches in a row, each with its place in the order of all lanes. */
    static final class Batches {
        final byte[] bytes = new byte[BYTES_MAX];
        final long[] orders = new long[BATCHES_MAX];
        final int[] ends = new int[BATCHES_MAX];
        int count;
        int size;
        int entryCount;
        boolean needsRestart;

        /** How many batches the frame has got. */
        int merged;

        void clear() {
            count = 0;
            size = 0;
            entryCount = 0;
            needsRestart = false;
            merged = 0;
        }
    }

    /** A spin lock, because unlocking one needs no fence. It is held for one copy, or for the swap of all lanes. */
    private final AtomicBoolean isLocked = new AtomicBoolean();

    /** Guarded by the spin lock. */
    private Batches filling = new Batches();

    /** Guarded by the frame lock. Empty between two merges. */
    private Batches taken = new Batches();

    /** Written under the spin lock. */
    private volatile boolean hasAny;

    LogLane() {}

    /**
     * Takes the entries of a batch and empties it. Returns false if they have to go to the frame directly.
     *
     * @param order greater than that of each batch, in any lane, which has changed the same keys before
     */
    public boolean maybeAdd(FrameBuffer batch, long order) {
        // A note may be quoted or dropped under other stripes, and no order tells which of the two came first.
        if (batch.hasNotes || !batch.isAllStaged()) {
            return false;
        }
        lock();
        try {
            Batches to = filling;
            if (to.count == BATCHES_MAX || batch.size() > BYTES_MAX - to.size) {
                return false;
            }
            to.size += batch.copyStaged(to.bytes, to.size);
            to.orders[to.count] = order;
            to.ends[to.count++] = to.size;
            to.entryCount += batch.entryCount();
            to.needsRestart |= batch.needsRestart;
            if (!hasAny) {
                hasAny = true;
            }
        } finally {
            unlock();
        }
        batch.reset();
        return true;
    }

    boolean hasAny() {
        return hasAny;
    }

    void lock() {
        for (int spins = 0; !isLocked.weakCompareAndSetAcquire(false, true); spins++) {
            if (spins < SPINS) {
                Thread.onSpinWait();
            } else {
                Thread.yield();
            }
        }
    }

    void unlock() {
        isLocked.setRelease(false);
    }

    /** The caller holds this lane's lock and the frame lock, and clears the result before it unlocks the frame. */
    Batches take() {
        Batches full = filling;
        filling = taken;
        taken = full;
        hasAny = false;
        return full;
    }
}
