package io.ringtail.cluster.gossip;

import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.clock.ClockReading;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The latest that each peer said of its wall clock. Pure; confined to one thread.
 *
 * <p>A sample is how far the peer's wall clock is ahead of this node's <em>monotonic</em> clock, so that a jump of
 * this node's wall clock shows in full the moment it is asked for, not when all peers have been asked again.
 */
final class ClockSamples {
    private static final long NONE = Long.MIN_VALUE;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private long[] baseMillis = new long[0];
    /** The latest sample of each peer whose answer came soon, so that its error is small. */
    private @Nullable ClockReading[] exact = new ClockReading[0];

    /** The samples by new indexes; one that was not there is negative in {@code oldIndexes}. */
    void rearrange(int[] oldIndexes) {
        long[] basesBefore = baseMillis;
        baseMillis = Arrays.stream(oldIndexes).mapToLong(old -> old < 0 ? NONE : basesBefore[old]).toArray();
        @Nullable ClockReading[] before = exact;
        exact = new ClockReading[oldIndexes.length];
        for (int i = 0; i < oldIndexes.length; i++) {
            exact[i] = oldIndexes[i] < 0 ? null : before[oldIndexes[i]];
        }
    }

    /** The peer's clock stood at {@code peerMillis} about half way between the two times. */
    void add(int peer, long peerMillis, ToldTime agreed, long askedNanos, long answeredNanos) {
        baseMillis[peer] = peerMillis - (askedNanos + (answeredNanos - askedNanos) / 2) / NANOS_PER_MILLI;
        if (answeredNanos - askedNanos < AgreedClock.TOLERANCE_MILLIS * NANOS_PER_MILLI) {
            long agreedBase = baseMillis[peer] + agreed.millis() - peerMillis;
            exact[peer] = new ClockReading(baseMillis[peer], agreedBase, agreed.certainty());
        }
    }

    List<ClockReading> readings(IntPredicate counts) {
        List<ClockReading> readings = new ArrayList<>();
        for (int peer = 0; peer < exact.length; peer++) {
            if (exact[peer] instanceof ClockReading reading && counts.test(peer)) {
                readings.add(reading);
            }
        }
        return readings;
    }

    private long[] known(IntPredicate counts) {
        return IntStream.range(0, baseMillis.length)
                .filter(peer -> baseMillis[peer] != NONE && counts.test(peer))
                .mapToLong(peer -> baseMillis[peer])
                .toArray();
    }

    boolean hasAny() {
        return Arrays.stream(baseMillis).anyMatch(base -> base != NONE);
    }

    /**
     * How far this node's wall clock is ahead of the median of the peers'; 0 when none has been heard, of all that have
     * been when none counts. Of an even number the middle one that is nearer to this node's own clock counts: of two
     * that disagree the one that agrees with this node is the likelier.
     */
    long offsetMillis(long wallMillis, long nowNanos, IntPredicate counts) {
        long[] bases = known(counts);
        if (bases.length == 0) {
            // Cut off from all: what they said last is as good a judge of this clock as ever, and better than none.
            bases = known(_ -> true);
        }
        if (bases.length == 0) {
            return 0;
        }
        long ownBase = wallMillis - nowNanos / NANOS_PER_MILLI;
        long[] offsets = Arrays.stream(bases).map(base -> ownBase - base).sorted().toArray();
        long low = offsets[(offsets.length - 1) / 2];
        long high = offsets[offsets.length / 2];
        return Math.abs(low) <= Math.abs(high) ? low : high;
    }
}
