package io.ringtail.server.collection;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import io.ringtail.engine.tree.TreeBuilder;
import java.util.Arrays;

/**
 * A list. The key of an element is its {@linkplain Positions position}; the value is the element. The summary has the
 * least and the greatest first digit that was ever used. A push takes a digit beyond those, and reads nothing.
 */
public final class OpenList extends OpenTree {
    private static final int LEAST = 0;
    private static final int GREATEST = 1;
    /** A trim that keeps less than one element in so many copies them. They are fewer than the pages it would free. */
    private static final int COPIED_SHARE = 256;

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return 2;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            summary[LEAST] = Math.min(summary[LEAST], other[LEAST]);
            summary[GREATEST] = Math.max(summary[GREATEST], other[GREATEST]);
        }
    };

    private final EntryBytes position = new EntryBytes();

    public OpenList(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.LIST, RULE);
    }

    @Override
    public long size() {
        return tree.count();
    }

    /** The tree, standing at an element: its value can be read, replaced and removed. */
    public Tree at(long index) {
        return tree.seek(index);
    }

    public Tree end(boolean left) {
        return tree.seek(left ? 0 : size() - 1);
    }

    /** The first index of a value on the way from one index to before another; that other one if there is none. */
    public long find(byte[] value, long from, long end) {
        int step = end < from ? -1 : 1;
        long index = from;
        while (index != end && !has(index, value)) {
            index += step;
        }
        return index;
    }

    public boolean has(long index, byte[] value) {
        int offset = tree.seek(index).valueOffset();
        return tree.valueSize() == value.length
                && Arrays.equals(tree.valueArray(), offset, offset + value.length, value, 0, value.length);
    }

    public void push(boolean left, byte[] value, int offset, int size) {
        int end = left ? LEAST : GREATEST;
        tree.summary(end, Math.addExact(tree.summary(end), left ? -Positions.STEP : Positions.STEP));
        position.clear();
        tree.add(withDigit(tree.summary(end)), value, offset, size);
    }

    /** Removes the elements {@code [from, to)}. */
    public void remove(long from, long to) {
        if (to - from == size()) {
            tree.removeAll();
        } else {
            maybeTakeLongToRemove(to - from);
            tree.removeRanks(from, to);
        }
    }

    /** Whether a copy of so many elements costs less than removing all others, whose pages get tombstones. */
    public boolean isBetterReplacedBy(long keptCount) {
        return keptCount > 0 && size() > BulkWrites.LONG_COUNT && keptCount < size() / COPIED_SHARE && isChangedAlone();
    }

    /** Fills this list, which was opened to be replaced, with the elements {@code [from, to)} of another. */
    public void copy(OpenList other, long from, long to) {
        copyEntries(other, from, to);
    }

    /** Fills a list that was opened to be replaced, from left to right. Confined to the command's thread. */
    public final class Loader {
        private final TreeBuilder builder = builder();
        private long digit;

        public void add(byte[] value, int offset, int size) {
            position.clear();
            digit += Positions.STEP;
            EntryBytes key = withDigit(digit);
            builder.add(key.array(), 0, key.size(), value, offset, size);
        }

        public void finish() {
            tree.summary(GREATEST, digit);
            builder.finish();
        }
    }

    public Loader load() {
        return new Loader();
    }

    /** Inserts an element so that it has the given index. */
    public void insert(long index, byte[] value) {
        if (index > 0 && index < size()) {
            EntryBytes between =
                    Positions.between(tree.seek(index - 1).key(), tree.seek(index).key(), tree.writer(), position);
            if (!Positions.isTooLong(between)) {
                tree.add(between, value, 0, value.length);
                return;
            }
        }
        // It is pushed at the nearer end, and the elements that lie on that side of it are pushed again.
        boolean left = index < size() - index;
        long moved = left ? index : size() - index;
        push(left, value, 0, value.length);
        for (long i = 0; i < moved; i++) {
            byte[] element = tree.seek(index).value();
            tree.remove();
            push(left, element, 0, element.length);
        }
    }

    private EntryBytes withDigit(long digit) {
        return Positions.addLevel(position, digit, tree.writer());
    }
}
