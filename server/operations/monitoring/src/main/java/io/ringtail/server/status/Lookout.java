package io.ringtail.server.status;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.Services;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Looks at the members and at this node's service once a second, and fills the {@link EventLog}. A look walks all
 * partitions of all keyspaces, so it does not run on an event loop. Safe for concurrent use.
 */
final class Lookout {
    private final Services services;
    private final ClusterView cluster;
    private final EventLog log = new EventLog(() -> System.nanoTime() / 1_000_000);
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile int unservedPercent;
    /** Guarded by {@code isLooking}. */
    private boolean hasToldStart;

    Lookout(Services services, ClusterView cluster) {
        this.services = services;
        this.cluster = cluster;
    }

    /** Does not block. While the threads are too busy for one look, no other is begun. */
    void everySecond() {
        if (isLooking.compareAndSet(false, true)) {
            Loop loop = cluster.node().dataLoops().getFirst().loop();
            loop.execute(() -> {
                if (!loop.offload(this::look)) {
                    isLooking.set(false);
                }
            });
        }
    }

    private void look() {
        try {
            ClusterNode node = cluster.node();
            boolean isMember = node.isMember();
            Topology topology = node.ring().topology();
            if (isMember && !hasToldStart) {
                hasToldStart = true;
                log.startedItself(NodeIds.name(node.selfId()), Reporter.address(topology, node.selfId()));
            }
            log.sawMembers(isMember ? members(topology, node.liveness()) : Map.of());
            // A node that is still starting has had no service to lose.
            if (services.ready().get()) {
                Shares shares = Shares.of(topology, cluster.availability().gaps());
                unservedPercent = shares.unservedPercent();
                log.sawService(shares);
            }
        } finally {
            isLooking.set(false);
        }
    }

    private static Map<String, EventLog.Sighting> members(Topology topology, Liveness liveness) {
        Map<Long, Long> incarnations =
                liveness.states().stream().collect(Collectors.toMap(MemberState::id, MemberState::incarnation));
        Map<String, EventLog.Sighting> members = new LinkedHashMap<>();
        for (Member member : topology.members()) {
            long id = member.id();
            members.put(
                    member.name(),
                    new EventLog.Sighting(
                            Reporter.address(topology, id), liveness.isDown(id), incarnations.getOrDefault(id, 0L)));
        }
        return members;
    }

    /** As of the last look; see {@link Shares#unservedPercent}. */
    int unservedPercent() {
        return unservedPercent;
    }

    List<NodeReport.Event> events() {
        return log.events();
    }
}
