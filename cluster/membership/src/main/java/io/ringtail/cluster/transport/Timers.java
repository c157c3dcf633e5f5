package io.ringtail.cluster.transport;

import java.util.concurrent.atomic.AtomicBoolean;

/** The clock and the timers of a loop. */
public interface Timers {
    /** A task that has been scheduled. */
    interface Timer {
        /** On the loop. The task does not run afterwards. */
        void cancel();
    }

    /** A clock that only goes forward, by which timeouts are measured. */
    long nanoTime();

    /** Runs a task on the loop once so many milliseconds have passed. */
    void schedule(Runnable task, long delayMillis);

    /** The same for an {@link Alarm}. A loop in simulated time still takes its turn for a cancelled task. */
    default Timer scheduleCancellable(Runnable task, long delayMillis) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        schedule(
                () -> {
                    if (!isCancelled.get()) {
                        task.run();
                    }
                },
                delayMillis);
        return () -> isCancelled.set(true);
    }
}
