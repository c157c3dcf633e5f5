package io.ringtail.cluster.transfer;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a leaving member may be removed while it is down. A member that was alive during its departure has
 * not been declared dead by anybody. It may only be restarting or cut off, and hold hints of sloppy writes. Confined to
 * the control loop.
 */
final class Leavers {
    /** By member, the first epoch in which this node has seen its departure. */
    private final Map<Long, Long> sinceEpochs = new HashMap<>();

    private final Set<Long> givenUp = new HashSet<>();

    void follow(Topology topology) {
        Transition transition = topology.transition();
        sinceEpochs.keySet().removeIf(id -> !transition.isLeaving(id));
        givenUp.removeIf(id -> !transition.isLeaving(id));
        transition.departures().forEach(each -> sinceEpochs.putIfAbsent(each.memberId(), topology.epoch()));
    }

    void giveUp(long memberId) {
        givenUp.add(memberId);
    }

    boolean isAnyGivenUp(Liveness liveness) {
        return givenUp.stream().anyMatch(liveness::isDown);
    }

    boolean isDead(long memberId, Topology topology, Liveness liveness) {
        boolean mayKeepHints = topology.hasSloppyKeyspace()
                && topology.transition().departures().stream()
                        .noneMatch(each -> each.memberId() == memberId && each.successor() != 0);
        return topology.transition().isLost(memberId)
                || (mayKeepHints ? isDeclaredDead(memberId, topology, liveness) : liveness.isDown(memberId));
    }

    private boolean isDeclaredDead(long memberId, Topology topology, Liveness liveness) {
        long since = sinceEpochs.getOrDefault(memberId, topology.epoch());
        return liveness.isDown(memberId)
                && (givenUp.contains(memberId)
                        || liveness.states().stream()
                                .noneMatch(state ->
                                        state.id() == memberId && state.report().epoch() >= since));
    }

    /** The members, not lost yet, of the data centers in which every node has been removed as dead. */
    List<Long> ofDeadDatacenters(Topology topology, Liveness liveness) {
        Transition transition = topology.transition();
        return transition.departures().stream()
                .map(each -> topology.members()
                        .get(topology.indexOf(each.memberId()))
                        .datacenter())
                .distinct()
                .map(topology::idsIn)
                .filter(ids ->
                        ids.stream().allMatch(id -> transition.isLeaving(id) && isDeclaredDead(id, topology, liveness)))
                .flatMap(List::stream)
                .filter(id -> !transition.isLost(id))
                .toList();
    }
}
