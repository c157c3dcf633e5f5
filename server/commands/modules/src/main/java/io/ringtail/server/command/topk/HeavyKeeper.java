package io.ringtail.server.command.topk;

import io.ringtail.engine.tree.Tree;
import io.ringtail.server.collection.Grid;
import io.ringtail.server.collection.WriterShares;
import java.util.List;

/**
 * The counts of a top-k sketch (Gong and others, "HeavyKeeper: an accurate algorithm for finding top-k elephant
 * flows", 2018). Each cell of a {@link Grid} is a <i>bucket</i> that counts one item, known by its fingerprint. Another
 * item decrements the count with the probability decay<sup>count</sup>, and takes the bucket at zero.
 *
 * <pre>
 *   share of a block   HLC of its last change · { fingerprint · count } …
 * </pre>
 *
 * <p>Each writer has buckets of its own, and an item's count in a row is the sum over the writers. The random numbers
 * come from a seed, so a command that is run again gives the same answer. Reused; confined to one thread.
 */
final class HeavyKeeper {
    private static final int BLOCK_BUCKETS = 4;
    private static final int HLC = 0;
    private static final int NUMBER_COUNT = 1 + 2 * BLOCK_BUCKETS;

    private static final int STEPS_PER_REPORT = 1024;

    /** Is told of work as it is done, and may end it by throwing. */
    interface Progress {
        void decayed(int stepCount);
    }

    private final Grid grid = new Grid(NUMBER_COUNT);

    /** How many random numbers the addition has taken. With a decay near 1 that may be one for each increment. */
    private long decaySteps;

    private static int fingerprintAt(int bucket) {
        return 1 + 2 * bucket;
    }

    private static int countAt(int bucket) {
        return 2 + 2 * bucket;
    }

    private static long fingerprint(long itemHash) {
        return itemHash >>> Integer.SIZE;
    }

    long estimate(Tree tree, long itemHash) {
        long most = 0;
        for (int row = 0; row < Grid.depth(tree); row++) {
            int cell = Grid.cell(tree, itemHash, row);
            most = Math.max(most, count(grid.load(tree, cell / BLOCK_BUCKETS), cell % BLOCK_BUCKETS, itemHash));
        }
        return most;
    }

    private static long count(WriterShares shares, int bucket, long itemHash) {
        long sum = 0;
        for (int share = 0; share < shares.count(); share++) {
            if (shares.get(share, fingerprintAt(bucket)) == fingerprint(itemHash)) {
                sum = WriterShares.add(sum, shares.get(share, countAt(bucket)));
            }
        }
        return sum;
    }

    /** Counts an item, and returns its estimate. */
    long add(Tree tree, int writer, long itemHash, int increment, double decay, long seed, Progress progress) {
        long most = 0;
        decaySteps = 0;
        for (int row = 0; row < Grid.depth(tree); row++) {
            int cell = Grid.cell(tree, itemHash, row);
            int bucket = cell % BLOCK_BUCKETS;
            WriterShares shares = grid.load(tree, cell / BLOCK_BUCKETS);
            int own = shares.own(writer);
            long before = shares.get(own, countAt(bucket));
            boolean isTaken = before > 0 && shares.get(own, fingerprintAt(bucket)) != fingerprint(itemHash);
            long after =
                    isTaken ? contest(before, increment, decay, seed, progress) : WriterShares.add(before, increment);
            if (after > 0) {
                shares.set(own, fingerprintAt(bucket), fingerprint(itemHash));
            }
            // Most rare items meet a frequent one and change nothing, so they write nothing.
            if (after != -before) {
                shares.set(own, countAt(bucket), Math.abs(after));
                shares.set(own, HLC, tree.hlc());
                grid.store(tree);
            }
            most = Math.max(most, count(shares, bucket, itemHash));
        }
        progress.decayed((int) (decaySteps % STEPS_PER_REPORT));
        return most;
    }

    /**
     * Lets the increments of an item decay the count of another item. Returns the count of the newcomer if it has won
     * the bucket, and otherwise the negated count that the holder has left.
     */
    long contest(long held, int increment, double decay, long seed, Progress progress) {
        if (decay == 1) {
            return held > increment ? increment - held : increment - held + 1;
        }
        long left = increment;
        // No count up to the held one fails as often as this. A greater random number is a decrement without fail.
        double surely = increment == 1 ? 1 : 1.001 * (1 - Math.pow(decay, held)) + 1e-9;
        for (long count = held; count > 0; count--) {
            // The number of increments up to the next decrement has a geometric distribution.
            double uniform = ((Grid.random(seed, decaySteps++) >>> 11) + 0.5) * 0x1p-53;
            if (decaySteps % STEPS_PER_REPORT == 0) {
                progress.decayed(STEPS_PER_REPORT);
            }
            double failures =
                    uniform > surely ? 0 : Math.floor(Math.log(uniform) / Math.log1p(-Math.pow(decay, count)));
            if (!(failures < left)) {
                return -count;
            }
            left -= (long) failures + 1;
        }
        // The increment that has emptied the bucket is the first one that it counts.
        return left + 1;
    }

    /** Counts go down as well as up, so of two versions of a share the later one stays. */
    void resolve(Tree tree, byte[] key, List<byte[]> values) {
        grid.resolve(tree, key, values, (into, share, other, otherShare) -> {
            if (Long.compareUnsigned(other.get(otherShare, HLC), into.get(share, HLC)) >= 0) {
                for (int i = 0; i < NUMBER_COUNT; i++) {
                    into.set(share, i, other.get(otherShare, i));
                }
            }
        });
    }

    void removeForeignBlocks(Tree tree) {
        grid.removeForeignBlocks(tree);
    }

    /** Whether the tree stands at a block of buckets without a negative count. */
    boolean isAtBlock(Tree tree) {
        if (!grid.isAtBlock(tree, Math.ceilDiv(Grid.width(tree) * Grid.depth(tree), BLOCK_BUCKETS))) {
            return false;
        }
        WriterShares shares = grid.current(tree);
        long bits = 0;
        for (int i = 0; i < shares.count() * BLOCK_BUCKETS; i++) {
            bits |= shares.get(i / BLOCK_BUCKETS, countAt(i % BLOCK_BUCKETS));
        }
        return bits >= 0;
    }
}
