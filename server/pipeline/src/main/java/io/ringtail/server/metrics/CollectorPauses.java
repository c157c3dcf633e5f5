package io.ringtail.server.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Counts how often and how long the garbage collector has stopped all threads. The JVM tells of each pause on a thread
 * of its own, in whole milliseconds. Guarded by itself.
 */
public final class CollectorPauses {
    /** Since the start or the last reset. */
    public record Totals(long count, long millis, long longestMillis) {
        private static final Totals NONE = new Totals(0, 0, 0);
    }

    /** ZGC and Shenandoah report their concurrent work as cycles, apart from their pauses. */
    private static final List<GarbageCollectorMXBean> PAUSING = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles"))
            .toList();

    private final List<NotificationEmitter> collectors = new ArrayList<>();
    private final NotificationListener listener = (notification, _) -> told(notification);
    private Totals totals = Totals.NONE;

    /** The time of all pauses so far. It is up to date as soon as a pause ends. */
    static long nanosOfProcess() {
        long millis = 0;
        for (int i = 0; i < PAUSING.size(); i++) {
            millis += PAUSING.get(i).getCollectionTime();
        }
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Counts from now until {@link #stop}. */
    public synchronized void start() {
        for (GarbageCollectorMXBean collector : PAUSING) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(listener, null, null);
                collectors.add(emitter);
            }
        }
    }

    public synchronized void stop() {
        for (NotificationEmitter collector : collectors) {
            try {
                collector.removeNotificationListener(listener);
            } catch (ListenerNotFoundException e) {
                throw new AssertionError("the listener of " + collector + " is gone", e);
            }
        }
        collectors.clear();
    }

    private void told(Notification notification) {
        if (notification.getType().equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
            CompositeData details = (CompositeData) notification.getUserData();
            add(GarbageCollectionNotificationInfo.from(details).getGcInfo().getDuration());
        }
    }

    private synchronized void add(long millis) {
        totals = new Totals(totals.count + 1, totals.millis + millis, Math.max(totals.longestMillis, millis));
    }

    public synchronized Totals totals() {
        return totals;
    }

    synchronized void reset() {
        totals = Totals.NONE;
    }
}
