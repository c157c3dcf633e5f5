package io.ringtail.server.loop;

/**
 * Decides whether a loop takes a chance to wait for its clients. After some waits in a row that have brought nothing,
 * it only tries now and then. Confined to its loop.
 */
public final class Chances {
    public static final int BETWEEN_TRIES = 16;

    private final int inVainMax;
    private int inVainCount;
    private int toPass;

    public Chances(int inVainMax) {
        this.inVainMax = inVainMax;
    }

    /** Counts a chance, and returns whether it is taken. */
    public boolean take() {
        if (toPass == 0) {
            return true;
        }
        toPass--;
        return false;
    }

    public void waited(boolean hasPaid) {
        inVainCount = hasPaid ? 0 : Math.min(inVainCount + 1, inVainMax);
        toPass = inVainCount == inVainMax ? BETWEEN_TRIES : 0;
    }
}
