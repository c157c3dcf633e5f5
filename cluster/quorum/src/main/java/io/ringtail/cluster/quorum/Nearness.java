package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The order in which replicas are read from: members by how fast they answer, then members that have just joined, then
 * those that are late, then those of other data centers. Confined to the loop.
 *
 * <p>A member that has just started has cold caches and code that is not compiled, so reads would wait for it. For
 * {@value #WARM_UP_SECONDS} seconds after this loop first asks about it, it is read from only if there are too few
 * others; it receives writes meanwhile. After that it is tried like a fast member, until its answers say otherwise.
 */
final class Nearness {
    static final long WARM_UP_SECONDS = 10;
    private static final double FOLLOWER_ADVANTAGE = 2;
    /** More than any answer takes. */
    private static final double COLD_NANOS = 1e13;
    /** More than that. */
    private static final double LATE_NANOS = 1e14;
    /** More still. */
    private static final double FAR_NANOS = 1e15;

    private final long selfId;
    private final Loop loop;
    private final PeerLatency latency;
    private final Map<Long, Long> warmAtNanos = new HashMap<>();

    Nearness(long selfId, Loop loop, PeerLatency latency) {
        this.selfId = selfId;
        this.loop = loop;
        this.latency = latency;
    }

    /** The link to the member is gone. The member may restart, or another node may come in its place. */
    void forget(long memberId) {
        warmAtNanos.remove(memberId);
    }

    /** The nearer the less; this node itself is nearer than any other. */
    double cost(Ring ring, long memberId) {
        return cost(ring, memberId, 1);
    }

    /**
     * The own first follower is asked until it is much slower than another, and then once a second. So each node
     * confirms for one other.
     */
    double costOfFollower(Ring ring, long memberId) {
        return cost(ring, memberId, latency.isStale(memberId, loop.nanoTime()) ? Double.MAX_VALUE : FOLLOWER_ADVANTAGE);
    }

    /** @param advantage the member's answers count as so many times faster */
    private double cost(Ring ring, long memberId, double advantage) {
        if (memberId == selfId) {
            return -1;
        }
        boolean isFar = ring.datacenters().areSeveral() && ring.datacenterOf(selfId) != ring.datacenterOf(memberId);
        return latency.meanNanos(memberId) / advantage
                + (isCold(memberId) ? COLD_NANOS : 0)
                + (latency.isLate(memberId) ? LATE_NANOS : 0)
                + (isFar ? FAR_NANOS : 0);
    }

    private boolean isCold(long memberId) {
        long now = loop.nanoTime();
        Long warmAt = warmAtNanos.get(memberId);
        if (warmAt == null) {
            warmAtNanos.put(memberId, now + TimeUnit.SECONDS.toNanos(WARM_UP_SECONDS));
            return true;
        }
        return now - warmAt < 0;
    }
}
