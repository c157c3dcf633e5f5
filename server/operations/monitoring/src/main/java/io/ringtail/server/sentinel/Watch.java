package io.ringtail.server.sentinel;

import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.gossip.SentinelState;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.Settings;
import io.ringtail.server.health.Condition;
import io.ringtail.server.health.Health;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches which nodes can serve, tells gossip whether this one can, and sends its clients away when it cannot. Confined
 * to the Sentinel's thread, but for {@link #outage}.
 *
 * <p>The other nodes give a silent node up before it gives itself up. So a client that is sent away is told another
 * node.
 */
final class Watch {
    static final long LOOK_MILLIS = 50;

    /** This node gives itself up so much later than it gives up another. */
    private static final long CUT_OFF_LATER_MILLIS = 500;

    /** Clients that had this node's address come back for a while. Later ones are operators, and may stay. */
    private static final long DISMISSING_MILLIS = 5_000;

    private final Services services;
    private final ClusterNode node;
    private final Health health;
    private final List<String> names;
    private final DownAfter downAfter;
    private final Map<Long, SentinelState> lastTold = new HashMap<>();
    private Choice choice = Choice.NONE;
    private SentinelState own;
    private long lookedNanos = System.nanoTime();

    /** When this node could last serve, by the time of {@link #downAfter}; long ago at first. */
    private long servedMillis = Integer.MIN_VALUE;

    private volatile long dismissUntilNanos = System.nanoTime();

    Watch(Services services, ClusterNode node, Health health, int port, int tlsPort) {
        this.services = services;
        this.node = node;
        this.health = health;
        names = services.configuration().words(Settings.SENTINEL_MASTER_NAME).stream()
                .distinct()
                .toList();
        own = new SentinelState(port, tlsPort, 0);
        downAfter = new DownAfter(() -> services.configuration().number(Settings.SENTINEL_DOWN_AFTER));
    }

    Choice look() {
        downAfter.pass(millisSince(lookedNanos));
        lookedNanos = System.nanoTime();
        Condition condition = health.ownCondition();
        lookAtSelf(condition);
        Choice seen = lookAtAll();
        // A node that has just lost its links would name itself, and then give itself up.
        boolean isInDoubt = condition == Condition.CUT_OFF && own.servingSinceMillis() != 0;
        choice = isInDoubt ? choice : seen;
        return choice;
    }

    private Choice lookAtAll() {
        Topology topology = node.ring().topology();
        downAfter.keepOnly(id -> topology.indexOf(id) >= 0);
        lastTold.keySet().removeIf(id -> topology.indexOf(id) < 0);
        Map<Long, MemberState> states = new HashMap<>();
        node.liveness().states().forEach(state -> states.put(state.id(), state));
        List<Instance> sentinels = new ArrayList<>();
        List<Instance> serving = new ArrayList<>();
        for (Member member : topology.members()) {
            MemberState state = states.get(member.id());
            boolean isSelf = member.id() == node.selfId();
            Instance instance = new Instance(member, isSelf ? own : sentinelOf(member, state));
            if (instance.state().port() != 0) {
                sentinels.add(instance);
            }
            if (isSelf ? own.servingSinceMillis() != 0 : state != null && serves(state)) {
                serving.add(instance);
            }
        }
        List<Instance> staying = serving.stream()
                .filter(each -> !topology.transition().isLeaving(each.member().id()))
                .toList();
        return new Choice(names, staying.isEmpty() ? serving : staying, sentinels, downAfter.limitMillis());
    }

    /**
     * A member stays a Sentinel while it is down or starts, because some clients want a least number of Sentinels. A
     * member that has not been heard of is taken for one on this node's port.
     */
    private SentinelState sentinelOf(Member member, @Nullable MemberState state) {
        if (state == null) {
            return lastTold.getOrDefault(member.id(), new SentinelState(own.port(), 0, 0));
        }
        if (state.report().sentinel().port() != 0) {
            lastTold.put(member.id(), state.report().sentinel());
        }
        return lastTold.getOrDefault(member.id(), SentinelState.NONE);
    }

    private boolean serves(MemberState state) {
        long since = state.report().sentinel().servingSinceMillis();
        if (since != 0 && Health.reaches(node, state.id()) && !node.liveness().isDown(state.id())) {
            downAfter.reached(state.id(), since);
        }
        return since != 0 && !downAfter.isGivenUp(state.id());
    }

    private void lookAtSelf(Condition condition) {
        long allowedMillis = downAfter.limitMillis() + CUT_OFF_LATER_MILLIS;
        long absentMillis = downAfter.nowMillis() - servedMillis;
        if (condition.serves()) {
            if (own.servingSinceMillis() == 0) {
                downAfter.returnedAfter(absentMillis, downAfter.limitMillis());
                servesSince(later());
            }
            servedMillis = downAfter.nowMillis();
            dismissUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(allowedMillis + DISMISSING_MILLIS);
        } else if (condition == Condition.STOPPING) {
            servesSince(0);
        } else if (condition == Condition.NO_MEMBER || absentMillis >= allowedMillis) {
            servesSince(0);
            if (isDismissing()) {
                movableClients().forEach(Connection::dismiss);
            }
        }
    }

    private boolean isDismissing() {
        return System.nanoTime() - dismissUntilNanos < 0;
    }

    /** Lets the other nodes go first, for {@code SENTINEL FAILOVER}. */
    void stepBack() {
        if (own.servingSinceMillis() != 0) {
            servesSince(later());
        }
    }

    /** Later than all times that others have told, also if this node's clock is behind. */
    private long later() {
        return node.liveness().states().stream()
                .mapToLong(state -> state.report().sentinel().servingSinceMillis() + 1)
                .reduce(System.currentTimeMillis(), Math::max);
    }

    private void servesSince(long millis) {
        own = new SentinelState(own.port(), own.tlsPort(), millis);
        node.sentinel(own);
    }

    /**
     * For any thread: a command has failed for lack of other nodes. If this node has just been cut off, its clients
     * lose their connections in place of getting errors. They all survive that, and some workers end at an error.
     */
    void outage() {
        if (isDismissing() && !reachesMajority()) {
            movableClients().forEach(Connection::kill);
        }
    }

    /** An event loop knows of its links a moment before the rest of the node does. */
    private boolean reachesMajority() {
        LongPredicate reaches = node.dataLoops().stream()
                .filter(each -> each.loop() instanceof EventLoopLoop loop
                        && loop.eventLoop().inEventLoop())
                .<LongPredicate>map(own -> own::reaches)
                .findFirst()
                .orElse(id -> Health.reaches(node, id));
        return node.ring().topology().electorate().isQuorum(id -> id == node.selfId() || reaches.test(id));
    }

    /** A client with a read level of its own may want to use a node that is cut off. */
    private Stream<Connection> movableClients() {
        return services.sessions().all().stream()
                .filter(session -> session.state().readLevel() == null)
                .map(Session::connection);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
