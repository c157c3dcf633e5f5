package io.ringtail.cluster.election;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether this node offers to be the <i>sole leader</i> of a small cluster.
 *
 * <p>Clients that ignore the map of slots reach a key's leader by chance, however the shards are spread. One leader
 * serves them with fewer and larger proposals, and it has the locks of all slots. But it also runs all writes, so it
 * offers only while it has time to spare. Confined to the first loop.
 */
final class SoleOffer {
    /** Of the time of its busiest loop. A node that is busier would have no room for the writes of the others. */
    static final int CALM_PERCENT = 50;

    static final int STRAINED_PERCENT = 75;
    /** How many seconds in a row have to speak for a change. */
    static final int STEADY_SECONDS = 3;
    /** Pauses of the clients move no leader. */
    static final int IDLE_SECONDS = 30;
    /** How long it makes no offer after it has had to withdraw one, at first and at most. */
    static final long REST_SECONDS = 15;

    private static final long REST_SECONDS_MAX = TimeUnit.HOURS.toSeconds(1);

    /** Whose writes a second has seen. */
    enum Writers {
        FEW,
        /** Clients that ignore the map of slots. */
        PLAIN,
        /** Clients that follow it, and that would be led away from their nodes. */
        ROUTED
    }

    private boolean isMade;
    /** Seconds in a row that speak for making the offer, or for withdrawing it. */
    private int changeSeconds;

    private int idleSeconds;
    private long restSecondsLeft;
    private long nextRestSeconds = REST_SECONDS;

    boolean isMade() {
        return isMade;
    }

    void secondPassed(Writers writers, int busyPercent) {
        if (isMade) {
            review(writers, busyPercent);
        } else if (restSecondsLeft > 0) {
            restSecondsLeft--;
        } else if (isSteady(writers == Writers.PLAIN && busyPercent < CALM_PERCENT)) {
            isMade = true;
            idleSeconds = 0;
        }
    }

    private void review(Writers writers, int busyPercent) {
        idleSeconds = writers == Writers.FEW ? idleSeconds + 1 : 0;
        if (isSteady(writers == Writers.ROUTED || busyPercent >= STRAINED_PERCENT)) {
            isMade = false;
            restSecondsLeft = nextRestSeconds;
            nextRestSeconds = Math.min(REST_SECONDS_MAX, 2 * nextRestSeconds);
        } else if (idleSeconds >= IDLE_SECONDS) {
            isMade = false;
            changeSeconds = 0;
        } else if (changeSeconds == 0) {
            // An offer that lasts earns the short rest back.
            nextRestSeconds = Math.max(REST_SECONDS, nextRestSeconds - 1);
        }
    }

    private boolean isSteady(boolean speaksForChange) {
        changeSeconds = speaksForChange ? changeSeconds + 1 : 0;
        if (changeSeconds < STEADY_SECONDS) {
            return false;
        }
        changeSeconds = 0;
        return true;
    }
}
