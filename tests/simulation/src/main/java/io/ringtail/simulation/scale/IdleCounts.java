package io.ringtail.simulation.scale;

import io.ringtail.simulation.world.SimulatedWorld;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The messages that a node without clients sends in a second: requests and answers of every kind. Immutable.
 *
 * @param mean of all nodes
 * @param pingsAndPongs the part of the mean that only checks links
 * @param busiestNode the mean of the node that has sent most
 * @param busiestSecond the most that any node has sent in one second
 */
public record IdleCounts(double mean, double pingsAndPongs, double busiestNode, long busiestSecond) {
    /** For the last commands or the last join to end. */
    private static final int CALMING_SECONDS = 5;

    /** Leaves the cluster alone, and counts for so many seconds. */
    public static IdleCounts of(GrownCluster cluster, int seconds) {
        SimulatedWorld world = cluster.world();
        long[] first = sentAfter(world, CALMING_SECONDS);
        long pingsBefore = world.network().pingsAndPongs();
        long[] last = first;
        long busiestSecond = 0;
        for (int second = 0; second < seconds; second++) {
            long[] next = sentAfter(world, 1);
            busiestSecond = Math.max(busiestSecond, between(last, next).getMax());
            last = next;
        }
        LongSummaryStatistics sent = between(first, last);
        double pings = (double) (world.network().pingsAndPongs() - pingsBefore) / cluster.size();
        return new IdleCounts(
                sent.getAverage() / seconds, pings / seconds, (double) sent.getMax() / seconds, busiestSecond);
    }

    private static long[] sentAfter(SimulatedWorld world, int seconds) {
        world.runUntil(world.nowNanos() + TimeUnit.SECONDS.toNanos(seconds));
        return world.machines().stream()
                .mapToLong(world.network()::messagesSentBy)
                .toArray();
    }

    private static LongSummaryStatistics between(long[] before, long[] after) {
        return IntStream.range(0, after.length)
                .mapToLong(node -> after[node] - before[node])
                .summaryStatistics();
    }
}
