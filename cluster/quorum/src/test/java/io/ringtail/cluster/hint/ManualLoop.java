package io.ringtail.cluster.hint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.transport.Loop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * A loop whose time passes when a test says so. What is offloaded runs after what the loop is doing, in the same
 * thread.
 */
public final class ManualLoop implements Loop {
    private record Scheduled(long dueNanos, long order, Runnable task) {}

    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
    private final PriorityQueue<Scheduled> timers =
            new PriorityQueue<>(Comparator.comparingLong(Scheduled::dueNanos).thenComparingLong(Scheduled::order));
    private long nanos;
    private long order;
    private int expiredCount;
    boolean refusesToOffload;
    private boolean lacksHeap;

    @Override
    public void execute(Runnable task) {
        ready.add(task);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        scheduleCancellable(task, delayMillis);
    }

    @Override
    public Timer scheduleCancellable(Runnable task, long delayMillis) {
        Scheduled timer = new Scheduled(nanos + delayMillis * 1_000_000, order++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public boolean offload(Runnable blocking) {
        if (refusesToOffload) {
            return false;
        }
        ready.add(blocking);
        return true;
    }

    /** While this holds, each task that provides for it runs out of heap instead of doing its work. */
    public void lackHeap(boolean isSo) {
        lacksHeap = isSo;
    }

    @Override
    public Runnable orIfOutOfHeap(Runnable blocking, Runnable givenUp) {
        if (!lacksHeap) {
            return Loop.super.orIfOutOfHeap(blocking, givenUp);
        }
        Runnable starved = Loop.super.orIfOutOfHeap(
                () -> {
                    throw new OutOfMemoryError("Java heap space");
                },
                givenUp);
        return () -> assertThatThrownBy(starved::run).isInstanceOf(OutOfMemoryError.class);
    }

    public boolean hasTimers() {
        return !timers.isEmpty();
    }

    /** How many timers have run. */
    public int expiredCount() {
        return expiredCount;
    }

    long millis() {
        return nanos / 1_000_000;
    }

    /** For a task that takes so long. */
    public void spend(long millis) {
        nanos += millis * 1_000_000;
    }

    public void pass(long millis) {
        long until = nanos + millis * 1_000_000;
        while (true) {
            while (!ready.isEmpty()) {
                ready.poll().run();
            }
            Scheduled next = timers.peek();
            if (next == null || next.dueNanos > until) {
                nanos = Math.max(nanos, until);
                return;
            }
            timers.poll();
            expiredCount++;
            nanos = Math.max(nanos, next.dueNanos);
            next.task.run();
        }
    }
}
