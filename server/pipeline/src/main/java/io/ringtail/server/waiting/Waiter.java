package io.ringtail.server.waiting;

import java.util.function.Consumer;

/** Somebody in a line of the {@link WaitQueues}. */
@FunctionalInterface
public interface Waiter {
    /**
     * There may be something to take.
     *
     * @param told once: true if the waiter leaves the line, served or not; false if it has found nothing
     */
    void offer(Consumer<Boolean> told);

    /**
     * A group that is running on the waiter's event loop has just changed the key. Returns whether the waiter has taken
     * something in that group, and leaves the line.
     */
    default boolean takeAtOnce() {
        return false;
    }
}
