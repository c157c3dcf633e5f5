package io.ringtail.server.status;

import io.ringtail.cluster.topology.DatacenterRing;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.Transition;
import io.ringtail.cluster.topology.TransitionGoal;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells which data move, and how long that will take. Made for one status, on a thread that may block. */
final class Movement {
    /** Before so much of a step is done, its speed says nothing. */
    private static final double PART_MIN = 0.02;

    private final Topology topology;
    private final Transition transition;
    private final List<Transition.Move> toMove;
    private final Set<Long> receivers;

    Movement(Topology topology) {
        this.topology = topology;
        transition = topology.transition();
        toMove = TransitionGoal.of(topology).allMoves(_ -> true);
        // To keep replicas apart, members also swap partitions. A receiver ends up with more than it has.
        Map<Long, Integer> gains = new TreeMap<>();
        for (Transition.Move move : toMove) {
            gains.merge(move.newOwner(), 1, Integer::sum);
            long oldOwner = topology.datacenterRing(move.ring()) instanceof DatacenterRing ring
                    ? ring.owner(move.partition())
                    : topology.members().get(topology.owner(move.partition())).id();
            gains.merge(oldOwner, -1, Integer::sum);
        }
        gains.entrySet().removeIf(gain -> gain.getKey() == 0 || gain.getValue() <= 0);
        receivers = gains.keySet();
    }

    Optional<String> mark(long id) {
        if (transition.isLost(id)) {
            return Optional.of("lost");
        }
        return Optional.ofNullable(transition.isLeaving(id) ? "leaving" : receivers.contains(id) ? "filling" : null);
    }

    /** @param isHeldUp whether so many nodes are down that no step can end */
    Status.@Nullable Change change(Collection<NodeReport> reports, boolean isHeldUp) {
        Status.Change change = change(reports);
        return change == null || !isHeldUp ? change : new Status.Change(
                change.title(), "held up until more nodes are up", change.paused(), change.percent(), -1,
                change.moving());
    }

    private Status.@Nullable Change change(Collection<NodeReport> reports) {
        if (!transition.isMoving()) {
            boolean isPlanned = !toMove.isEmpty() || Recount.isPlanned(topology) || !transition.departures().isEmpty();
            String progress = (transition.paused() ? "paused" : "waiting for the next step")
                    + (toMove.isEmpty() ? "" : ", " + toMove.size() + " partitions to move");
            return !isPlanned && !transition.paused() ? null : new Status.Change(
                    isPlanned ? title() : "Nothing has to move", progress, transition.paused(), 0, -1, List.of());
        }
        List<NodeReport> senders = reports.stream()
                .filter(report -> report.epoch() == topology.epoch() && report.sendingMillis() > 0)
                .toList();
        // A step ends when its slowest sender is done.
        Optional<NodeReport> slowest = senders.stream().min(Comparator.comparingDouble(NodeReport::sentPart));
        double part = slowest.map(NodeReport::sentPart).orElse(0.0);
        int moving = topology.movingPartitions();
        int later = Math.max(0, toMove.size() - transition.moves().size());
        long secondsLeft = secondsLeft(part, slowest.map(NodeReport::sendingMillis).orElse(0L), moving, later);
        double rate = senders.stream().mapToDouble(NodeReport::sentBytesPerSecond).sum();
        int percent = (int) (100 * part);
        String progress = (secondsLeft < 0 ? "time left unknown" : "about " + Shown.seconds(secondsLeft) + " left")
                + "; " + percent + " % of " + moving + " partitions" + (later == 0 ? "" : ", then " + later + " more")
                + (rate == 0 ? "" : "; " + Shown.bytes(rate) + "/s")
                + (transition.paused() ? "; pauses after these " + moving : "");
        List<Integer> partitions = transition.moves().stream().map(Transition.Move::partition).toList();
        return new Status.Change(title(), progress, transition.paused(), percent, secondsLeft, partitions);
    }

    /** -1 if unknown. */
    static long secondsLeft(double part, long millis, int moving, int later) {
        return part < PART_MIN ? -1 : 1 + Math.round(millis / 1000.0 / part * (1 - part + later / (double) moving));
    }

    private String title() {
        if (!transition.lostIds().isEmpty()) {
            return "Handing over among the survivors";
        }
        if (!transition.departures().isEmpty()) {
            return "Emptying " + addresses(transition.departures().stream().map(Transition.Departure::memberId));
        }
        if (toMove.isEmpty() && Recount.isPlanned(topology)) {
            return "Changing the number of replicas";
        }
        return receivers.isEmpty() ? "Moving partitions" : "Filling " + addresses(receivers.stream());
    }

    private String addresses(Stream<Long> ids) {
        return ids.map(id -> Reporter.address(topology, id)).collect(Collectors.joining(", "));
    }
}
