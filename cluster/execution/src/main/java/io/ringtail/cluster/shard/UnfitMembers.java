package io.ringtail.cluster.shard;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members that have said for long that they cannot lead, as with a full disk. A short trouble is waited out. The
 * campaign looks, on its loop; {@link #isLasting} is safe for concurrent use.
 */
public final class UnfitMembers {

    /** Longer than a command waits for a leader by default. */
    static final long LASTING_NANOS = 5_000_000_000L;

    private final Map<Long, Long> sinceNanos = new HashMap<>();
    private volatile Set<Long> lasting = Set.of();

    /** @param statuses of all members that have told one, this node included */
    public void look(Map<Long, Status> statuses, long nowNanos) {
        sinceNanos.keySet().removeIf(id -> !statuses.containsKey(id) || statuses.get(id).isFit());
        statuses.forEach((id, status) -> {
            if (!status.isFit()) {
                sinceNanos.putIfAbsent(id, nowNanos);
            }
        });
        pass(nowNanos);
    }

    public void pass(long nowNanos) {
        lasting = sinceNanos.isEmpty() ? Set.of() : sinceNanos.entrySet().stream()
                .filter(each -> nowNanos - each.getValue() >= LASTING_NANOS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    public boolean isLasting(long memberId) {
        return lasting.contains(memberId);
    }
}
