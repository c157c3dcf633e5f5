package io.ringtail.cluster.view;

import java.util.function.Consumer;

/** What keeps a job from going on, and wakes the job when it is gone. It causes a {@link Restart}. Immutable. */
public sealed interface Obstacle extends Restart.Cause {
    /** Another job has a conflicting claim, or has waited for one longer. */
    record Claim(long token, ClaimMode mode) implements Obstacle {}

    /** All script threads are taken. */
    record NoThread(ThreadPermits permits) implements Obstacle {}

    /** @param whenOver takes a listener, and calls it once when some work that waits for no job has ended */
    record Work(Consumer<Runnable> whenOver) implements Obstacle {}
}
