package io.ringtail.server.job;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Where the writes of one thread wait while flushes or syncs catch up. Reads do not come here. The thread's event loop
 * closes and opens the gate; the gate of a worker is always open. Confined to its thread.
 *
 * <p>The loop does not sleep, because that would stop readers too. With a timer for each writer, the first writer would
 * close the gate on the others.
 */
public final class WriteGate {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean isClosed;
    private boolean wasPassed;

    /** Returns whether a write may run now. If not, the caller has to {@link #await} the opening. */
    public boolean tryPass() {
        wasPassed |= !isClosed;
        return !isClosed;
    }

    /** Queues a step that tries a write again. Connections and the queues of slots have one such step each. */
    public void await(Runnable retry) {
        waiting.add(retry);
    }

    /** Whether a write has passed since the last call. */
    public boolean takePassed() {
        boolean passed = wasPassed;
        wasPassed = false;
        return passed;
    }

    /** Removes the step that has waited longest; null if none waits. */
    public @Nullable Runnable takeWaiting() {
        return waiting.poll();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public void close() {
        isClosed = true;
    }

    public void open() {
        isClosed = false;
    }
}
