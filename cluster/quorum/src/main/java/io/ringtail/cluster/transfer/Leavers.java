package io.ringtail.cluster.transfer;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import java.util.HashMap;
import java.util.HashSet;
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
        if (!liveness.isDown(memberId)) {
            return false;
        }
        long since = sinceEpochs.getOrDefault(memberId, topology.epoch());
        return !topology.hasSloppyKeyspace()
                || givenUp.contains(memberId)
                || topology.transition().departures().stream()
                        .anyMatch(each -> each.memberId() == memberId && each.successor() != 0)
                || liveness.states().stream()
                        .noneMatch(state ->
                                state.id() == memberId && state.report().epoch() >= since);
    }
}
