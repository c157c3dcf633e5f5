package io.ringtail.server.local;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/** The rhythm in which other processes are looked at. */
public final class Polling {
    private static final long PERIOD_MILLIS = 50;

    public interface Condition {
        boolean holds() throws IOException;
    }

    private Polling() {}

    /** Waits for a condition; false when it did not come in time. */
    public static boolean await(long timeoutMillis, Condition condition) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause();
        }
        return true;
    }

    /** Waits until it makes sense to look again. */
    static void pause() throws InterruptedIOException {
        try {
            TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
