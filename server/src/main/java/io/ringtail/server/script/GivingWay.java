package io.ringtail.server.script;

import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps one long script from taking time away from event loops. Confined to the script's thread.
 *
 * <p>The script offers its processor often. And the garbage collector stops all threads while it copies what a script
 * keeps. So a script that allocates much rests after each long pause, and few requests meet such pauses.
 */
public final class GivingWay {
    private static final long YIELD_NANOS = 200_000;
    private static final long MUCH_BYTES = 8 << 20;
    private static final long LONG_PAUSE_MILLIS = 6;
    private static final long REST_NANOS = 200_000_000;

    private static final List<GarbageCollectorMXBean> COLLECTORS = ManagementFactory.getGarbageCollectorMXBeans();

    private final long allocatedBefore = allocatedBytes();
    private long pausedMillis = pausedMillis();
    private long yieldedNanos = System.nanoTime();

    public void maybeGiveWay(long nowNanos) {
        if (nowNanos - yieldedNanos < YIELD_NANOS) {
            return;
        }
        if (pausedMillis() - pausedMillis >= LONG_PAUSE_MILLIS && allocatedBytes() - allocatedBefore > MUCH_BYTES) {
            LockSupport.parkNanos(REST_NANOS);
        } else {
            Thread.yield();
        }
        pausedMillis = pausedMillis();
        yieldedNanos = System.nanoTime();
    }

    private static long pausedMillis() {
        return COLLECTORS.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    }

    private static long allocatedBytes() {
        return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                ? threads.getCurrentThreadAllocatedBytes()
                : 0;
    }
}
