package io.ringtail.server.loop;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads for what the cluster's loops must not wait for: names to resolve, scans, files. Safe for concurrent use. At
 * most {@value #QUEUE_CAPACITY} tasks wait.
 */
public final class OffloadPool {
    private static final Logger LOG = LoggerFactory.getLogger(OffloadPool.class);
    private static final RateLimitedLog SHORTAGES = new RateLimitedLog(LOG);
    private static final int QUEUE_CAPACITY = 1024;
    /** Causes of a failure that are looked at. */
    private static final int CAUSES_MAX = 8;

    private final ThreadPoolExecutor threads;
    private final ThreadPoolExecutor urgent;
    private final ThreadPoolExecutor unhurried;

    /**
     * @param threadCount for what somebody waits for; as many are for what nobody does
     * @param giveWay what each of the latter does first, to give way to others of the machine
     */
    public OffloadPool(int threadCount, Runnable giveWay) {
        threads = pool(threadCount, "cluster-offload", () -> {});
        urgent = pool(threadCount, "cluster-urgent", () -> {});
        unhurried = pool(threadCount, "cluster-unhurried", giveWay);
    }

    private static ThreadPoolExecutor pool(int threadCount, String name, Runnable first) {
        ThreadFactory factory = NodeThreads.factory(name);
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threadCount,
                threadCount,
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                task -> factory.newThread(() -> {
                    first.run();
                    task.run();
                }));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Runs a task on one of the threads; false when too many wait already, or the pool is closed. */
    public boolean offer(Runnable task) {
        return offer(threads, task);
    }

    /** Likewise, on a thread that takes no long tasks. */
    public boolean offerUrgent(Runnable task) {
        return offer(urgent, task);
    }

    /** Likewise, on a thread that gives way to others of the machine. */
    public boolean offerUnhurried(Runnable task) {
        return offer(unhurried, task);
    }

    /**
     * Runs a part of a task on such a thread, and waits for it. When the pool takes no more it is run on this one.
     *
     * @throws CancellationException when this thread is interrupted meanwhile, which stays set
     */
    public void runUnhurried(Runnable part) {
        FutureTask<?> waited = new FutureTask<>(part, null);
        try {
            unhurried.execute(waited);
        } catch (RejectedExecutionException e) {
            waited.run();
        }
        try {
            waited.get();
        } catch (InterruptedException e) {
            boolean ignored = waited.cancel(true);
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private static boolean offer(ThreadPoolExecutor pool, Runnable task) {
        try {
            pool.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            if (isForMemory(e)) {
                // The caller has been refused, or asks again.
                SHORTAGES.warn("a task of the cluster's was given up: there is not enough memory now");
            } else {
                LOG.error("a task of the cluster's failed", e);
            }
        }
    }

    private static boolean isForMemory(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Ends the threads after what they have begun. */
    public void close(long timeoutMillis) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        threads.shutdown();
        urgent.shutdown();
        unhurried.shutdown();
        for (ThreadPoolExecutor pool : List.of(threads, urgent, unhurried)) {
            if (!pool.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                pool.shutdownNow();
            }
        }
    }
}
