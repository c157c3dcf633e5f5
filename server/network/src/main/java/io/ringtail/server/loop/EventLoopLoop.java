package io.ringtail.server.loop;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.transport.Loop;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop as the cluster sees it. Safe for concurrent use. A task given to a loop that is ending is dropped: what
 * it was about has ended too.
 */
public final class EventLoopLoop implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoopLoop.class);

    /** Ticks fall on the multiples of their periods, counted from here. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private final EventLoop eventLoop;
    private final OffloadPool pool;
    private final AtomicLong workedNanos = new AtomicLong();

    public EventLoopLoop(EventLoop eventLoop, OffloadPool pool) {
        this.eventLoop = eventLoop;
        this.pool = pool;
    }

    public EventLoop eventLoop() {
        return eventLoop;
    }

    @Override
    public void execute(Runnable task) {
        execute(eventLoop, task);
    }

    /**
     * Likewise, for whoever has no more than the event loop. That a loop has not ended when one asks says nothing of a
     * moment later.
     */
    public static void execute(EventLoop eventLoop, Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("a task came after its loop's end");
        }
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        schedule(eventLoop, task, delayMillis);
    }

    /** Likewise, for whoever has no more than the event loop. */
    public static void schedule(EventLoop eventLoop, Runnable task, long delayMillis) {
        scheduleCancellable(eventLoop, task, delayMillis);
    }

    @Override
    public Timer scheduleCancellable(Runnable task, long delayMillis) {
        return scheduleCancellable(eventLoop, task, delayMillis);
    }

    public static Timer scheduleCancellable(EventLoop eventLoop, Runnable task, long delayMillis) {
        return scheduleNanos(eventLoop, task, TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    @Override
    public void scheduleTick(Runnable task, long periodMillis) {
        long periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
        scheduleNanos(eventLoop, task, untilTick(System.nanoTime() - ORIGIN_NANOS, periodNanos));
    }

    /** The time until the first multiple of a period that is more than half a period away. */
    static long untilTick(long now, long period) {
        return period / 2 + period - (now + period / 2) % period;
    }

    private static Timer scheduleNanos(EventLoop eventLoop, Runnable task, long delayNanos) {
        try {
            Future<?> scheduled = eventLoop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("a timer came after its loop's end");
            return () -> {};
        }
    }

    /** A timer's failure would be kept in a future that nobody reads. */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a timer of the cluster's failed", e);
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void countTurn(long nanos) {
        workedNanos.setRelease(workedNanos.getPlain() + nanos);
    }

    @Override
    public long workedNanos() {
        return workedNanos.get();
    }

    @Override
    public boolean offload(Runnable blocking) {
        return pool.offer(blocking);
    }

    @Override
    public boolean offloadUrgent(Runnable blocking) {
        return pool.offerUrgent(blocking);
    }

    @Override
    public boolean offloadUnhurried(Runnable blocking) {
        return pool.offerUnhurried(blocking);
    }

    @Override
    public void runUnhurried(Runnable blocking) {
        pool.runUnhurried(blocking);
    }
}
