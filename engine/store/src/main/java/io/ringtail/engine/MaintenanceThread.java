package io.ringtail.engine;

import io.ringtail.engine.io.Threads;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * One of a store's {@link Maintainers}, and the way to wake it. In a store without threads it only remembers that it
 * was woken.
 * Safe for concurrent use. No other lock is taken under its monitor.
 */
final class MaintenanceThread {
    private volatile @Nullable Thread thread;
    private volatile boolean isStopping;

    /** Guarded by this. */
    private boolean isWoken;

    void start(@Nullable ThreadFactory threads, String name, Runnable work) {
        Thread made = Threads.maybeCreate(threads, name, work);
        thread = made;
        if (made != null) {
            made.start();
        }
    }

    /** Has the thread look for work. */
    synchronized void wake() {
        isWoken = true;
        notifyAll();
    }

    /** Whether it was woken since the last call. */
    synchronized boolean takeWoken() {
        boolean wasWoken = isWoken;
        isWoken = false;
        return wasWoken;
    }

    /** Waits for so long, or until it is woken if that counts. Returns false when the thread is to stop. */
    synchronized boolean await(long millis, boolean countsWaking) {
        long deadlineNanos = System.nanoTime() + millis * 1_000_000;
        while (!isStopping && !(isWoken && countsWaking)) {
            long left = (deadlineNanos - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                break;
            }
            try {
                wait(left);
            } catch (InterruptedException e) {
                // Nobody interrupts this thread to any purpose; stop() sets its flag.
                continue;
            }
        }
        isWoken = false;
        return !isStopping;
    }

    boolean isRunning() {
        return thread != null && !isStopping;
    }

    boolean isStopping() {
        return isStopping;
    }

    /**
     * Returns when the thread has ended.
     *
     * @param cutShort ends what the thread or its callers may be waiting for
     */
    void stop(Runnable cutShort) {
        isStopping = true;
        wake();
        cutShort.run();
        Threads.join(thread);
    }
}
