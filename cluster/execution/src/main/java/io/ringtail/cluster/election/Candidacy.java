package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.ShardLoop;
import io.ringtail.cluster.shard.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** What the {@link Campaign} learns from other threads. One for each node. Safe for concurrent use. */
public final class Candidacy {
    final List<ShardLoop> loops = new CopyOnWriteArrayList<>();

    /** The latest that each member has told. */
    final Map<Long, Status> statuses = new ConcurrentHashMap<>();

    volatile boolean isRetiring;
    volatile boolean isWarmingUp;

    public void add(ShardLoop loop) {
        loops.add(loop);
    }

    public void heard(long memberId, Status status) {
        statuses.put(memberId, status);
    }

    public Status statusOf(long memberId) {
        return statuses.getOrDefault(memberId, Status.UNKNOWN);
    }

    public boolean hasFitMember() {
        return statuses.values().stream().anyMatch(Status::isFit);
    }

    public void retire() {
        isRetiring = true;
    }

    public void warmsUp(boolean isSo) {
        isWarmingUp = isSo;
    }
}
