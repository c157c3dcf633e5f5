package io.ringtail.cluster.view;

import java.util.function.Consumer;

/** What keeps a job from going on, and wakes the job when it is gone. A {@link Restart} carries it. Immutable. */
public sealed interface Obstacle {
    /** Another job has a conflicting claim, or has waited for one longer. */
    final class Claim implements Obstacle {
        private final long token;
        private final ClaimMode mode;

        Claim(long token, ClaimMode mode) {
            this.token = token;
            this.mode = mode;
        }

        long token() {
            return token;
        }

        ClaimMode mode() {
            return mode;
        }
    }

    /** All script threads are taken. */
    record NoThread(ThreadPermits permits) implements Obstacle {}

    /** @param whenOver takes a listener, and calls it once when some work that waits for no job has ended */
    record Work(Consumer<Runnable> whenOver) implements Obstacle {}
}
