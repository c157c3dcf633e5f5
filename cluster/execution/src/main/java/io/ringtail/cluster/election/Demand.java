package io.ringtail.cluster.election;

import io.ringtail.cluster.shard.ShardLoop;
import java.util.function.ToLongFunction;

/**
 * How much this node's own clients write, as a small number that seldom changes. Plain clients often know one address
 * only. If that node leads, their commands save a hop. Confined to the first loop.
 */
final class Demand {

    /** By so much a replica has to exceed all others to lead: about eight times the commands. */
    static final int LEAD = 3;

    private static final long PERIOD_MILLIS = 1000;
    private static final long UNIT_PER_PERIOD = 256;

    private final ShardLoop at;
    private final Candidacy candidacy;
    private final ToLongFunction<ShardLoop> commands;
    private long dueNanos;
    private long countBefore;
    private long perPeriod;
    private int level;

    /** @param commands those of a loop that count */
    Demand(ShardLoop at, Candidacy candidacy, ToLongFunction<ShardLoop> commands) {
        this.commands = commands;
        this.candidacy = candidacy;
        this.at = at;
        dueNanos = at.nanosIn(PERIOD_MILLIS);
    }

    /**
     * A binary logarithm. It rises at once and falls slowly, so that pauses move no leader. A load that wavers around a
     * power of two keeps its level, because each new level makes all members look at all shards.
     */
    int level() {
        if (at.isPast(dueNanos)) {
            long count = candidacy.loops.stream().mapToLong(commands).sum();
            perPeriod = candidacy.isWarmingUp ? 0 : Math.max(count - countBefore, perPeriod * 7 / 8);
            countBefore = count;
            dueNanos = at.nanosIn(PERIOD_MILLIS);
            level = nextLevel(level, perPeriod);
        }
        return level;
    }

    static int nextLevel(int level, long perPeriod) {
        return Math.clamp(level, logarithm(perPeriod), logarithm(perPeriod + perPeriod / 2));
    }

    private static int logarithm(long perPeriod) {
        return Long.SIZE - 1 - Long.numberOfLeadingZeros(perPeriod / UNIT_PER_PERIOD | 1);
    }
}
