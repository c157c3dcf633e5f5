package io.ringtail.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.ringtail.server.loop.Chore;
import io.ringtail.server.metrics.NodeUse;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.function.IntSupplier;

/**
 * Keeps a server within the memory that {@code docs/sizing.md} plans for it. The Serial collector fills the whole heap
 * with garbage before it collects the old generation. But the store, sockets, TLS and unsent replies take memory
 * outside of the heap. So this collects earlier when the process nears its bound, and has the heap shrink.
 *
 * <p>Only for a process that is a server and nothing else. Confined to its own thread.
 */
final class HeapCeiling {
    private static final long OVERHEAD_BYTES = 300_000_000;

    /** What the launcher gives the heap beyond half of {@code memory-limit}. */
    private static final long HEAP_BASE_BYTES = 192L << 20;

    /** For the page cache, and for what one young collection promotes. */
    private static final long MARGIN_BYTES = 48L << 20;

    /** What the kernel takes for an idle socket. */
    private static final int SOCKET_BYTES = 2 << 10;

    private static final int MANY_CONNECTIONS = 128;
    private static final long GAIN_BYTES_MIN = 8L << 20;

    private static final long LOOK_MILLIS = 25;
    private static final long IDLE_MILLIS = 500;

    private final long boundBytes;
    private final IntSupplier connectionCount;

    /** In the old generation, after the last collection. */
    private long liveBytes;

    /** Of the whole process, at that time. */
    private long processBytes;

    private HeapCeiling(long boundBytes, IntSupplier connectionCount) {
        this.boundBytes = boundBytes;
        this.connectionCount = connectionCount;
    }

    /** Does nothing if the operator has chosen a larger heap or another collector. */
    static Chore start(long memoryLimitBytes, IntSupplier connectionCount) {
        Chore chore =
                new Chore("heap-ceiling", new HeapCeiling(memoryLimitBytes + OVERHEAD_BYTES, connectionCount)::look);
        if (Runtime.getRuntime().maxMemory() <= memoryLimitBytes / 2 + HEAP_BASE_BYTES) {
            chore.wake();
        }
        return chore;
    }

    private long look() {
        long usedBytes = usedBytes();
        if (usedBytes < boundBytes - MARGIN_BYTES) {
            boolean isFar = usedBytes < boundBytes - 3 * MARGIN_BYTES && connectionCount.getAsInt() < MANY_CONNECTIONS;
            return isFar ? IDLE_MILLIS : LOOK_MILLIS;
        }
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals("Tenured Gen")) {
                // What was alive at the last collection may be garbage now.
                if (mayShrink(pool, usedBytes - processBytes >= gainBytesMin() ? 0 : liveBytes)) {
                    collect(pool);
                }
                return LOOK_MILLIS;
            }
        }
        return Chore.DONE;
    }

    private long usedBytes() {
        return NodeUse.residentBytes() + (long) connectionCount.getAsInt() * SOCKET_BYTES;
    }

    /** Less is not worth a pause. */
    private long gainBytesMin() {
        return Math.max(GAIN_BYTES_MIN, liveBytes / 8);
    }

    private boolean mayShrink(MemoryPoolMXBean old, long keptBytes) {
        MemoryUsage usage = old.getUsage();
        return usage.getCommitted() - Math.max(usage.getInit(), keptBytes) >= gainBytesMin();
    }

    private void collect(MemoryPoolMXBean old) {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        options.setVMOption("MinHeapFreeRatio", "0");
        options.setVMOption("MaxHeapFreeRatio", "5");
        System.gc();
        liveBytes = old.getUsage().getUsed();
        processBytes = usedBytes();
    }
}
