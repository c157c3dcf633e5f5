package io.ringtail.bench.search;

import io.ringtail.bench.DriverThreads;
import java.io.Closeable;
import java.io.IOException;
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

    private final CompletableFuture<?> end;
    private volatile boolean isStopped;

    public RepeatedTask(Step step) {
        end = DriverThreads.start(() -> {
            do {
                step.run();
            } while (!isStopped);
            return true;
        });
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
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }
}
