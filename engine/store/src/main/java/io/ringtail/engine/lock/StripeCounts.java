package io.ringtail.engine.lock;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;

/**
 * What each holder of a stripe counts. The counts lie beside the state of the stripe's mutex, so that one cache line
 * moves to the holder's core and not three. Written by the holder, and read by any thread.
 */
@SuppressWarnings("serial") // never serialized
public abstract sealed class StripeCounts extends AbstractQueuedSynchronizer permits StripeLock {
    private static final VarHandle SEQUENCE;
    private static final VarHandle CHANGES;

    static {
        try {
            SEQUENCE = MethodHandles.lookup().findVarHandle(StripeCounts.class, "sequence", long.class);
            CHANGES = MethodHandles.lookup().findVarHandle(StripeCounts.class, "changes", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** See {@link WriteLock#nextOrder}. Only holders read it. */
    long lastOrder;

    private long sequence;
    private long changes;

    StripeCounts() {}

    /** The seqlock of readers that take no lock: odd while a command holds the stripe. */
    public final long sequence() {
        return (long) SEQUENCE.getAcquire(this);
    }

    public final void advanceSequence() {
        SEQUENCE.setRelease(this, sequence + 1);
    }

    /** How many changes the stripe's keys have had. */
    public final long changes() {
        return (long) CHANGES.getAcquire(this);
    }

    public final void countChange() {
        CHANGES.setRelease(this, changes + 1);
    }
}
