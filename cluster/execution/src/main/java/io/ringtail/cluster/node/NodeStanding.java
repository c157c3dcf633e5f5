package io.ringtail.cluster.node;

import io.ringtail.cluster.clock.ClockReading;
import io.ringtail.cluster.gossip.Gossiper;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.transport.Loop;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node may serve. It has to be a member, and after its start it first learns the time from the others.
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

    /** Whether a restarted member knows the time. Its clock may have been set to anything meanwhile. */
    private enum Time {
        /** Commands are refused, because a wrong clock would end keys early. */
        AWAITED,
        /** No member has answered. The node goes by its own clock until a link comes up. */
        OWN,
        KNOWN
    }

    private static final String TIME_AWAITED =
            "CLUSTERDOWN this node's clock has not been compared with the other nodes' since it was started";

    /** For so many looks a restarted member waits for a link, or for more clocks if none is confirmed. */
    private static final int PATIENT_LOOKS = 20;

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
    private final AtomicReference<Time> time = new AtomicReference<>(Time.KNOWN);
    private volatile boolean hasHadLink;
    private int awaitingLooks;
    private boolean started;
    private boolean stopped;

    NodeStanding(ClusterNode node, Loop loop, Gossiper gossiper, NodeVersions versions) {
        this.node = node;
        this.loop = loop;
        this.gossiper = gossiper;
        this.versions = versions;
        gossiper.tell(node.agreedClock());
        node.agreedClock().knownWhile(() -> time.get() != Time.AWAITED);
    }

    boolean isMember() {
        return standing == Standing.MEMBER;
    }

    @Nullable
    String refusal() {
        Standing now = standing;
        return now == Standing.MEMBER && time.get() == Time.AWAITED ? TIME_AWAITED : now.refusal;
    }

    long clockAheadMillis() {
        return clockAheadMillis;
    }

    void start() {
        started = true;
        if (isMember() && !node.isAlone()) {
            node.clock().awaitComparison();
        }
        compareClocks();
    }

    void stop() {
        stopped = true;
    }

    /** Commands go by a ring before the disk has it, and the disk may never take it. */
    void beforeRing(Ring ring) {
        if (ring.topology().shutsOut(node.selfId())) {
            standing = Standing.REMOVED;
        }
    }

    void ringChanged(Ring ring) {
        if (!started && !ring.hasOnly(node.selfId())) {
            time.set(Time.AWAITED);
        }
        standing = standing(ring);
    }

    /** A link has come up, so a quorum may be in reach before the time is known. For any thread. */
    void linkUp(long memberId) {
        if (time.get() != Time.KNOWN) {
            hasHadLink = true;
            time.compareAndSet(Time.OWN, Time.AWAITED);
            loop.execute(() -> gossiper.askForTime(memberId));
        }
    }

    void clockHeard() {
        if (started
                && !stopped
                && node.agreedClock().certainty() != ClockReading.Certainty.CONFIRMED
                && !awaitsMoreClocks()) {
            agree();
        }
    }

    /** The first clock that a node hears may be as wrong as its own, unless that clock is confirmed. */
    private boolean awaitsMoreClocks() {
        if (time.get() != Time.AWAITED || node.isAlone()) {
            return false;
        }
        List<ClockReading> readings = gossiper.clockReadings();
        return awaitingLooks < (readings.isEmpty() && hasHadLink ? VAIN_LOOKS_MAX : PATIENT_LOOKS)
                && silentCount(readings) > 0
                && readings.stream().noneMatch(each -> each.certainty() == ClockReading.Certainty.CONFIRMED);
    }

    private int silentCount(List<ClockReading> readings) {
        return Math.max(0, node.ring().topology().members().size() - 1 - readings.size());
    }

    private Standing standing(Ring ring) {
        if (ring.topology().shutsOut(node.selfId())) {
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
        boolean awaitsClocks = awaitsMoreClocks();
        awaitingLooks++;
        if (!awaitsClocks && gossiper.clockReadings().isEmpty() && time.compareAndSet(Time.AWAITED, Time.OWN)) {
            hasHadLink = false;
        }
        if (time.get() != Time.AWAITED) {
            awaitingLooks = 0;
        }
        if (awaitsClocks || (isUnsureOfClock() && !gossiper.hasComparedClocks() && vainLooks < VAIN_LOOKS_MAX)) {
            vainLooks++;
        } else {
            agree();
        }
        boolean isEager = standing == Standing.STRANGER || standing == Standing.LET_IN || time.get() != Time.KNOWN;
        loop.schedule(this::compareClocks, isEager ? FIRST_COMPARISON_PERIOD_MILLIS : CLOCK_PERIOD_MILLIS);
    }

    private void agree() {
        List<ClockReading> readings = gossiper.clockReadings();
        if (node.isAlone()) {
            node.agreedClock().trustOwn(node.store().maxHlc() != 0);
        } else {
            node.agreedClock().agreeWith(readings, silentCount(readings));
        }
        long aheadMillis = gossiper.estimatedClockOffsetMillis();
        // A node that goes by its own clock is not ahead: the other clocks are behind.
        boolean isRight = node.agreedClock().certainty() == ClockReading.Certainty.CONFIRMED
                && node.agreedClock().correctionMillis() == 0;
        node.clock().confirm(isRight ? 0 : aheadMillis);
        clockAheadMillis = aheadMillis;
        if (refusal() != null) {
            node.settlement().hear();
        }
        if (node.isAlone() || !readings.isEmpty()) {
            time.set(Time.KNOWN);
        }
        if (standing == Standing.LET_IN) {
            standing = Standing.MEMBER;
        }
    }

    /** Whether others are there to be heard before this node makes versions by its clock. */
    private boolean isUnsureOfClock() {
        return standing == Standing.LET_IN || (node.clock().refusal() != null && isMember() && !node.isAlone());
    }
}
