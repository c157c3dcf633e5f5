package io.ringtail.engine.tree;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TreePropertyTest {
    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final MemoryPages pages = new MemoryPages();
    private long hlc;

    static EntryBytes bytes(String text) {
        return new EntryBytes().add(text.getBytes(US_ASCII));
    }

    static NavigableMap<String, String> contents(PagedTree tree) {
        NavigableMap<String, String> all = new TreeMap<>();
        for (long rank = 0; rank < tree.count(); rank++) {
            String key = new String(tree.seek(rank).key(), US_ASCII);
            assertTrue(all.isEmpty() || all.lastKey().compareTo(key) < 0, "keys ascend");
            all.put(key, new String(tree.value(), US_ASCII));
        }
        return all;
    }

    private PagedTree open(TreeShape shape, byte[] root, long actor) {
        PagedTree tree = new PagedTree(shape, new MergeRule() {}, pages);
        tree.begin(++hlc, actor);
        if (root != null) {
            tree.open(root, 0, root.length);
        }
        return tree;
    }

    private byte[] save(PagedTree tree) {
        byte[] root = tree.save().copy();
        tree.begin(++hlc, 1);
        return root;
    }

    @Test
    void behavesLikeASortedMap() {
        NavigableMap<String, String> model = new TreeMap<>();
        PagedTree tree = open(TreeShape.TINY, null, 1);
        for (int step = 0; step < 30_000; step++) {
            String key = random.nextInt(400) + (random.nextInt(50) == 0 ? "x".repeat(300) : "");
            if (random.nextInt(10) < (step / 3000 % 2 == 0 ? 7 : 3)) {
                String value = "v".repeat(random.nextInt(30)) + step;
                tree.put(bytes(key), bytes(value));
                model.put(key, value);
            } else if (random.nextBoolean() || model.isEmpty()) {
                assertEquals(model.remove(key) != null, tree.remove(bytes(key)), "seed " + seed);
            } else {
                boolean isFirst = random.nextBoolean();
                String value = (isFirst ? model.pollFirstEntry() : model.pollLastEntry()).getValue();
                assertEquals(
                        value, new String(tree.seek(isFirst ? 0 : model.size()).value(), US_ASCII), "seed " + seed);
                tree.remove();
            }
            assertEquals(model.headMap(key).size(), tree.rank(bytes(key)), "seed " + seed);
            if (step % 5 == 0) {
                seekAnywhere(tree, model);
            }
            if (random.nextInt(step % 1000 < 500 ? 2 : 100) == 0) {
                byte[] root = save(tree);
                seekAnywhere(tree, model);
                if (random.nextInt(20) == 0) {
                    tree = open(TreeShape.TINY, root, 1);
                    assertEquals(model, contents(tree), "seed " + seed);
                }
            }
        }
    }

    private void seekAnywhere(PagedTree tree, NavigableMap<String, String> model) {
        if (!model.isEmpty()) {
            int rank = random.nextInt(model.size());
            String key = new String(tree.seek(rank).key(), US_ASCII);
            assertEquals(rank, model.headMap(key).size(), "seed " + seed);
            assertEquals(model.get(key), new String(tree.value(), US_ASCII), "seed " + seed);
        }
    }

    @Test
    void aWalkReadsEachPageOnce() {
        PagedTree tree = open(TreeShape.USUAL, null, 1);
        for (long i = 0; i < 50_000; i++) {
            tree.add(new EntryBytes().addLong(i), new byte[10], 0, 10);
        }
        save(tree);
        pages.reads = 0;
        for (long rank = 0; rank < tree.count(); rank++) {
            assertEquals(rank, EntryBytes.longAt(tree.seek(rank).key(), 0));
        }
        assertEquals(pages.stored.size(), pages.reads);
    }

    @Test
    void aQueueLeavesNoPagesBehind() {
        PagedTree tree = open(TreeShape.USUAL, null, 1);
        for (long i = 0; i < 200_000; i++) {
            tree.add(new EntryBytes().addLong(i), new byte[500], 0, i % 1000 == 0 ? 500 : 10);
            if (i >= 5000) {
                tree.seek(0).remove();
            }
            save(tree);
        }
        long bytes = pages.stored.values().stream().mapToLong(page -> page.length).sum();
        assertTrue(bytes < 5000 * 50, bytes + " bytes for 5,000 entries of 34");
    }

    @Test
    void lookupsAndMergesReadFewPagesOfALargeTree() {
        PagedTree tree = open(TreeShape.USUAL, null, 1);
        for (long i = 0; i < 200_000; i++) {
            tree.add(new EntryBytes().addLong(i), new byte[10], 0, 10);
        }
        byte[] root = save(tree);
        pages.reads = 0;
        assertEquals(123_456, EntryBytes.longAt(open(TreeShape.USUAL, root, 1).seek(123_456).key(), 0));
        assertTrue(pages.reads <= 5, pages.reads + " reads");

        PagedTree head = open(TreeShape.USUAL, root, 2);
        PagedTree tail = open(TreeShape.USUAL, root, 3);
        Map<PageId, byte[]> before = new HashMap<>(pages.stored);
        head.removeRanks(0, 2000);
        ByteBuffer ofHead = ByteBuffer.wrap(save(head));
        pages.stored.putAll(before);
        tail.removeRanks(198_000, 200_000);
        ByteBuffer ofTail = ByteBuffer.wrap(save(tail));
        tree.begin(++hlc, 1);
        tree.merge(List.of(ofHead, ofTail));
        save(tree);

        assertEquals(196_000, tree.count());
        long replaced = before.keySet().stream().filter(id -> !pages.stored.containsKey(id)).count();
        assertTrue(replaced < before.size() / 10, replaced + " of " + before.size() + " pages were replaced");
    }

    @Test
    void damagedBytesAreReadOrRefused() {
        PagedTree tree = open(TreeShape.TINY, null, 1);
        for (int i = 0; i < 100; i++) {
            tree.put(bytes("k" + i), bytes("v"));
        }
        byte[] root = save(tree);
        int refused = 0;
        for (int i = 0; i < 5000; i++) {
            byte[] damaged = Arrays.copyOf(root, 1 + random.nextInt(root.length + 4));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                tree.open(damaged, 0, damaged.length);
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith("malformed page"), "seed " + seed + ": " + e);
                refused++;
            }
        }
        assertTrue(refused > 2500, "seed " + seed);
    }
}
