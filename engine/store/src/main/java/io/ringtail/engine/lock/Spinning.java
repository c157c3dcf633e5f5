package io.ringtail.engine.lock;

import java.util.concurrent.locks.ReentrantLock;

/** For locks that are held for less time than it takes to park a thread and to wake it. */
public final class Spinning {

    private Spinning() {}

    /** Looks so many times whether the lock is free before it parks. */
    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    public static void lock(ReentrantLock lock, int spins) {
        for (int i = 0; !lock.tryLock(); ) {
            // Only reading leaves the cache line with the holder.
            do {
                if (++i > spins) {
                    lock.lock();
                    return;
                }
                Thread.onSpinWait();
            } while (lock.isLocked());
        }
    }
}
