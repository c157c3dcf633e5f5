package io.ringtail.cluster.view;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** Written by the holder of the lock, with ordered stores only. */
    private final AtomicBoolean isInSection = new AtomicBoolean();

    public WriteLock(ReentrantLock lock) {
        this.lock = lock;
    }

    @SuppressWarnings("LockNotBeforeTry") // exit unlocks
    void enter() {
        lock.lock();
        show(true);
    }

    void exit() {
        show(false);
        lock.unlock();
    }

    /** What is written afterwards is seen by nobody who does not see this. */
    private void show(boolean isEntered) {
        isInSection.setRelease(isEntered);
        VarHandle.storeStoreFence();
    }

    /** Waits while another thread is in its section. */
    public void await() {
        if (isInSection.getAcquire()) {
            lock.lock();
            lock.unlock();
        }
    }
}
