package io.ringtail.cluster.view;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.Stripes;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The write lock of a node's store, as commands use it. One for each node; safe for concurrent use.
 *
 * <p>Commands that read and then write, and transactions, are atomic because they hold the stripes of their keys
 * throughout. Reads take no lock. A sequence for each stripe tells them whether another thread is in its {@link
 * CriticalSection} there, and only then do they wait, so that nobody sees half a transaction.
 */
public final class SectionLock {

    /** The middle of an array of two cache lines. */
    private static final int WHOLE = 8;

    private final WriteLock lock;

    /** The sequence of sections that hold the whole lock: odd while one is under way, as those of the stripes are. */
    private final AtomicLongArray sequences = new AtomicLongArray(2 * WHOLE);

    public SectionLock(WriteLock lock) {
        this.lock = lock;
    }

    boolean isStriped() {
        return lock.isStriped();
    }

    /** Returns the stripes that the thread has now, which may be all. */
    long enter(long wanted) {
        lock.lock(wanted);
        long held = lock.heldStripes();
        advance(held);
        return held;
    }

    /** See {@link WriteLock#tryExtend}. */
    boolean tryExtend(long more) {
        boolean isExtended = lock.tryExtend(more);
        if (isExtended) {
            advance(more);
        }
        return isExtended;
    }

    boolean suffices() {
        return lock.suffices();
    }

    void exit(long held) {
        advance(held);
        lock.unlock();
    }

    /** What is written afterwards is seen by nobody who does not see this. */
    private void advance(long stripes) {
        if (stripes == Stripes.ALL) {
            sequences.setRelease(WHOLE, sequences.getPlain(WHOLE) + 1);
        } else {
            for (long rest = stripes; rest != 0; rest &= rest - 1) {
                lock.counts(Long.numberOfTrailingZeros(rest)).advanceSequence();
            }
        }
        VarHandle.storeStoreFence();
    }

    /** The sum of the sequences that guard some stripes; negative while a section is under way there. */
    private long stamp(long stripes) {
        long sum = sequences.getAcquire(WHOLE);
        long odd = sum;
        for (long rest = lock.isStriped() ? stripes : 0; rest != 0; rest &= rest - 1) {
            long sequence = lock.counts(Long.numberOfTrailingZeros(rest)).sequence();
            sum += sequence;
            odd |= sequence;
        }
        return odd % 2 == 0 ? sum : -1;
    }

    /** Waits while another thread is in a section on some stripes. Returns a stamp for {@link #wasEnteredSince}. */
    public long await(long stripes) {
        long stamp = stamp(stripes);
        if (stamp >= 0) {
            return stamp;
        }
        lock.lock(stripes);
        try {
            return stamp(stripes);
        } finally {
            lock.unlock();
        }
    }

    /** Whether the reads that this thread has made since {@link #await} may have met a writer. */
    public boolean wasEnteredSince(long stamp, long stripes) {
        VarHandle.loadLoadFence();
        return stamp(stripes) != stamp;
    }
}
