package io.ringtail.server.command.tdigest;

import io.ringtail.server.command.tdigest.Centroids.Centroid;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * What a t-digest estimates: the value at each rank, as straight lines between <i>points</i>. Ranks are real numbers
 * from 0 to the total weight. A single observation covers one unit of rank, and has a point at each end of that unit.
 * A heavier centroid has one point at its middle. So the answers are exact while all centroids are single observations.
 *
 * <p>Immutable. Only {@link #weight} may be asked of an empty distribution.
 */
final class Distribution {
    private final List<Centroid> centroids;
    private final long weight;
    private final double[] ranks;
    private final double[] values;
    private final int count;

    /** @param compressed not changed afterwards */
    Distribution(Centroids compressed) {
        centroids = compressed.list();
        weight = compressed.weight();
        ranks = new double[2 * centroids.size()];
        values = new double[ranks.length];
        int points = 0;
        long before = 0;
        for (Centroid each : centroids) {
            long after = before + each.weight();
            // The first and the last centroid reach to the ends. They are heavier than 1 if their value was repeated.
            boolean isFlat = each.weight() == 1 || before == 0 || after == weight;
            if (isFlat) {
                ranks[points] = before;
                values[points++] = each.mean();
            }
            ranks[points] = isFlat ? after : before + each.weight() / 2.0;
            values[points++] = each.mean();
            before = after;
        }
        count = points;
    }

    long weight() {
        return weight;
    }

    double min() {
        return values[0];
    }

    double max() {
        return values[count - 1];
    }

    double valueAt(double rank) {
        int next = firstPoint(point -> ranks[point] > rank);
        if (next == count) {
            return max();
        }
        double fraction = (rank - ranks[next - 1]) / (ranks[next] - ranks[next - 1]);
        return Centroids.between(values[next - 1], values[next], fraction);
    }

    /** The weight below a value, and half of the weight at the value. */
    double rankOf(double value) {
        int first = firstPoint(point -> values[point] >= value);
        int end = firstPoint(point -> values[point] > value);
        if (first < end) {
            return (ranks[first] + ranks[end - 1]) / 2;
        }
        if (end == 0 || end == count) {
            return end == 0 ? 0 : weight;
        }
        double scale = Double.isFinite(values[end] - values[end - 1]) ? 1 : 0.5;
        double low = scale * values[end - 1];
        return Centroids.between(ranks[end - 1], ranks[end], (scale * value - low) / (scale * values[end] - low));
    }

    /** The mean of the observations between two quantiles. An observation that a quantile cuts counts whole. */
    double trimmedMean(double lowQuantile, double highQuantile) {
        long from = Math.min((long) (lowQuantile * weight), weight - 1);
        long to = Math.clamp((long) Math.ceil(highQuantile * weight), from + 1, weight);
        double mean = sum(from, to, 1) / (to - from);
        return Math.clamp(Double.isFinite(mean) ? mean : sum(from, to, 1.0 / (to - from)), min(), max());
    }

    private double sum(long from, long to, double scale) {
        double sum = 0;
        long before = 0;
        for (Centroid each : centroids) {
            long inside = Math.min(before + each.weight(), to) - Math.max(before, from);
            sum += Math.max(inside, 0) * scale * each.mean();
            before += each.weight();
        }
        return sum;
    }

    /** Finds where a test begins to hold; {@link #count} if it never does. */
    private int firstPoint(IntPredicate test) {
        int low = 0;
        for (int high = count; low < high; ) {
            int middle = (low + high) >>> 1;
            if (test.test(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
