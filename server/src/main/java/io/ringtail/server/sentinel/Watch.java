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

/**
 * Watches which nodes can serve, tells gossip whether this one can, and sends its clients away when it cannot. Confined
 * to the Sentinel's thread, but for {@link #outage}.
 *
 * <p>The other nodes give a silent node up before it gives itself up. So a client that is sent away is told another
 * node.
 */
final class Watch {
    static final long LOOK_MILLIS = 50;

    /** How long a member is out of reach before it is named no more. A link may just be made anew. */
    static final long DOWN_AFTER_MILLIS = 250;

    private static final long CUT_OFF_AFTER_MILLIS = 750;

    /** Clients that had this node's address come back for a while. Later ones are operators, and may stay. */
    private static final long DISMISSING_MILLIS = 5_000;

    private final Services services;
    private final ClusterNode node;
    private final Health health;
    private final List<String> names;
    private final Map<Long, Long> reachedNanos = new HashMap<>();
    private SentinelState own;
    private volatile long servedNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(DISMISSING_MILLIS);

    Watch(Services services, ClusterNode node, Health health, int port, int tlsPort) {
        this.services = services;
        this.node = node;
        this.health = health;
        names = services.configuration().words(Settings.SENTINEL_MASTER_NAME).stream()
                .distinct()
                .toList();
        own = new SentinelState(port, tlsPort, 0);
    }

    Choice look() {
        lookAtSelf();
        Topology topology = node.ring().topology();
        List<Instance> serving = new ArrayList<>();
        if (own.servingSinceMillis() != 0 && topology.indexOf(node.selfId()) >= 0) {
            serving.add(new Instance(topology.members().get(topology.indexOf(node.selfId())), own));
        }
        reachedNanos.keySet().removeIf(id -> topology.indexOf(id) < 0);
        for (MemberState state : node.liveness().states()) {
            int index = topology.indexOf(state.id());
            if (index >= 0 && state.id() != node.selfId() && serves(state)) {
                serving.add(new Instance(
                        topology.members().get(index), state.report().sentinel()));
            }
        }
        List<Instance> staying = serving.stream()
                .filter(each -> !topology.transition().isLeaving(each.member().id()))
                .toList();
        return new Choice(names, staying.isEmpty() ? serving : staying);
    }

    private boolean serves(MemberState state) {
        if (Health.reaches(node, state.id())) {
            reachedNanos.put(state.id(), System.nanoTime());
        }
        Long reached = reachedNanos.get(state.id());
        return reached != null
                && millisSince(reached) < DOWN_AFTER_MILLIS
                && !node.liveness().isDown(state.id())
                && state.report().sentinel().servingSinceMillis() != 0;
    }

    private void lookAtSelf() {
        Condition condition = health.ownCondition();
        if (condition.serves()) {
            servedNanos = System.nanoTime();
            if (own.servingSinceMillis() == 0) {
                servesSince(later());
            }
        } else if (condition == Condition.STOPPING) {
            servesSince(0);
        } else if (condition == Condition.NO_MEMBER || millisSince(servedNanos) >= CUT_OFF_AFTER_MILLIS) {
            servesSince(0);
            if (millisSince(servedNanos) < DISMISSING_MILLIS) {
                movableClients().forEach(Connection::dismiss);
            }
        }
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
        if (millisSince(servedNanos) < DISMISSING_MILLIS && !reachesMajority()) {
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
        List<Member> members = node.ring().topology().members();
        return 2
                        * members.stream()
                                .filter(each -> each.id() == node.selfId() || reaches.test(each.id()))
                                .count()
                > members.size();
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
