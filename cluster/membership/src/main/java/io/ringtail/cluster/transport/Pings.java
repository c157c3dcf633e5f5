package io.ringtail.cluster.transport;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a link is pinged, and how much of its silence counts. A link that nobody uses <i>rests</i> between its
 * pings, so that an idle node's traffic grows neither with the members nor with the loops.
 *
 * <p>Two links <i>watch</i> each peer: the control link, and that of the first event loop, by which elections judge the
 * peer. In a small cluster they never rest. When any link to a peer breaks or falls silent, that is a <i>doubt</i>, and
 * all resting links to the peer wake and find out for themselves.
 *
 * <p>One for each connection that a loop has made, in a server and in the simulation. Confined to that loop. It has no
 * clock: times are those of the loop's pulse.
 */
public final class Pings {
    public static final int PULSE_MILLIS = 50;

    /** Between two pings of a link that does not rest. */
    public static final int INTERVAL_MILLIS_MIN = 100;

    /** A watching link is pinged at least so often, and another unused link at most so often. */
    public static final int WATCHING_MILLIS_MAX = 30_000;

    /** Firewalls forget a connection that is silent for some minutes. */
    public static final int INTERVAL_MILLIS_MAX = 200_000;

    /** A link that is pinged is heard from more often than this. */
    private static final int DOUBT_MILLIS = 250;

    /** An event loop's answer may still be due for so long after a request. */
    private static final int IN_USE_MILLIS = 300;

    /** Fifty pings a second for the first event loop. */
    private static final int FIRST_MILLIS_PER_LINK = 20;

    /** Five for the control loop of a large cluster. Gossip uses its links, and the first loop's doubts wake them. */
    private static final int CONTROL_MILLIS_PER_LINK = 200;
    /** With so many peers the control links never rest. */
    private static final int TEAM_PEERS = 2;

    /** Ten pings a second for all other loops together. */
    private static final int OTHER_MILLIS_PER_LINK = 100;

    /** The loop that has made the link. */
    public enum Role {
        CONTROL,
        FIRST_LOOP,
        OTHER_LOOP;

        /** Between two pings of an unused link, at a node with so many peers and event loops. */
        public int intervalMillis(int peers, int loops) {
            return switch (this) {
                case CONTROL -> watching((long) CONTROL_MILLIS_PER_LINK * (peers - TEAM_PEERS));
                case FIRST_LOOP -> watching((long) FIRST_MILLIS_PER_LINK * peers);
                case OTHER_LOOP ->
                    Math.clamp(OTHER_MILLIS_PER_LINK * (loops - 1L) * peers, WATCHING_MILLIS_MAX, INTERVAL_MILLIS_MAX);
            };
        }

        private static int watching(long millis) {
            return Math.clamp(millis, INTERVAL_MILLIS_MIN, WATCHING_MILLIS_MAX);
        }
    }

    /** Shared by all of a node's links to one peer. Safe for concurrent use. */
    public static final class Doubts {
        private final AtomicLong count = new AtomicLong();

        /** A link without a connection calls this at each pulse. */
        public void raise() {
            count.incrementAndGet();
        }
    }

    private final Role role;
    private final Doubts doubts;
    private final int phaseMillis;

    /** A link that a doubt wakes takes so much of the other link's silence for its own, to miss a dead peer sooner. */
    private final int inheritedMillis;

    private long doubtsSeen;
    private long heardSeenMillis;
    private long usedMillis;
    private long pingMillis;

    /** Silence counts from then on. */
    private long restEndMillis;

    /**
     * @param seed differs from link to link, so that links which began together do not ping together
     * @param timeoutMillis the silence after which the peer is not responsive
     */
    public Pings(Role role, Doubts doubts, long seed, int timeoutMillis, long nowMillis) {
        this.role = role;
        this.doubts = doubts;
        phaseMillis = new SplittableRandom(seed).nextInt();
        inheritedMillis = Math.min(DOUBT_MILLIS - INTERVAL_MILLIS_MIN, timeoutMillis / 2);
        heardSeenMillis = nowMillis;
        usedMillis = nowMillis;
        pingMillis = nowMillis;
        restEndMillis = nowMillis;
    }

    /** This loop sends the peer a request. */
    public void asks(long nowMillis) {
        usedMillis = nowMillis;
        restEndMillis = Math.min(restEndMillis, nowMillis);
    }

    /** The peer has sent this loop a request. A follower has to miss its leader soon, but nobody waits for gossip. */
    public void wasAsked(long nowMillis) {
        if (role != Role.CONTROL) {
            asks(nowMillis);
        }
    }

    public long unusedMillis(long nowMillis) {
        return nowMillis - usedMillis;
    }

    public boolean rests(long nowMillis) {
        return nowMillis < restEndMillis;
    }

    /** Whether a {@link #pulse} may be left out now. */
    public boolean restsUndisturbed(long nowMillis) {
        return rests(nowMillis) && doubts.count.get() == doubtsSeen;
    }

    /** @param heardMillis when anything last came over the connection */
    public long silentMillis(long nowMillis, long heardMillis) {
        return Math.max(0, nowMillis - Math.max(heardMillis, restEndMillis));
    }

    /**
     * Returns whether to send a ping now.
     *
     * @param intervalMillis that of the {@link Role}, or the least if the link must not rest
     */
    public boolean pulse(long nowMillis, long heardMillis, int intervalMillis) {
        if (heardMillis != heardSeenMillis) {
            heardSeenMillis = heardMillis;
            maybeRest(heardMillis, intervalMillis);
        }
        if (silentMillis(nowMillis, heardMillis) >= DOUBT_MILLIS) {
            doubts.raise();
        }
        long raised = doubts.count.get();
        if (raised != doubtsSeen && rests(nowMillis)) {
            restEndMillis = nowMillis - inheritedMillis;
        }
        doubtsSeen = raised;
        boolean isDue = Math.min(silentMillis(nowMillis, heardMillis), nowMillis - pingMillis) >= INTERVAL_MILLIS_MIN;
        pingMillis = isDue ? nowMillis : pingMillis;
        return isDue;
    }

    /** Gossip uses other control links in each round, so these rest as soon as it is answered. */
    private void maybeRest(long heardMillis, int intervalMillis) {
        if (unusedMillis(heardMillis) >= (role == Role.CONTROL ? 0 : IN_USE_MILLIS)) {
            long nextPingMillis =
                    heardMillis + intervalMillis - Math.floorMod(heardMillis + phaseMillis, intervalMillis);
            restEndMillis = nextPingMillis - INTERVAL_MILLIS_MIN;
        }
    }
}
