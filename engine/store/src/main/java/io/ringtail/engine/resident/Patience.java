package io.ringtail.engine.resident;

import io.ringtail.engine.record.Stripes;

/** What the command that a thread is running may wait for. */
public interface Patience {
    /** Whether it may wait for the disk, and take long. */
    boolean mayWait();

    /** Unless it may wait here, throws what sends the command to a thread where it may. */
    void checkMayWait();

    /** Throws what has the command start again in a moment, unless it cannot start again. */
    default void postpone() {}

    /** The stripes of the write lock that its keys lie in. */
    default long stripes() {
        return Stripes.ALL;
    }
}
