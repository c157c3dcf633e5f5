package io.ringtail.engine.tree;

import static io.ringtail.engine.tree.TreePropertyTest.bytes;
import static io.ringtail.engine.tree.TreePropertyTest.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.ChunkFile;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Trees that are loaded and cut in bulk, against a sorted map. */
final class BulkChangesPropertyTest {
    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final MemoryPages pages = new MemoryPages();
    private final NavigableMap<String, String> model = new TreeMap<>();
    private long hlc;

    private PagedTree empty(TreeShape shape) {
        PagedTree tree = new PagedTree(shape, new MergeRule() {}, pages);
        tree.begin(++hlc, 1);
        return tree;
    }

    private PagedTree reopened(PagedTree tree) {
        byte[] root = tree.save().copy();
        PagedTree again = empty(tree.shape);
        again.open(root, 0, root.length);
        return again;
    }

    private void load(PagedTree tree, EntrySorter sorter, int count, int valueSizeMax) {
        for (int i = 0; i < count; i++) {
            String key = random.nextInt(1000) + "-" + i;
            model.put(key, "v".repeat(random.nextInt(valueSizeMax)));
            sorter.add(bytes(key), bytes(model.get(key)));
        }
        TreeBuilder builder = new TreeBuilder(tree);
        sorter.drainTo(builder::add);
        builder.finish();
    }

    private void assertEqualsModel(PagedTree tree) {
        assertThat(contents(tree).equals(model))
                .as("the entries are right; seed %d", seed)
                .isTrue();
    }

    @Test
    void bulkChangesAndSingleOnesMixAndLeaveNoPageBehind() {
        for (int round = 0; round < 40; round++) {
            PagedTree tree = empty(round % 2 == 0 ? TreeShape.TINY : TreeShape.USUAL);
            load(tree, new EntrySorter(null), random.nextInt(4000), round % 4 < 2 ? 30 : 500);
            for (int step = 0; step < 6; step++) {
                tree = random.nextBoolean() ? reopened(tree) : tree;
                changeSingleEntries(tree);
                int from = random.nextInt(model.size() + 1);
                cut(tree, from, from + random.nextInt(model.size() - from + 1));
                assertEqualsModel(tree);
            }
            if (round % 3 == 0) {
                TreeBuilder.replacing(tree).finish();
                model.clear();
            } else {
                // So many that they are cut off, and that no removal waits in the root.
                for (int i = 0; i < 300; i++) {
                    put(tree, "last" + i);
                }
                cut(tree, 0, model.size());
            }
            assertThat(reopened(tree).count()).isZero();
            assertThat(pages.stored.size())
                    .as("pages of an empty tree; seed %d", seed)
                    .isZero();
        }
    }

    private void changeSingleEntries(PagedTree tree) {
        for (int left = random.nextInt(300); left > 0; left--) {
            String key = Integer.toString(random.nextInt(1000));
            String next = model.ceilingKey(key);
            if (next == null || random.nextBoolean()) {
                put(tree, key);
            } else {
                assertThat(tree.remove(bytes(next))).as("seed %d", seed).isTrue();
                model.remove(next);
            }
        }
    }

    private void put(PagedTree tree, String key) {
        tree.put(bytes(key), bytes("single"));
        model.put(key, "single");
    }

    private void cut(PagedTree tree, int from, int to) {
        tree.removeRanks(from, to);
        new ArrayList<>(model.keySet()).subList(from, to).forEach(model::remove);
    }

    @Test
    void whatIsSortedInAFileComesBackInOrder() throws IOException {
        SimulatedFileSystem disk = new SimulatedFileSystem();
        disk.createDirectories(Path.of("/runs"));
        ChunkFile file = ChunkFile.create(disk, Path.of("/runs/1"), Runnable::run);
        PagedTree tree = empty(TreeShape.USUAL);
        try (EntrySorter sorter = new EntrySorter(() -> file)) {
            load(tree, sorter, 70_000, 300);
        }
        assertThat(file.count()).isPositive();
        assertThat(disk.list(Path.of("/runs"))).isEqualTo(List.of());
        assertEqualsModel(reopened(tree));
    }
}
