package io.ringtail.server.command.tdigest;

import io.ringtail.engine.tree.EntryBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A t-digest in memory (Dunning and Ertl, "Computing extremely accurate quantiles using t-digests", 2019). A
 * <i>centroid</i> stands for neighboring observations by their mean and their number, the <i>weight</i>.
 *
 * <p>Compression keeps the least and the greatest observation alone, so they are exact. A centroid at the quantile q
 * has at most the fraction min(π √(q (1 − q)), 64 q (1 − q)) / compression of all weight. The first term is the paper's
 * scale function k<sub>1</sub>, which keeps the middle accurate. The second is its k<sub>2</sub>, for the tails.
 *
 * <p>The authors' library is not used. It takes weights of 31 bits, and compresses before it shows its centroids, so
 * each addition would have to store the whole digest.
 *
 * <p>Made for one command; confined to its thread.
 */
final class Centroids {
    /** Of the result of a merge. Doubles count exactly up to here. */
    static final long WEIGHT_MAX = 1L << 53;

    /** Additions and concurrent merges may go beyond {@link #WEIGHT_MAX}, and such a digest has to be restored. */
    private static final long RESTORED_WEIGHT_MAX = 1L << 58;

    /** Of a stored centroid: its mean and its weight. */
    static final int BYTES = 16;

    private static final double TAIL_SCALE = 64;

    record Centroid(double mean, long weight) {}

    private final List<Centroid> all = new ArrayList<>();
    private long weight;

    void add(double mean, long ofWeight) {
        all.add(new Centroid(mean, ofWeight));
        weight += ofWeight;
    }

    void addAll(Centroids other) {
        all.addAll(other.all);
        weight += other.weight;
    }

    int count() {
        return all.size();
    }

    long weight() {
        return weight;
    }

    /** Adds stored centroids. */
    void read(byte[] array, int offset, int size) {
        for (int at = offset; at < offset + size; at += BYTES) {
            add(Double.longBitsToDouble(EntryBytes.longAt(array, at)), EntryBytes.longAt(array, at + Long.BYTES));
        }
    }

    /** Writes the centroids {@code [from, to)}. */
    EntryBytes write(int from, int to, EntryBytes out) {
        for (int i = from; i < to; i++) {
            out.addLong(Double.doubleToLongBits(all.get(i).mean)).addLong(all.get(i).weight);
        }
        return out;
    }

    /** Whether all means are finite and all weights positive, and the weights are within their limit. */
    boolean areWellFormed() {
        long left = RESTORED_WEIGHT_MAX;
        for (Centroid each : all) {
            if (!Double.isFinite(each.mean) || each.weight <= 0 || each.weight > left) {
                return false;
            }
            left -= each.weight;
        }
        return true;
    }

    /** Sorts the centroids, and joins neighbors as far as their weight may grow. */
    Centroids compress(int compression) {
        if (all.isEmpty()) {
            return this;
        }
        all.sort(Comparator.comparingDouble(Centroid::mean));
        int last = 0;
        long before = 0;
        for (int i = 1; i < all.size(); i++) {
            Centroid open = all.get(last);
            Centroid next = all.get(i);
            long joined = open.weight + next.weight;
            if (joined * (double) compression <= Math.min(room(before), room(before + joined))) {
                all.set(last, new Centroid(between(open.mean, next.mean, (double) next.weight / joined), joined));
            } else {
                before += open.weight;
                all.set(++last, next);
            }
        }
        all.subList(last + 1, all.size()).clear();
        return this;
    }

    /** The greatest weight of a centroid at a rank, times the compression. */
    private double room(long rank) {
        double spread = (double) rank / weight * ((double) (weight - rank) / weight);
        return weight * Math.min(Math.PI * Math.sqrt(spread), TAIL_SCALE * spread);
    }

    /** Interpolates from {@code low} to {@code high}. Their difference may be too large for a double. */
    static double between(double low, double high, double fraction) {
        return Math.max(low, Math.min(high, low * (1 - fraction) + high * fraction));
    }

    List<Centroid> list() {
        return all;
    }
}
