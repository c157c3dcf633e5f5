package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.shard.ShardLoop;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which replicas get a proposal with its headers as differences.
 *
 * <p>A replica that lacks a base gets the proposal again, whole. The proposals that follow overtake that one, and may
 * lack their bases in turn. So the replica gets whole proposals for a while, until it has caught up.
 *
 * <p>One for each {@link Proposer}; confined to its loop.
 */
final class Abridging {
    private static final long PAUSE_MILLIS = 100;

    private final ShardLoop at;
    private final Map<Long, Long> pausedUntilNanos = new HashMap<>();

    Abridging(ShardLoop at) {
        this.at = at;
    }

    boolean suits(Long memberId) {
        Long untilNanos = pausedUntilNanos.get(memberId);
        if (untilNanos != null && !at.isPast(untilNanos)) {
            return false;
        }
        pausedUntilNanos.remove(memberId);
        return at.calls.version(memberId) >= ProtocolVersion.ABRIDGED_PROPOSALS;
    }

    void lackedBase(long memberId) {
        pausedUntilNanos.put(memberId, at.nanosIn(PAUSE_MILLIS));
    }
}
