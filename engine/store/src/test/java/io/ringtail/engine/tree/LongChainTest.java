package io.ringtail.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A long chain that lies over the pages is copied a few times for each level, and not once for each child. */
class LongChainTest {
    private static final int COUNT = 200_000;
    private static final int COPIES_MAX = 20;
    private static final byte[] VALUE = new byte[16];

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final PagedTree tree = new PagedTree(TreeShape.NARROW, new MergeRule() {}, new MemoryPages());

    private static EntryBytes key(long number) {
        return new EntryBytes().addLong(number);
    }

    @Test
    void aCutUpToTheEntriesThatItHasAppendedCopiesItAFewTimes() {
        tree.begin(1, 1);
        tree.clear();
        EntryBytes delta = new EntryBytes();
        for (long number = 0; number < COUNT; number++) {
            tree.add(key(number), VALUE, 0, VALUE.length);
            delta.addInt(Run.head(0, Long.BYTES, VALUE.length)).addLong(COUNT + number);
            delta.add(VALUE).addLong(2).addInt(tree.writer());
        }
        ByteBuffer root = ByteBuffer.wrap(tree.save().copy());
        tree.begin(3, 1);
        tree.mergeChained(List.of(new ChainedRoot(root, 1, List.of(ByteBuffer.wrap(delta.copy())))));

        long bytesBefore = threads.getCurrentThreadAllocatedBytes();
        tree.removeRanks(1, COUNT + 1);
        long copies = (threads.getCurrentThreadAllocatedBytes() - bytesBefore) / delta.size();

        assertThat(copies).isLessThan(COPIES_MAX);
        assertThat(tree.count()).isEqualTo(COUNT);
        for (long number = COUNT + 1; number < 2 * COUNT; number++) {
            assertThat(tree.rank(key(number))).isEqualTo(number - COUNT);
        }
    }
}
