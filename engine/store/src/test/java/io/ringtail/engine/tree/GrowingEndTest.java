package io.ringtail.engine.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a queue writes of pages, whether it grows before its first key or behind its last one. */
class GrowingEndTest {
    private long writtenBytes;
    private long writtenCount;
    private long hlc;

    private final MemoryPages pages = new MemoryPages() {
        @Override
        public void write(PageId id, byte[] bytes, int size, Page page) {
            writtenBytes += size;
            writtenCount++;
            super.write(id, bytes, size, page);
        }
    };
    private final PagedTree tree = new PagedTree(TreeShape.USUAL, new MergeRule() {}, pages);

    private static byte[] value(int number, int size) {
        byte[] value = new byte[size];
        Arrays.fill(value, (byte) number);
        return value;
    }

    private void push(int number, int direction, int size) {
        tree.add(new EntryBytes().addLong(1_000_000 + direction * number), value(number, size), 0, size);
    }

    private void pop(int number, int direction, int size) {
        assertThat(tree.seek(direction > 0 ? 0 : tree.count() - 1).value()).isEqualTo(value(number, size));
        tree.remove();
    }

    private void save() {
        tree.save();
        tree.begin(++hlc, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void aCappedListWritesEachEntryAboutTwice(int direction) {
        tree.begin(++hlc, 1);
        for (int i = 0; i < 2000; i++) {
            push(i, direction, 200);
            if (i >= 100) {
                pop(i - 100, direction, 200);
            }
            save();
        }
        assertThat(writtenBytes / 2000).isLessThan(600);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void valuesThatGoStraightToALeafGetNoRecordsOfTheirOwn(int direction) {
        tree.begin(++hlc, 1);
        for (int i = 0; i < 2000; i++) {
            push(i, direction, 600);
            if (i % 400 == 399) {
                save();
            }
        }
        assertThat(writtenCount).isLessThan(1000);
        for (int i = 0; i < 2000; i++) {
            pop(i, direction, 600);
        }
        save();
        assertThat(pages.stored.size()).isLessThan(50);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void aRollbackTakesValuesOutOfTheirEntriesAgain(int direction) {
        tree.begin(++hlc, 1);
        for (int i = 0; i < 600; i++) {
            push(i, direction, 600);
            if (i == 300) {
                save();
            }
        }
        int savepoint = tree.savepoint();
        for (int i = 600; i < 1200; i++) {
            push(i, direction, 600);
        }
        tree.rollBack(savepoint);
        save();
        for (int i = 0; i < 600; i++) {
            pop(i, direction, 600);
        }
        assertThat(tree.count()).isZero();
    }
}
