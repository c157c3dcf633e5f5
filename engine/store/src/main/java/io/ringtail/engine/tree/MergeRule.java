package io.ringtail.engine.tree;

import java.util.List;

/** What a type of collection adds to the merge of trees that were changed at the same time. Stateless. */
public interface MergeRule {
    /** How many numbers a root keeps beside its entries. They are 0 in a new tree. */
    default int summarySize() {
        return 0;
    }

    /** Merges the summary of another root into {@code summary}. */
    default void mergeSummary(long[] summary, long[] other) {}

    /**
     * A key was written by several at the same time, and the tree has the latest value.
     *
     * @param values the latest first
     */
    default void resolve(Tree tree, byte[] key, List<byte[]> values) {}

    /** All entries are merged. */
    default void finish(Tree tree) {}
}
