package io.ringtail.server.loop;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background work in steps, on a thread of its own that exists only while there is work. The thread is never
 * interrupted, because that would close the files that it reads. Safe for concurrent use.
 */
public final class Chore implements AutoCloseable {
    /** From a step: there is nothing to do until the next {@link #wake}. */
    public static final long DONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Chore.class);
    private static final long RETRY_MILLIS = 10_000;
    private static final long LOOK_MILLIS = 100;

    private final String name;
    private final LongSupplier step;
    private volatile boolean isClosed;
    /** Guarded by {@code this}. */
    private @Nullable Thread thread;

    /** @param step returns the milliseconds until the next step, or {@link #DONE} */
    public Chore(String name, LongSupplier step) {
        this.name = name;
        this.step = step;
    }

    /** Begins, unless it is at work. */
    public synchronized void wake() {
        if (!isClosed && (thread == null || !thread.isAlive())) {
            thread = NodeThreads.start(name, this::run);
        }
    }

    /** A step that sees this may end with a {@link CancellationException}. */
    public boolean isClosed() {
        return isClosed;
    }

    /** For a step: waits for a result that may never come once the server stops. */
    public <T> T await(CompletableFuture<T> result) {
        while (!result.thenApply(_ -> true).completeOnTimeout(false, LOOK_MILLIS, TimeUnit.MILLISECONDS).join()) {
            if (isClosed) {
                throw new CancellationException();
            }
        }
        return result.join();
    }

    private void run() {
        long restMillis;
        while (!isClosed && (restMillis = tryStep()) != DONE) {
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(restMillis);
            while (!isClosed && endNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(endNanos - System.nanoTime());
            }
        }
    }

    private long tryStep() {
        try {
            return step.getAsLong();
        } catch (CancellationException e) {
            return 0;
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("{} failed, and is tried again in {} ms", name, RETRY_MILLIS, e);
            return RETRY_MILLIS;
        }
    }

    /** Waits for the end of the current step. */
    @Override
    public void close() {
        Thread last;
        synchronized (this) {
            isClosed = true;
            last = thread;
        }
        if (last != null) {
            LockSupport.unpark(last);
            try {
                last.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
