package io.ringtail.server.metrics;

import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of all pauses of the garbage collector, for a thread that needs it often. Asking the JVM takes microseconds,
 * so it asks only after a collection, which a cleared weak reference reveals. Confined to its thread.
 */
final class PauseClock {
    /** Not every pause clears a weak reference. */
    static final long AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier ofProcess;
    private @Nullable WeakReference<Object> untilCollection;
    private long askedNanos;
    private long pausedNanos;

    PauseClock(LongSupplier ofProcess) {
        this.ofProcess = ofProcess;
    }

    long read(long nowNanos) {
        if (untilCollection == null || untilCollection.refersTo(null) || nowNanos - askedNanos >= AGE_NANOS_MAX) {
            untilCollection = new WeakReference<>(new Object());
            askedNanos = nowNanos;
            pausedNanos = ofProcess.getAsLong();
        }
        return pausedNanos;
    }
}
