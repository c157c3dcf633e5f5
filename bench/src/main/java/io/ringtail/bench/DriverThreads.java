package io.ringtail.bench;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs work beside the main thread, on threads of its own, and hands its failure to whoever waits. Stateless. */
public final class DriverThreads {
    private DriverThreads() {}

    public static <T> CompletableFuture<T> start(Callable<T> work) {
        CompletableFuture<T> task = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                task.complete(work.call());
            } catch (Exception | Error e) {
                task.completeExceptionally(e);
            }
        });
        return task;
    }

    /** Waits for the end of a task. */
    public static <T> T result(CompletableFuture<T> task) throws IOException {
        try {
            return task.join();
        } catch (CompletionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }
}
