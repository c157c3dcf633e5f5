package io.ringtail.cluster.election;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.shard.Status;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Which replica should lead a shard. All nodes choose alike from the {@link Status}es: the highest rank, then a far
 * greater {@link Demand}, then a {@link SoleOffer}, then the order of preference. No demand draws a leader away from
 * its home. Made for one look at all shards; confined to its thread.
 */
final class Choice {

    /** @param busyId the one of them that has a far greater demand, or offers to lead alone; 0 if there is none */
    private record Best(List<Long> ids, long busyId) {}

    private final Ring ring;
    private final Map<Long, Status> statuses;
    private final IdentityHashMap<Council, Best> best = new IdentityHashMap<>();

    /** @param statuses of the members that this node reaches, and its own */
    Choice(Ring ring, Map<Long, Status> statuses) {
        this.ring = ring;
        this.statuses = statuses;
    }

    /** 0 when no replica can lead. */
    long of(Shards.Seat seat) {
        Best equals = best.computeIfAbsent(seat.council(), this::bestOf);
        for (Long candidate : seat.candidates()) {
            if (equals.ids.contains(candidate)) {
                boolean leavesHome = seat.hasHome() && ring.datacenterOf(equals.busyId) != ring.datacenterOf(candidate);
                return equals.busyId == 0 || leavesHome ? candidate : equals.busyId;
            }
        }
        return 0;
    }

    private Status status(long memberId) {
        return statuses.getOrDefault(memberId, Status.UNKNOWN);
    }

    private Best bestOf(Council council) {
        int rank = council.members().stream().mapToInt(id -> status(id).rank(council)).max().orElse(0);
        List<Long> equals = council.members().stream()
                .filter(id -> rank > 0 && status(id).rank(council) == rank)
                .sorted(Comparator.comparingInt(id -> -status(id).demand()))
                .toList();
        // Replicas that see different rivals could each leave it to another.
        boolean allSeeAll =
                council.members().stream().allMatch(id -> status(id).reached().containsAll(council.members()));
        boolean oneIsBusy =
                equals.size() > 1 && status(equals.get(0)).demand() >= status(equals.get(1)).demand() + Demand.LEAD;
        // Clients in cluster mode gain nothing, and the other slots would be led away from their clients.
        boolean takesOver = allSeeAll && oneIsBusy && !status(equals.getFirst()).hasRoutedClients();
        return new Best(equals, takesOver ? equals.getFirst() : offeringId(council, equals));
    }

    /** That member also chooses itself whomever else it reaches, so the loss of a follower moves no leader. */
    private long offeringId(Council council, List<Long> equals) {
        boolean isOfAll = council.members().size() == ring.topology().members().size();
        return equals.stream()
                .filter(id -> isOfAll && status(id).offersToLeadAlone())
                .min(Long::compare)
                .orElse(0L);
    }
}
