package io.ringtail.engine.tree;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas change one tree, delete it, and tell each other at random. Each must show what its events add up to. */
class TreeMergePropertyTest {
    private record Root(long hlc, ByteBuffer bytes) {}

    /** The model: an element is there if its addition is known, and neither its removal nor a deletion that saw it. */
    private static final class Replica extends MemoryPages {
        final Set<Root> roots = new LinkedHashSet<>();
        final Set<Long> events = new HashSet<>();
        final Set<Long> superseded = new HashSet<>();
        final Set<Long> voided = new HashSet<>();
        final Set<PageId> freed = new HashSet<>();
        final Map<String, Long> added = new HashMap<>();
        final Set<String> removed = new HashSet<>();
        final PagedTree tree = new PagedTree(TreeShape.TINY, new MergeRule() {}, this);

        @Override
        public boolean isVoid(long hlc, long actor) {
            return voided.contains(hlc);
        }

        @Override
        public void free(PageId id) {
            freed.add(id);
        }

        void learn(Replica other) {
            roots.addAll(other.roots);
            events.addAll(other.events);
            superseded.addAll(other.superseded);
            voided.addAll(other.voided);
            stored.putAll(other.stored);
            freed.addAll(other.freed);
            added.putAll(other.added);
            removed.addAll(other.removed);
        }

        void open(long hlc, long actor) {
            roots.removeIf(root -> superseded.contains(root.hlc) || voided.contains(root.hlc));
            tree.begin(hlc, actor);
            if (roots.isEmpty()) {
                tree.clear();
            } else if (roots.size() == 1) {
                byte[] root = roots.iterator().next().bytes.array();
                tree.open(root, 0, root.length);
            } else {
                tree.merge(roots.stream().map(root -> root.bytes.duplicate()).toList());
            }
        }

        Set<String> expected() {
            Set<String> keys = new TreeSet<>(added.keySet());
            keys.removeIf(key -> removed.contains(key) || voided.contains(added.get(key)));
            return keys;
        }
    }

    @Test
    void replicasShowWhatTheirEventsAddUpTo() {
        long first = Long.getLong("ringtail.seed", System.nanoTime());
        for (long seed = first; seed < first + Integer.getInteger("histories", 10); seed++) {
            try {
                run(new Random(seed));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static void run(Random random) {
        List<Replica> replicas = Stream.generate(Replica::new).limit(2 + random.nextInt(3)).toList();
        int goneInTen = 1 + random.nextInt(12);
        boolean isQueue = random.nextBoolean();
        for (long hlc = 1; hlc < 200; hlc++) {
            int actor = random.nextInt(replicas.size());
            Replica replica = replicas.get(actor);
            while (random.nextInt(3) == 0) {
                replica.learn(replicas.get(random.nextInt(replicas.size())));
            }
            // What is freed or void may still be read for a while.
            replica.stored.keySet().removeIf(id ->
                    (replica.freed.contains(id) || replica.voided.contains(id.hlc()))
                            && random.nextInt(10) < goneInTen);
            readWithPagesMissing(replica, random);
            replica.open(hlc, actor);
            assertEquals(replica.expected(), TreePropertyTest.contents(replica.tree).keySet());
            if (random.nextInt(80) == 0) {
                replica.voided.addAll(replica.events);
            } else if (random.nextInt(4) > 0) {
                change(replica, hlc, isQueue, random);
            }
        }
    }

    /** A page that has not arrived may make a read fail, but never wrong. */
    private static void readWithPagesMissing(Replica replica, Random random) {
        Map<PageId, byte[]> all = new HashMap<>(replica.stored);
        replica.stored.keySet().removeIf(_ -> random.nextInt(all.size()) == 0);
        try {
            replica.open(-1, -1);
            assertEquals(replica.expected(), TreePropertyTest.contents(replica.tree).keySet());
        } catch (MemoryPages.Missing e) {
            assertTrue(replica.stored.size() < all.size(), "no page is missing");
        }
        replica.stored.putAll(all);
    }

    private static void change(Replica replica, long hlc, boolean isQueue, Random random) {
        PagedTree tree = replica.tree;
        for (int i = random.nextInt(hlc < 10 ? 60 : 6); i >= 0; i--) {
            if (tree.count() > 0 && hlc > 10 && random.nextBoolean()) {
                replica.removed.add(new String(tree.seek(isQueue ? 0 : random.nextLong(tree.count())).key(), US_ASCII));
                tree.remove();
            } else {
                String key = (isQueue ? 1000 + hlc : random.nextInt(1000)) + "-" + hlc + "-" + i;
                tree.put(TreePropertyTest.bytes(key), TreePropertyTest.bytes("v".repeat(random.nextInt(28))));
                replica.added.put(key, hlc);
            }
        }
        replica.roots.forEach(root -> replica.superseded.add(root.hlc));
        replica.roots.add(new Root(hlc, ByteBuffer.wrap(tree.save().copy())));
        replica.events.add(hlc);
    }

    @Test
    void theLaterOfTwoValuesStaysAndTheRuleHearsOfBoth() {
        List<String> heard = new ArrayList<>();
        PagedTree tree = new PagedTree(TreeShape.TINY, new MergeRule() {
            @Override
            public void resolve(Tree merged, byte[] key, List<byte[]> values) {
                values.forEach(value -> heard.add(new String(value, US_ASCII)));
            }
        }, new MemoryPages());
        List<ByteBuffer> roots = new ArrayList<>();
        for (int hlc : new int[] {1, 3, 2}) {
            tree.begin(hlc, hlc);
            tree.clear();
            tree.put(TreePropertyTest.bytes("k"), TreePropertyTest.bytes("v" + hlc));
            roots.add(ByteBuffer.wrap(tree.save().copy()));
        }
        tree.merge(roots);

        assertEquals(Map.of("k", "v3"), TreePropertyTest.contents(tree));
        assertEquals(List.of("v3", "v2", "v1"), heard);
    }
}
