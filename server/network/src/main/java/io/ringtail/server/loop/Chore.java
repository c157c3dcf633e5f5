package io.ringtail.server.loop;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
    private final ThreadHost threads;
    private final CompletableFuture<Boolean> closing = new CompletableFuture<>();
    /** Guarded by {@code this}. */
    private CompletableFuture<?> thread = CompletableFuture.completedFuture(true);

    /** @param step returns the milliseconds until the next step, or {@link #DONE} */
    public Chore(String name, LongSupplier step) {
        this(ThreadHost.SYSTEM, name, step);
    }

    public Chore(ThreadHost threads, String name, LongSupplier step) {
        this.threads = threads;
        this.name = name;
        this.step = step;
    }

    /** Begins, unless it is at work. */
    public synchronized void wake() {
        if (!isClosed() && thread.isDone()) {
            thread = threads.start(name, this::run);
        }
    }

    /** A step that sees this may end with a {@link CancellationException}. */
    public boolean isClosed() {
        return closing.isDone();
    }

    /** For a step: waits for a result that may never come once the server stops. */
    public <T> T await(CompletableFuture<T> result) {
        while (!threads.await(result, TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS))) {
            if (isClosed()) {
                throw new CancellationException();
            }
        }
        return result.join();
    }

    private void run() {
        long restMillis;
        while (!isClosed() && (restMillis = tryStep()) != DONE) {
            boolean ignored = threads.await(closing, TimeUnit.MILLISECONDS.toNanos(restMillis));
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
        CompletableFuture<?> last;
        synchronized (this) {
            closing.complete(true);
            last = thread;
        }
        var _ = last.join();
    }
}
