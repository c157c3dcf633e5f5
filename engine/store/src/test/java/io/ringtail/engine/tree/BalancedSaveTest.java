package io.ringtail.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A save comes when its command can no longer start again, so it must not depend on a page being in memory. */
class BalancedSaveTest {
    private final MemoryPages pages = new MemoryPages();
    private final PagedTree tree = new PagedTree(TreeShape.USUAL, new MergeRule() {}, pages);
    private long keyCount;
    private long hlc;

    private void change(int keys) {
        for (int i = 0; i < keys; i++) {
            tree.add(new EntryBytes().addLong(Long.reverse(keyCount++)), new byte[40], 0, 40);
        }
        tree.balance();
    }

    @Test
    void aSaveReadsNothingAfterAnotherSaveWasTakenBack() {
        for (int round = 0; round < 100; round++) {
            // A change of many keys lets the next one keep a larger root.
            tree.begin(++hlc, 1);
            change(10 + round % 7);
            tree.save();

            tree.begin(++hlc, 1);
            change(1);
            int savepoint = tree.savepoint();
            Map<PageId, byte[]> before = Map.copyOf(pages.stored);
            change(1);
            tree.save();
            tree.rollBack(savepoint);
            pages.stored.clear();
            pages.stored.putAll(before);

            pages.reads = 0;
            tree.save();
            assertThat(pages.reads).as("pages read in round %d", round).isZero();
        }
        assertThat(tree.hasPages()).isTrue();
    }
}
