package io.ringtail.cluster.scan;

import io.ringtail.engine.record.RecordCursor;

/**
 * A scan over what readers see, keys or members of a set, that can pause between two of them: there may be a million
 * deleted ones in a row, and whoever answers a client page by page does not want to pass them all for one page.
 *
 * <p>Without a {@link #pauseAfter} it never pauses.
 */
public interface PausingCursor extends RecordCursor {
    /**
     * Has {@link #next} answer false, and {@link #isPaused} true, once so many more records have been looked at in
     * vain. It goes on where it was when it is called again, after another {@code pauseAfter}.
     *
     * @param records at least 1; what counts as one is up to the scan, which may look at somewhat more
     */
    default void pauseAfter(int records) {}

    /** Whether {@link #next} has answered false before the end. */
    default boolean isPaused() {
        return false;
    }

    /**
     * Where a paused scan stands, unsigned: a token, or among members a hash. Whatever comes before it has been passed.
     */
    default long pausedAt() {
        throw new IllegalStateException("this scan does not pause");
    }

    /** Counts what is left of the scan, and closes it. */
    default long countRest() {
        try (this) {
            long count = 0;
            while (next()) {
                count++;
            }
            return count;
        }
    }
}
