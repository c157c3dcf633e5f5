package io.ringtail.engine.io;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Makes and ends the threads of a store. A store without a factory has none, and null stands for each. Stateless. */
public final class Threads {
    private Threads() {}

    /** The thread is not started. */
    public static @Nullable Thread maybeCreate(@Nullable ThreadFactory threads, String name, Runnable work) {
        if (threads == null) {
            return null;
        }
        Thread thread = threads.newThread(work);
        thread.setName(name);
        return thread;
    }

    /** Returns when {@code thread} has ended; an interrupt meanwhile is kept for the caller. */
    public static void join(@Nullable Thread thread) {
        boolean interrupted = false;
        while (thread != null && thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
