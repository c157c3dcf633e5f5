package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.Council;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.shard.Status;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Which replica should lead a shard. All nodes choose alike from the {@link Status}es: the highest rank, then a far
 * greater {@link Demand}, then the order of preference. Made for one look at all shards; confined to its thread.
 */
final class Choice {

    private final Map<Long, Status> statuses;
    private final IdentityHashMap<Council, List<Long>> best = new IdentityHashMap<>();

    /** @param statuses of the members that this node reaches, and its own */
    Choice(Map<Long, Status> statuses) {
        this.statuses = statuses;
    }

    /** 0 when no replica can lead. */
    long of(Shards.Seat seat) {
        List<Long> equals = best.computeIfAbsent(seat.council(), this::bestOf);
        for (Long candidate : seat.candidates()) {
            if (equals.contains(candidate)) {
                return candidate;
            }
        }
        return 0;
    }

    private Status status(long memberId) {
        return statuses.getOrDefault(memberId, Status.UNKNOWN);
    }

    private List<Long> bestOf(Council council) {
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
        return allSeeAll && oneIsBusy && !status(equals.getFirst()).hasRoutedClients() ? equals.subList(0, 1) : equals;
    }
}
