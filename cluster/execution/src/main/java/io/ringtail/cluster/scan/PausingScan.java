package io.ringtail.cluster.scan;

/** A {@link PausingCursor} that counts what it has looked at in vain. Confined to one thread. */
public abstract class PausingScan implements PausingCursor {
    private static final int NEVER = Integer.MAX_VALUE;

    private int left = NEVER;
    private boolean isPaused;
    private long at;

    /** The scan goes on. */
    protected final void goOn() {
        isPaused = false;
    }

    /**
     * Whether the scan should pause after it has passed so many records without a result at this position (unsigned).
     */
    protected final boolean isPauseDue(int records, long place) {
        if (left == NEVER) {
            return false;
        }
        left -= Math.min(left, records);
        isPaused = left == 0;
        at = place;
        return isPaused;
    }

    @Override
    public final void pauseAfter(int records) {
        left = records;
    }

    @Override
    public final boolean isPaused() {
        return isPaused;
    }

    @Override
    public final long pausedAt() {
        return at;
    }
}
