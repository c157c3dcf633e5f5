package io.ringtail.bench.search;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that repeats a step, at least once, until it is closed or the step fails. What the steps have written is
 * visible to the thread that closes it. Confined to the thread that made it.
 */
public final class RepeatedTask implements Closeable {
    /** One repetition. */
    public interface Step {
        void run() throws IOException;
    }

    private final CompletableFuture<Void> end;
    private volatile boolean isStopped;

    public RepeatedTask(Step step) {
        end = CompletableFuture.runAsync(
                () -> repeat(step), Thread.ofPlatform().name("bench client").daemon()::start);
    }

    private void repeat(Step step) {
        try {
            do {
                step.run();
            } while (!isStopped);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the calling thread sleep, for no less than that. */
    public static void pause(double seconds) {
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        while (endNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }

    /** Stops all at the same moment, and then waits for each. */
    static void closeAll(List<RepeatedTask> tasks) throws IOException {
        tasks.forEach(task -> task.isStopped = true);
        for (RepeatedTask task : tasks) {
            task.close();
        }
    }

    /** Waits for the step that is under way, and throws the failure of a step. */
    @Override
    public void close() throws IOException {
        isStopped = true;
        try {
            end.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            throw e;
        }
    }
}
