package io.ringtail.server.metrics;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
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

    private final List<NotificationEmitter> collectors = new ArrayList<>();
    private final NotificationListener listener = (notification, _) -> told(notification);
    private Totals totals = Totals.NONE;

    /** Counts from now until {@link #stop}. */
    public synchronized void start() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // ZGC and Shenandoah report their concurrent work as cycles, apart from their pauses.
            if (collector instanceof NotificationEmitter emitter
                    && !collector.getName().endsWith("Cycles")) {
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
