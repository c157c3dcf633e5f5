package io.ringtail.server.script;

import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * Keeps one long script from taking time away from event loops: it offers its processor often, and has its garbage
 * {@linkplain EarlyCollections collected in small portions}. Confined to the script's thread.
 */
@SuppressWarnings("ThreadPriorityCheck") // yielding is a courtesy, on which no result depends
public final class GivingWay {
    private static final List<GarbageCollectorMXBean> COLLECTORS = ManagementFactory.getGarbageCollectorMXBeans();

    private final Yielding yielding = new Yielding(System::nanoTime, Thread::yield);
    private final EarlyCollections collections = new EarlyCollections(new JvmHeap());
    private long lookedNanos = System.nanoTime();

    public void maybeGiveWay(long nowNanos) {
        if (nowNanos - lookedNanos >= Yielding.INTERVAL_NANOS) {
            collections.maybeCollect();
            yielding.maybeYield();
            lookedNanos = System.nanoTime();
        }
    }

    private final class JvmHeap implements EarlyCollections.Heap {
        /** Keeps the compiler from leaving the allocation out. */
        @SuppressWarnings("UnusedVariable")
        private volatile byte[] garbage = {};

        @Override
        public long allocatedBytes() {
            return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                    ? threads.getCurrentThreadAllocatedBytes()
                    : 0;
        }

        @Override
        public long collections() {
            return COLLECTORS.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
        }

        @Override
        public long usedBytes() {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }

        @Override
        public void makeGarbage(int bytes) {
            garbage = new byte[bytes];
            yielding.maybeYield();
        }
    }
}
