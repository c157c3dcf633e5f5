package io.ringtail.cluster.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs one thing at a time, with timers: an event loop, or the one thread of a simulation. Safe for
 * concurrent use.
 */
public interface Loop extends Executor, Timers {
    /** Runs a task on the loop, after what it is doing now. */
    @Override
    void execute(Runnable task);

    /**
     * Schedules the next run of a periodic task. It may come half a period early or late, so that the periodic tasks of
     * a loop share their wake-ups. Waking a thread costs more than most of them do.
     */
    default void scheduleTick(Runnable task, long periodMillis) {
        schedule(task, periodMillis);
    }

    /** On the loop: a turn has taken so long by the machine's clock. A loop in simulated time ignores that. */
    default void countTurn(long nanos) {}

    /** How long all turns of the loop have taken; 0 if nobody counts them. */
    default long workedNanos() {
        return 0;
    }

    /**
     * Runs a task that may block for long on another thread, with nothing of the loop's; false when too many wait
     * already.
     */
    boolean offload(Runnable blocking);

    /** The same for a task with a result, which {@code then} gets on the loop. */
    default <T extends @Nullable Object> boolean offload(Supplier<T> blocking, Consumer<T> then) {
        return offload(() -> {
            T result = blocking.get();
            execute(() -> then.accept(result));
        });
    }

    /**
     * Wraps a task that is to be offloaded. If the task runs out of heap, {@code givenUp} runs on the loop. Upkeep that
     * waits for a task without a timeout would otherwise stop for good.
     */
    default Runnable orIfOutOfHeap(Runnable blocking, Runnable givenUp) {
        return () -> {
            try {
                blocking.run();
            } catch (OutOfMemoryError e) {
                execute(givenUp);
                throw e;
            }
        };
    }

    /** As {@link #offload}, for short work that many clients wait for. It does not queue behind scans and repairs. */
    default boolean offloadUrgent(Runnable blocking) {
        return offload(blocking);
    }

    /**
     * As {@link #offload}, for much work that nobody waits for: where threads can be ranked, those that serve clients
     * go first.
     */
    default boolean offloadUnhurried(Runnable blocking) {
        return offload(blocking);
    }

    /**
     * Does a part of an offloaded task, one that holds no lock and that clients should not wait for, and returns when
     * it is done: where threads can be ranked, those that serve clients go first. Called by the task, never on the
     * loop.
     */
    default void runUnhurried(Runnable blocking) {
        blocking.run();
    }

    /** Waits for the answer to a task that was given to the loop. Never called on the loop. */
    default <T> T await(CompletableFuture<T> answer, long timeoutMillis)
            throws ExecutionException, TimeoutException, InterruptedException {
        return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
    }
}
