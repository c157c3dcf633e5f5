package io.ringtail.server.backup;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests to a bucket side by side, each on a thread of its own. Nothing is queued: the caller waits for a free
 * place, which bounds the memory. A failure is thrown once, by a later call, after all running tasks have ended.
 *
 * <p>Confined to one thread.
 */
final class Transfers implements AutoCloseable {
    /** The cipher and the HTTP client make several copies of a chunk. */
    private static final long HEAP_BYTES_PER_TASK = 10L * Piece.CHUNK_BYTES;

    private static final int TASKS_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_TASK, 1, 8);

    interface Task {
        void run() throws IOException;
    }

    private final Semaphore places = new Semaphore(TASKS_MAX);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    void start(Task task) throws IOException {
        places.acquireUninterruptibly();
        if (failure.get() != null) {
            places.release();
            finish();
        }
        Thread.ofPlatform().name("transfer").daemon().start(() -> {
            try {
                task.run();
            } catch (IOException | RuntimeException | Error e) {
                failure.compareAndSet(null, e);
            } finally {
                places.release();
            }
        });
    }

    /** Returns when all tasks have succeeded. */
    void finish() throws IOException {
        close();
        switch (failure.getAndSet(null)) {
            case null -> {}
            case IOException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    /** Waits for the running tasks. A caller that has not called {@link #finish} is failing for another reason. */
    @Override
    public void close() {
        places.acquireUninterruptibly(TASKS_MAX);
        places.release(TASKS_MAX);
    }
}
