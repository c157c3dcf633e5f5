package io.ringtail.server.script;

import java.util.function.LongConsumer;

/**
 * Decides when the threads of long scripts run. A server leaves that to the operating system. A simulation runs one
 * thread at a time, in an order that its seed decides. Safe for concurrent use.
 */
public interface ScriptScheduler {
    /** A counting semaphore, on which one script's thread waits. */
    interface Signal {
        void await();

        void release();
    }

    /** Runs a script on a thread. A thread that has ended its script is used again. */
    void start(Runnable script);

    Signal newSignal();

    /**
     * For one script, which calls the result often with {@link System#nanoTime}, while it holds no lock. Other threads
     * may go first then.
     */
    LongConsumer newYieldPoint();

    /** Ends the threads, whose scripts have been aborted. Returns whether all have ended in time. */
    boolean stop() throws InterruptedException;
}
