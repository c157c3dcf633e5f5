package io.ringtail.engine;

import io.ringtail.engine.StoreListener.ReplayPhase;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tells a listener once a second how far a start has come. Confined to the thread that opens the store. */
final class ReplayProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StoreListener listener;
    private final LongSupplier nanos;
    private long toldNanos;

    ReplayProgress(StoreListener listener, LongSupplier nanos) {
        this.listener = listener;
        this.nanos = nanos;
        toldNanos = nanos.getAsLong();
    }

    void reached(ReplayPhase phase, long doneBytes, long totalBytes) {
        long nowNanos = nanos.getAsLong();
        if (nowNanos - toldNanos >= INTERVAL_NANOS) {
            toldNanos = nowNanos;
            listener.replaying(phase, doneBytes, totalBytes);
        }
    }
}
