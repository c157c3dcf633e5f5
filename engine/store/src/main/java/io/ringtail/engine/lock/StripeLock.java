package io.ringtail.engine.lock;

/** The mutex of one stripe. It is not reentrant: a {@link Hold} knows what its thread has. Safe for concurrent use. */
@SuppressWarnings({"serial", "UnusedVariable"}) // never serialized; the fields are padding
final class StripeLock extends StripeCounts {

    /** A few microseconds. Most holds are shorter than that, and parking a thread takes much longer. */
    static final int SPINS = 128;

    // No two locks share a cache line.
    private long pad0;
    private long pad1;
    private long pad2;
    private long pad3;
    private long pad4;
    private long pad5;
    private long pad6;
    private long pad7;

    void lock() {
        if (!tryLock()) {
            acquire(1);
        }
    }

    /** Spins for a moment, and never parks. */
    boolean tryLock() {
        boolean isLocked = compareAndSetState(0, 1);
        for (int i = 0; !isLocked && i < SPINS; i++) {
            Thread.onSpinWait();
            isLocked = tryAcquire(1);
        }
        return isLocked;
    }

    void unlock() {
        boolean ignored = release(1);
    }

    boolean isLocked() {
        return getState() != 0;
    }

    boolean isAwaitedAndFree() {
        return getState() == 0 && hasQueuedThreads();
    }

    @Override
    protected boolean tryAcquire(int unused) {
        return getState() == 0 && compareAndSetState(0, 1);
    }

    @Override
    protected boolean tryRelease(int unused) {
        setState(0);
        return true;
    }
}
