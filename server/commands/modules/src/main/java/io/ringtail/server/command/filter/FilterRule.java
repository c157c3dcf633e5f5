package io.ringtail.server.command.filter;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.engine.tree.Tree;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;

/**
 * The summary of a filter, and how filters merge that were changed at the same time. No item is lost. Immutable.
 *
 * <ul>
 *   <li>Versions of one block are united.
 *   <li>A node that may have rivals counts in a <i>share</i> of its own too, so the counts of all nodes add up.
 *   <li>Of different parameters the greatest stay. The filter is <i>mixed</i> then: it has layers that do not follow
 *       from its parameters, and lookups find those among the keys.
 * </ul>
 *
 * @param union of two versions of a block; commutative, associative and idempotent
 */
public record FilterRule(BinaryOperator<byte[]> union) implements MergeRule {
    // The parameters come first.
    static final int CAPACITY = 0;
    static final int DETAIL = 1;
    static final int EXPANSION = 2;
    static final int LAYER_COUNT = 3;
    static final int IS_MIXED = 4;
    static final int ADDED = 5;
    static final int REMOVED = 6;

    /** So far behind each of the two counts stands the part of it that shares have. */
    static final int SHARED = 2;

    static final int SUMMARY_SIZE = REMOVED + SHARED + 1;

    /** In the key of a share this stands in place of a layer, and the writer in place of a block. */
    static final int SHARES = -1;

    static final int SHARE_SIZE = 2 * Long.BYTES;

    @Override
    public int summarySize() {
        return SUMMARY_SIZE;
    }

    @Override
    public void mergeSummary(long[] summary, long[] other) {
        int order = Arrays.compare(summary, 0, LAYER_COUNT, other, 0, LAYER_COUNT);
        if (order < 0) {
            System.arraycopy(other, 0, summary, 0, LAYER_COUNT);
        }
        summary[IS_MIXED] |= order == 0 ? other[IS_MIXED] : 1;
        summary[LAYER_COUNT] = Math.max(summary[LAYER_COUNT], other[LAYER_COUNT]);
        for (int count = ADDED; count <= REMOVED; count++) {
            // The shares are left out until their entries are merged.
            summary[count] = Math.max(summary[count] - summary[count + SHARED], other[count] - other[count + SHARED]);
            summary[count + SHARED] = 0;
        }
    }

    @Override
    public void resolve(Tree tree, byte[] key, List<byte[]> values) {
        if (EntryBytes.intAt(key, 0) != SHARES) {
            tree.put(
                    new EntryBytes().add(key),
                    new EntryBytes().add(values.stream().reduce(union).orElseThrow()));
        }
    }

    @Override
    public void finish(Tree tree) {
        for (long rank = tree.rank(new EntryBytes().addInt(SHARES)); rank < tree.count(); rank++) {
            byte[] share = tree.seek(rank).value();
            for (int count = ADDED; count <= REMOVED; count++) {
                long part = EntryBytes.longAt(share, (count - ADDED) * Long.BYTES);
                tree.summary(count, tree.summary(count) + part);
                tree.summary(count + SHARED, tree.summary(count + SHARED) + part);
            }
        }
    }
}
