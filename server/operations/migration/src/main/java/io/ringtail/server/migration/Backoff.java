package io.ringtail.server.migration;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Growing pauses between attempts, for as long as a server may take for a reply. Confined to one thread. */
final class Backoff {
    private static final long FIRST_PAUSE_NANOS = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 1_000_000_000;

    private final long patienceNanos;
    private long pauseNanos;
    private long firstFailureNanos;

    Backoff(int patienceMillis) {
        patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis);
    }

    /** To be called after a failure. Returns false, at once, when it is time to give up. */
    boolean pause() {
        if (pauseNanos == 0) {
            firstFailureNanos = System.nanoTime();
        } else if (System.nanoTime() - firstFailureNanos >= patienceNanos) {
            return false;
        }
        pauseNanos = Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, PAUSE_NANOS_MAX);
        LockSupport.parkNanos(pauseNanos);
        return true;
    }
}
