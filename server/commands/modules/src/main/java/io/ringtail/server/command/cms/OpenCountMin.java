package io.ringtail.server.command.cms;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.EntrySorter;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.PagedTree;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeBuilder;
import io.ringtail.server.collection.Grid;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.WriterShares;
import java.util.Arrays;
import java.util.List;

/**
 * A count-min sketch (Cormode and Muthukrishnan, "An improved data stream summary", 2005). An increment goes to one
 * counter in each row of a {@link Grid}, and the least of these counters is the item's estimate.
 *
 * <p>A counter is the sum of its shares. The first counter of block 0 is the total of all increments, and the rows
 * begin with block 1. Reused for every command of a thread; confined to it.
 */
final class OpenCountMin extends ModuleTree {
    /** Fewer would spend more on keys and versions than on counters. More would make each increment write more. */
    static final int BLOCK_COUNTERS = 8;

    private static final int TOTAL_BLOCK = 0;

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return Grid.SUMMARY_SIZE;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            if (Arrays.compareUnsigned(other, summary) > 0) {
                System.arraycopy(other, 0, summary, 0, summary.length);
            }
        }

        @Override
        public void resolve(Tree tree, byte[] key, List<byte[]> values) {
            new Grid(BLOCK_COUNTERS).resolve(tree, key, values, (into, share, other, otherShare) -> {
                for (int i = 0; i < BLOCK_COUNTERS; i++) {
                    into.set(share, i, Math.max(into.get(share, i), other.get(otherShare, i)));
                }
            });
        }

        @Override
        public void finish(Tree tree) {
            new Grid(BLOCK_COUNTERS).removeForeignBlocks(tree);
        }
    };

    /** Takes the counters that are not zero. */
    @FunctionalInterface
    interface CounterTaker {
        void take(int block, int index, long count);
    }

    private final Grid grid = new Grid(BLOCK_COUNTERS);

    OpenCountMin(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.COUNT_MIN, RULE);
    }

    void create(long width, long depth) {
        Grid.create(tree, width, depth);
    }

    long width() {
        return Grid.width(tree);
    }

    long depth() {
        return Grid.depth(tree);
    }

    int blockCount() {
        return 1 + (int) Math.ceilDiv(width() * depth(), BLOCK_COUNTERS);
    }

    // ---- counting

    long total() {
        return counter(grid.load(tree, TOTAL_BLOCK), 0);
    }

    void addToTotal(long increment) {
        long ignored = add(TOTAL_BLOCK, 0, increment);
    }

    /** Adds to the counters of an item, and returns its estimate. An increment of 0 writes nothing. */
    long add(long itemHash, long increment) {
        long least = Long.MAX_VALUE;
        for (int row = 0; row < depth(); row++) {
            int cell = Grid.cell(tree, itemHash, row);
            least = Math.min(least, add(1 + cell / BLOCK_COUNTERS, cell % BLOCK_COUNTERS, increment));
        }
        return least;
    }

    long estimate(long itemHash) {
        return add(itemHash, 0);
    }

    private long add(int block, int index, long increment) {
        WriterShares shares = grid.load(tree, block);
        if (increment > 0) {
            int own = shares.own(writer());
            shares.set(own, index, WriterShares.add(shares.get(own, index), increment));
            grid.store(tree);
        }
        return counter(shares, index);
    }

    private static long counter(WriterShares shares, int index) {
        long sum = 0;
        for (int share = 0; share < shares.count(); share++) {
            sum = WriterShares.add(sum, shares.get(share, index));
        }
        return sum;
    }

    // ---- all counters

    /** Reads the blocks {@code [from, to)}. Returns the next block that has an entry, or {@link #blockCount}. */
    int forEachCounter(int from, int to, CounterTaker taker) {
        for (long rank = tree.rank(grid.key(tree, from)); rank < tree.count(); rank++) {
            int block = Grid.currentNumber(tree.seek(rank));
            if (block >= to) {
                return block;
            }
            WriterShares shares = grid.current(tree);
            for (int i = 0; i < BLOCK_COUNTERS; i++) {
                long count = counter(shares, i);
                if (count > 0) {
                    taker.take(block, i, count);
                }
            }
        }
        return blockCount();
    }

    /** The blocks that will replace all of a sketch. They wait aside, since the sketch may be one of their sources. */
    final class Replacement implements AutoCloseable {
        private final EntrySorter blocks = newSorter();
        private final WriterShares shares = new WriterShares(BLOCK_COUNTERS);
        private final EntryBytes value = new EntryBytes();

        /** Takes the counters from {@code offset} on. Any sketch of the right dimensions has to be open. */
        void add(int block, long[] counters, int offset) {
            int own = shares.clear().own(writer());
            for (int i = 0; i < BLOCK_COUNTERS; i++) {
                shares.set(own, i, counters[offset + i]);
            }
            blocks.add(grid.key(tree, block), shares.write(value.clear()));
        }

        /** The sketch has to be open for a change. It keeps its expiry. */
        void finish() {
            maybeTakeLong(tree.count());
            if (tree instanceof PagedTree paged) {
                TreeBuilder builder = TreeBuilder.replacing(paged);
                blocks.drainTo(builder::add);
                builder.finish();
            } else {
                EntryBytes key = new EntryBytes();
                tree.removeRanks(0, tree.count());
                blocks.drainTo((keyArray, keyOffset, keySize, array, offset, size) ->
                        tree.add(key.clear().add(keyArray, keyOffset, keySize), array, offset, size));
            }
        }

        @Override
        public void close() {
            blocks.close();
        }
    }

    Replacement replacement() {
        return new Replacement();
    }

    @Override
    protected boolean isWellFormed() {
        boolean isSound = Grid.fits(width(), depth());
        for (long rank = 0; isSound && rank < tree.count(); rank++) {
            isSound = grid.isAtBlock(tree.seek(rank), blockCount()) && hasNoNegativeCounter(grid.current(tree));
        }
        return isSound;
    }

    private static boolean hasNoNegativeCounter(WriterShares shares) {
        long bits = 0;
        for (int i = 0; i < shares.count() * BLOCK_COUNTERS; i++) {
            bits |= shares.get(i / BLOCK_COUNTERS, i % BLOCK_COUNTERS);
        }
        return bits >= 0;
    }
}
