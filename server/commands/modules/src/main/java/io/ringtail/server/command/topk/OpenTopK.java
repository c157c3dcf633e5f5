package io.ringtail.server.command.topk;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.collection.Grid;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.command.topk.TopItems.Listed;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A top-k sketch: a {@link HeavyKeeper} estimates how frequent an item is, and {@link TopItems} lists the k items with
 * the highest estimates. Reused for every command of a thread; confined to it.
 *
 * <pre>
 *   summary   that of the grid · k · decay · number of additions
 * </pre>
 */
final class OpenTopK extends ModuleTree {
    static final int K_MAX = 100_000;
    static final int ITEM_SIZE_MAX = 64 << 10;

    /** So many steps of decay take about as long as one entry of a tree, and one step as so many bytes of an item. */
    private static final int STEPS_OF_ENTRY = 16;

    private static final int BYTES_OF_STEP = 64;

    private static final int K = Grid.SUMMARY_SIZE;
    private static final int DECAY = K + 1;
    private static final int ADDITIONS = DECAY + 1;

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return ADDITIONS + 1;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            if (Arrays.compareUnsigned(other, 0, ADDITIONS, summary, 0, ADDITIONS) > 0) {
                System.arraycopy(other, 0, summary, 0, ADDITIONS);
            }
            summary[ADDITIONS] = Math.max(summary[ADDITIONS], other[ADDITIONS]);
        }

        @Override
        public void resolve(Tree tree, byte[] key, List<byte[]> values) {
            if (key[0] < TopItems.BY_PLACE) {
                new HeavyKeeper().resolve(tree, key, values);
            }
        }

        @Override
        public void finish(Tree tree) {
            HeavyKeeper counts = new HeavyKeeper();
            counts.removeForeignBlocks(tree);
            new TopItems().rebuild(tree, (int) tree.summary(K), hash -> counts.estimate(tree, hash));
        }
    };

    private final HeavyKeeper counts = new HeavyKeeper();
    private final TopItems items = new TopItems();
    private final HeavyKeeper.Progress progress = this::worked;

    /** Of the command's additions, in steps of decay. */
    private long workSteps;

    OpenTopK(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.TOP_K, RULE);
    }

    static boolean isDecay(double decay) {
        return decay > 0 && decay <= 1;
    }

    void create(long k, long width, long depth, double decay) {
        Grid.create(tree, width, depth);
        tree.summary(K, k);
        tree.summary(DECAY, Double.doubleToLongBits(decay));
    }

    int k() {
        return (int) tree.summary(K);
    }

    long width() {
        return Grid.width(tree);
    }

    long depth() {
        return Grid.depth(tree);
    }

    double decay() {
        return Double.longBitsToDouble(tree.summary(DECAY));
    }

    /** Comes before the additions of a command. They go to the background as soon as they turn out to take long. */
    void expectAdditions(int count) {
        workSteps = 0;
        // An item may pass through all levels of the heap, and changes two entries on each.
        int levels = Integer.SIZE - Integer.numberOfLeadingZeros(k());
        maybeTakeLong(count * (depth() + 2L * levels) / Grid.CELLS_OF_ENTRY);
    }

    private void worked(long steps) {
        workSteps += steps;
        maybeTakeLong(workSteps / STEPS_OF_ENTRY);
    }

    /** Counts an item. Returns the item that it expels from the list. */
    byte @Nullable [] add(byte[] item, int offset, int size, int increment) {
        if (increment == 0) {
            return null;
        }
        long hash = MemberKeys.hash(item, offset, size);
        long addition = tree.summary(ADDITIONS) + 1;
        tree.summary(ADDITIONS, addition);
        long count = counts.add(tree, writer(), hash, increment, decay(), Grid.random(~hash, addition), progress);
        byte[] expelled = items.offer(tree, k(), new Listed(hash, count, addition), item, offset, size);
        worked(items.takeWrittenBytes() / BYTES_OF_STEP);
        return expelled;
    }

    boolean isListed(long itemHash) {
        return items.count(tree, itemHash) > 0;
    }

    /** The buckets of a listed item may have decayed since it was counted last. */
    long estimate(long itemHash) {
        return Math.max(items.count(tree, itemHash), counts.estimate(tree, itemHash));
    }

    /** The most frequent item first. */
    List<Listed> list() {
        maybeTakeLongToRead(items.size(tree));
        List<Listed> all = items.all(tree);
        all.sort(Listed.ORDER);
        return all;
    }

    byte[] item(Listed listed) {
        return items.item(tree, listed.hash());
    }

    @Override
    protected boolean isWellFormed() {
        boolean isSound =
                Grid.fits(width(), depth()) && isDecay(decay()) && tree.summary(K) > 0 && tree.summary(K) <= K_MAX;
        long blocks = tree.rank(new EntryBytes().addByte(TopItems.BY_PLACE));
        for (long rank = 0; isSound && rank < blocks; rank++) {
            isSound = counts.isAtBlock(tree.seek(rank));
        }
        return isSound && items.isWellFormed(tree, blocks, k(), ITEM_SIZE_MAX);
    }
}
