package io.ringtail.server.metrics;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The turns of all event loops that took over {@value #LONG_MILLIS} ms, and the thread that looks at them while they
 * last. That thread sleeps while the loops do. Safe for concurrent use.
 */
public final class LongTurns {
    public static final int LONG_MILLIS = 20;
    static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(LONG_MILLIS);

    /** Each long turn is seen once, at this age at the earliest. */
    static final long LOOK_NANOS = LONG_NANOS / 2;

    /** And at this age at the latest. */
    static final long LOOK_NANOS_MAX = LONG_NANOS * 9 / 10;

    private static final long IDLE_NANOS = 10 * LOOK_NANOS;
    private static final long SLEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEPT_COUNT = 32;

    private final List<TurnTimer> timers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Thread watcher;
    private volatile boolean isStopped;
    private volatile long lastTurnNanos = System.nanoTime();

    // Guarded by this.
    private final ArrayDeque<LongTurn> latest = new ArrayDeque<>();
    private final long[] counts = new long[LongTurn.Cause.values().length];
    private long longestMillis;

    public TurnTimer newTimer() {
        TurnTimer timer = new TurnTimer(this);
        timers.add(timer);
        return timer;
    }

    /** Without this call, long turns have no sample. */
    public void start(Function<Runnable, Thread> startThread) {
        watcher = startThread.apply(this::watch);
    }

    public void stop() {
        isStopped = true;
        LockSupport.unpark(watcher);
    }

    private void watch() {
        while (!isStopped) {
            LockSupport.parkNanos(lookAtAll());
        }
    }

    /** Returns the nanoseconds until the next look. The JVM compiles a method much sooner than the body of a loop. */
    private long lookAtAll() {
        long nowNanos = System.nanoTime();
        long restNanos = nowNanos - lastTurnNanos > IDLE_NANOS ? SLEEP_NANOS : LOOK_NANOS_MAX;
        for (TurnTimer timer : timers) {
            timer.look(nowNanos);
            restNanos = Math.min(restNanos, timer.nanosUntilLook(nowNanos));
        }
        return restNanos;
    }

    void noteTurn(long nowNanos) {
        boolean wasIdle = nowNanos - lastTurnNanos > IDLE_NANOS / 2;
        lastTurnNanos = nowNanos;
        if (wasIdle) {
            LockSupport.unpark(watcher);
        }
    }

    synchronized void add(LongTurn turn) {
        if (latest.size() == KEPT_COUNT) {
            latest.removeFirst();
        }
        latest.add(turn);
        counts[turn.cause().ordinal()]++;
        longestMillis = Math.max(longestMillis, turn.millis());
    }

    /** The oldest comes first. */
    public synchronized List<LongTurn> latest() {
        return List.copyOf(latest);
    }

    public synchronized long count(LongTurn.Cause cause) {
        return counts[cause.ordinal()];
    }

    public synchronized long longestMillis() {
        return longestMillis;
    }

    synchronized void reset() {
        latest.clear();
        Arrays.fill(counts, 0);
        longestMillis = 0;
    }
}
