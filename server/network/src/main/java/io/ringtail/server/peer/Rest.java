package io.ringtail.server.peer;

/**
 * Lets a link that nobody uses go without pings, so that an idle node's traffic does not grow with nodes times loops.
 *
 * <p>Two links <i>watch</i> each peer: the control link, and that of the first event loop, by which elections judge the
 * peer. In a small cluster they never rest. When any link to a peer falls silent, that is a <i>doubt</i>, and all
 * resting links to the peer wake and find out for themselves.
 *
 * <p>One for each {@link OutgoingLink}; confined to its loop. Times are those of the loop's pulse.
 */
final class Rest {
    /** Of the other loops' links. A ping now and then keeps firewalls from forgetting the connection. */
    static final int MILLIS_MAX = 30_000;

    /** A link that is pinged is heard from more often than this. */
    static final int DOUBT_MILLIS = 250;

    /** An answer may still be due for so long after a request. */
    private static final int IN_USE_MILLIS = 300;

    /** A watching loop sends at most about sixty pings a second. */
    private static final int WATCH_MILLIS_PER_PEER = 15;

    private long untilMillis;

    /** How long a link may rest, beyond the usual pause between two pings. */
    static int millis(boolean watches, int peers, int pingMillis) {
        return watches ? Math.min(MILLIS_MAX, WATCH_MILLIS_PER_PEER * peers - pingMillis) : MILLIS_MAX;
    }

    /** A ping has been answered. */
    void maybeBegin(long nowMillis, long usedMillis, int restMillis) {
        if (nowMillis - usedMillis >= IN_USE_MILLIS) {
            untilMillis = nowMillis + restMillis;
        }
    }

    boolean lasts(long nowMillis) {
        return nowMillis < untilMillis;
    }

    void end() {
        untilMillis = 0;
    }
}
