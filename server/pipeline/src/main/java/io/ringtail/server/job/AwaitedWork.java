package io.ringtail.server.job;

import io.ringtail.cluster.view.Pause;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Work of other threads that a job waits for. It resumes the job once. Confined to the job's event loop. */
final class AwaitedWork {
    private final long startNanos = System.nanoTime();

    /** Null once the result is taken, which may be large. */
    private @Nullable CompletableFuture<byte[]> result;

    private boolean hasWaited;
    private long nanos;

    /** @param earlierNanos what the job has waited for work before this */
    AwaitedWork(CompletableFuture<byte[]> result, Runnable resume, long earlierNanos) {
        this.result = result;
        nanos = earlierNanos;
        var unused = result.whenComplete((_, _) -> resume.run());
    }

    byte[] take() {
        CompletableFuture<byte[]> taken = Objects.requireNonNull(result);
        // Even a result that is there at once waits for its resume, which would hit the next job otherwise.
        if (!hasWaited || !taken.isDone()) {
            hasWaited = true;
            throw Pause.CALLBACK.restart();
        }
        result = null;
        nanos += System.nanoTime() - startNanos;
        try {
            return taken.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    boolean isTaken() {
        return result == null;
    }

    long nanos() {
        return nanos;
    }
}
