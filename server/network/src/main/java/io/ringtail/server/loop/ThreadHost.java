package io.ringtail.server.loop;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts threads that block, and has their clock. A simulation runs them in lock step. Safe for concurrent use. */
public interface ThreadHost {

    ThreadHost SYSTEM = new ThreadHost() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public CompletableFuture<?> start(String name, Runnable work) {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            Thread ignored = NodeThreads.start(name, () -> {
                try {
                    work.run();
                } finally {
                    ended.complete(true);
                }
            });
            return ended;
        }

        @Override
        public boolean await(CompletableFuture<?> result, long nanos) {
            try {
                var _ = result.get(nanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException | ExecutionException e) {
                return result.isDone();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException();
            }
        }
    };

    long nanoTime();

    /** The result completes when the work has ended. */
    CompletableFuture<?> start(String name, Runnable work);

    /** On a thread of this host. Returns whether the result has completed in time. */
    boolean await(CompletableFuture<?> result, long nanos);

    default void sleep(long nanos) {
        boolean ignored = await(new CompletableFuture<>(), nanos);
    }
}
