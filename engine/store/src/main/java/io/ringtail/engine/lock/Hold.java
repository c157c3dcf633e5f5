package io.ringtail.engine.lock;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** The stripes that one thread has of a {@link WriteLock}. Confined to that thread, but for {@link #writtenStripe}. */
final class Hold {

    /** The middle of an array of two cache lines. */
    private static final int WRITTEN = 8;

    final Thread thread = Thread.currentThread();

    long stripes;
    int depth;

    /** Counts the times that any stripe would do, so that the thread does not always choose the same one. */
    int choices;

    /** See {@link WriteLock#nextOrder}. */
    long lastOrder;

    private final AtomicLongArray shown = new AtomicLongArray(2 * WRITTEN);
    private @Nullable Runnable publisher;

    /** Other threads learn this before they can see anything that is written. */
    void beginWriting(Runnable ofEntries) {
        if (publisher == null) {
            publisher = ofEntries;
            shown.setRelease(WRITTEN, stripes);
            VarHandle.storeStoreFence();
        }
    }

    void endWriting() {
        Runnable due = publisher;
        if (due != null) {
            publisher = null;
            try {
                due.run();
            } finally {
                shown.setRelease(WRITTEN, 0);
            }
        }
    }

    /** For any thread: a stripe that is locked until the log has what this thread has written; -1 if it has all. */
    int writtenStripe() {
        long written = shown.getAcquire(WRITTEN);
        return written == 0 ? -1 : Long.numberOfTrailingZeros(written);
    }
}
