package io.ringtail.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A chain that changes every leaf of a large tree becomes pages without bringing all leaves onto the heap. */
class ScatteredChainTest {
    private static final int COUNT = 400_000;
    private static final int STRIDE = 25;
    private static final byte[] VALUE = new byte[16];

    private final MemoryPages pages = new MemoryPages();
    private final PagedTree tree = new PagedTree(TreeShape.NARROW, new MergeRule() {}, pages);

    private static EntryBytes key(long number) {
        return new EntryBytes().addLong(number);
    }

    @Test
    void mostLeavesWaitForLaterChanges() {
        tree.begin(1, 1);
        tree.clear();
        for (long number = 0; number < COUNT; number++) {
            tree.add(key(2 * number), VALUE, 0, VALUE.length);
        }
        ByteBuffer root = ByteBuffer.wrap(tree.save().copy());
        EntryBytes delta = new EntryBytes();
        for (long number = 0; number < COUNT; number += STRIDE) {
            delta.addInt(Run.head(0, Long.BYTES, 300)).addLong(2 * number + 1).add(new byte[300]);
            delta.addLong(2).addInt(tree.writer());
        }
        List<PageId> leaves =
                pages.stored.keySet().stream().filter(PageId::isPlainLeaf).toList();

        tree.begin(3, 1);
        tree.mergeChained(List.of(new ChainedRoot(root, 1, List.of(ByteBuffer.wrap(delta.copy())))));
        EntryBytes ignored = tree.save();

        assertThat(leaves.stream().filter(id -> !pages.stored.containsKey(id)).count())
                .isLessThan(leaves.size() / 10);
        tree.begin(4, 1);
        for (long number = 0; number < COUNT; number += STRIDE) {
            assertThat(tree.rank(key(2 * number + 1))).isEqualTo(number + 1);
            assertThat(tree.remove(key(2 * number + 1))).isTrue();
        }
        assertThat(tree.count()).isEqualTo(COUNT);
    }
}
