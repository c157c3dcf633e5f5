package io.ringtail.cluster.replication;

/**
 * Decides whether the new entries of a turn wait for the next turn. They do when the turn has ended at least as many
 * entries: the next commands of those clients come while their replies go out, and a round of messages costs every
 * replica far more than an entry in it. No entry waits twice, and none waits for a timer.
 *
 * <p>One for each {@link Proposer}; confined to its loop.
 */
final class Stragglers {
    /** Fewer clients are answered too soon for waiting to pay. */
    static final int ENDED_MIN = 4;

    private int open;
    private int endedInTurn;
    private boolean haveWaited;

    void opened(int entries) {
        open += entries;
    }

    void ended(int entries) {
        endedInTurn += entries;
    }

    /** Ends a turn. Returns whether the open entries wait; if not, the caller proposes them. */
    boolean waitForNextTurn() {
        haveWaited = !haveWaited && open > 0 && endedInTurn >= Math.max(ENDED_MIN, open);
        endedInTurn = 0;
        open = haveWaited ? open : 0;
        return haveWaited;
    }
}
