package io.ringtail.cluster.view;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a job in the lines for claims and for threads. Its modes and its standing are changed under the monitor
 * of {@link Claims}. Any thread may wake it.
 */
final class Ticket {
    static final Comparator<Ticket> OLDEST_FIRST = Comparator.comparingLong(job -> job.number);

    /** With regard to all of {@link #modes}. */
    enum Standing {
        NONE,
        WAITS,
        HOLDS,
        /** It holds claims that it has waited for. */
        WAS_GRANTED
    }

    /** Older jobs have smaller numbers. */
    final long number;

    /** By token, what the starts of the job have touched. */
    final Map<Long, ClaimMode> modes = new HashMap<>();

    Standing standing = Standing.NONE;

    private final AtomicReference<@Nullable Runnable> listener = new AtomicReference<>();

    Ticket(long number) {
        this.number = number;
    }

    void whenWoken(Runnable told) {
        listener.set(told);
    }

    void wake() {
        Runnable waiting = listener.getAndSet(null);
        if (waiting != null) {
            waiting.run();
        }
    }
}
