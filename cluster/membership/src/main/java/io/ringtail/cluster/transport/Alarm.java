package io.ringtail.cluster.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timer for what seldom happens, such as a late answer. Its owner clears it when the wait has ended. A timer that is
 * left to expire costs an interrupt and a wake-up, which are dear on a virtual machine. Confined to its loop.
 */
public final class Alarm {
    private final Timers timers;
    private final Runnable task;
    private final Runnable ring = this::ring;
    private Timers.@Nullable Timer timer;
    private long dueNanos;

    public Alarm(Timers timers, Runnable task) {
        this.timers = timers;
        this.task = task;
    }

    /** Has the task run in so many milliseconds, unless it is set to run sooner. */
    public void ringWithin(long millis) {
        long nanos = timers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (!ringsBy(nanos)) {
            // The heap may run out here, and the former timer then stays.
            Timers.Timer sooner = timers.scheduleCancellable(ring, millis);
            clear();
            timer = sooner;
            dueNanos = nanos;
        }
    }

    /** Whether it is set for that time of the loop's clock, or an earlier one. */
    public boolean ringsBy(long nanos) {
        return timer != null && dueNanos - nanos <= 0;
    }

    /** The time for which it was last set. */
    public long dueNanos() {
        return dueNanos;
    }

    public void clear() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void ring() {
        timer = null;
        task.run();
    }
}
