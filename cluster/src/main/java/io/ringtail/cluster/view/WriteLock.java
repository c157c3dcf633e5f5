package io.ringtail.cluster.view;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The write lock of a node's store, as commands use it. One for each node; safe for concurrent use.
 *
 * <p>All writing happens under this lock, as Redis' does on one thread. Commands that read and then write, and
 * transactions, are atomic because they hold it throughout. Single reads take no lock. One volatile read tells them
 * whether another thread is in its {@link CriticalSection}, and only then do they wait, so that nobody sees half a
 * transaction.
 */
public final class WriteLock {
    private final ReentrantLock lock;

    /** Odd while a thread is in its section. Written by the holder of the lock, with ordered stores only. */
    private final AtomicLong sequence = new AtomicLong();

    public WriteLock(ReentrantLock lock) {
        this.lock = lock;
    }

    @SuppressWarnings("LockNotBeforeTry") // exit unlocks
    void enter() {
        lock.lock();
        show((sequence.getPlain() + 2) | 1);
    }

    void exit() {
        show((sequence.getPlain() + 1) & ~1L);
        lock.unlock();
    }

    /** What is written afterwards is seen by nobody who does not see this. */
    private void show(long next) {
        sequence.setRelease(next);
        VarHandle.storeStoreFence();
    }

    /** Waits while another thread is in its section. Returns a stamp for {@link #wasEnteredSince}. */
    public long await() {
        long stamp = sequence.getAcquire();
        if (stamp % 2 == 0) {
            return stamp;
        }
        lock.lock();
        try {
            return sequence.getPlain();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the reads that this thread has made since {@link #await} may have met a writer. */
    public boolean wasEnteredSince(long stamp) {
        VarHandle.loadLoadFence();
        return sequence.getAcquire() != stamp;
    }
}
