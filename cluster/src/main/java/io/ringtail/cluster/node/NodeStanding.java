package io.ringtail.cluster.node;

import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Loop;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node may serve. It has to be a member, and a new member first compares its clock with those of the others.
 * The comparison goes on once a second. Confined to the control loop; any thread may ask the questions.
 */
final class NodeStanding {
    /** What this node is to its cluster. */
    private enum Standing {
        STRANGER("CLUSTERDOWN this node has not been let into its cluster yet"),
        /** It serves as soon as its clock has been compared with that of another member. */
        LET_IN("CLUSTERDOWN this node has just been let into its cluster: its clock has not been compared with the"
                + " other nodes' yet"),
        MEMBER(null),
        REMOVED("CLUSTERDOWN this node is not a member of its cluster any more: it has been removed");

        final @Nullable String refusal;

        Standing(@Nullable String refusal) {
            this.refusal = refusal;
        }
    }

    private static final long CLOCK_PERIOD_MILLIS = 1000;
    private static final long FIRST_COMPARISON_PERIOD_MILLIS = 50;
    /**
     * How often a node looks for somebody to compare its clock with before it believes that: a node that is the only
     * one alive is to take writes too. Looks, not time: it may be stopped meanwhile.
     */
    private static final int VAIN_LOOKS_MAX = 200;

    private final ClusterNode node;
    private final Loop loop;
    private final Gossiper gossiper;
    private final NodeVersions versions;

    private volatile Standing standing = Standing.STRANGER;
    private volatile long clockAheadMillis;
    private int vainLooks;
    private boolean started;
    private boolean stopped;

    NodeStanding(ClusterNode node, Loop loop, Gossiper gossiper, NodeVersions versions) {
        this.node = node;
        this.loop = loop;
        this.gossiper = gossiper;
        this.versions = versions;
    }

    boolean isMember() {
        return standing == Standing.MEMBER;
    }

    @Nullable
    String refusal() {
        return standing.refusal;
    }

    long clockAheadMillis() {
        return clockAheadMillis;
    }

    void start() {
        started = true;
        compareClocks();
    }

    void stop() {
        stopped = true;
    }

    /** Commands go by a ring before the disk has it, and the disk may never take it. */
    void beforeRing(Ring ring) {
        if (ring.topology().indexOf(node.selfId()) < 0) {
            standing = Standing.REMOVED;
        }
    }

    void ringChanged(Ring ring) {
        standing = standing(ring);
    }

    private Standing standing(Ring ring) {
        if (ring.topology().indexOf(node.selfId()) < 0) {
            return Standing.REMOVED;
        }
        boolean isNew = standing == Standing.STRANGER && started;
        return standing == Standing.LET_IN || (isNew && !ring.hasOnly(node.selfId()))
                ? Standing.LET_IN
                : Standing.MEMBER;
    }

    private void compareClocks() {
        if (stopped) {
            return;
        }
        versions.followVersions();
        if (isUnsureOfClock() && !gossiper.hasComparedClocks() && vainLooks < VAIN_LOOKS_MAX) {
            vainLooks++;
            loop.schedule(this::compareClocks, FIRST_COMPARISON_PERIOD_MILLIS);
            return;
        }
        if (node.isAlone()) {
            node.agreedClock().trustOwn();
        } else {
            node.agreedClock().agreeWith(gossiper.clockBases());
        }
        long aheadMillis = gossiper.estimatedClockOffsetMillis();
        node.clock().confirm(aheadMillis);
        clockAheadMillis = aheadMillis;
        if (standing == Standing.LET_IN) {
            node.settlement().hear();
            standing = Standing.MEMBER;
        }
        loop.schedule(
                this::compareClocks,
                standing == Standing.STRANGER ? FIRST_COMPARISON_PERIOD_MILLIS : CLOCK_PERIOD_MILLIS);
    }

    /** Whether others are there to be heard before this node makes versions by its clock. */
    private boolean isUnsureOfClock() {
        return standing == Standing.LET_IN || (node.clock().refusal() != null && isMember() && !node.isAlone());
    }
}
