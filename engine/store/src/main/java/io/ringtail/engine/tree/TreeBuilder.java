package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link PagedTree} all its entries at once, in the order of their keys (bulk loading). Each page is written as
 * soon as it is full, so the memory needed is one page of each level. Made for one load; confined to the tree's thread.
 */
public final class TreeBuilder {
    private final PagedTree tree;
    private final TreeShape shape;
    private final Draft draft;
    private final Run leaf = new Run(0, 0);
    private final EntryBytes entry = new EntryBytes();

    /** By height: the pages that have no parent yet. */
    private final List<List<Child>> orphans = new ArrayList<>();

    /** Where the range of the leaf begins. Null behind a subtree that is kept, until the next leaf begins. */
    private byte @Nullable [] leafLow = Child.LEAST_KEY;

    /** @param tree empty, and opened for a change */
    public TreeBuilder(PagedTree tree) {
        this.tree = tree;
        this.shape = tree.shape;
        this.draft = tree.draft;
    }

    /** Frees all entries of a tree, and returns what gives it new ones. */
    public static TreeBuilder replacing(PagedTree tree) {
        tree.draft.dropContent(tree.root, tree.root.run);
        tree.replaceRoot(Page.EMPTY);
        return new TreeBuilder(tree);
    }

    /** Fills an empty tree with the summary of another, and with its entries of the ranks {@code [from, to)}. */
    public static void copy(Tree source, long from, long to, PagedTree target) {
        TreeBuilder builder = new TreeBuilder(target);
        for (int i = 0; i < target.summarySize(); i++) {
            target.summary(i, source.summary(i));
        }
        for (long rank = from; rank < to; rank++) {
            byte[] value = source.seek(rank).valueArray();
            builder.add(
                    source.keyArray(),
                    source.keyOffset(),
                    source.keySize(),
                    value,
                    source.valueOffset(),
                    source.valueSize());
        }
        builder.finish();
    }

    /**
     * Removes the members of a range from the entries of a sorted set that are sorted by hash. The other entries go to
     * new leaves, and keep their versions. The subtrees before them stay unread, with the ranges that they have.
     *
     * @param from the rank of the first entry by hash
     */
    static void sweep(PagedTree tree, long from, ScoreRange scores) {
        TreeBuilder builder = new TreeBuilder(tree);
        builder.leafLow = null;
        builder.sweep(Child.LEAST_KEY, tree.root, tree.root.run, from, scores);
        builder.finish();
    }

    /**
     * @param seen the page's run with the changes above it
     * @param keptCount of the page's entries that come before those by hash; may be negative
     */
    private void sweep(byte[] low, Page page, Run seen, long keptCount, ScoreRange scores) {
        if (page.isLeaf()) {
            leafLow = leafLow == null ? low : leafLow;
            sweepLeaf(seen, Math.clamp(keptCount, 0, seen.count), scores);
            return;
        }
        long kept = keptCount;
        for (int i = 0, from = 0; i < page.children.length; i++) {
            Child child = page.children[i];
            int to = page.endOfChanges(seen, i, from);
            long count = child.count() + seen.added(from, to);
            boolean stays = count > 0 && count <= kept && child.id() != null;
            if (stays && from == to) {
                keep(page.height - 1, child);
            } else {
                Page beneath = draft.page(page, i);
                Run run = beneath.run.under(seen, from, to, beneath.isLeaf());
                if (child.id() != null) {
                    draft.free(child.savedId());
                }
                if (stays && !beneath.isLeaf()) {
                    // The changes go on waiting, one level further down.
                    keep(beneath.height, draft.write(child.low(), new Page(beneath.height, run, beneath.children)));
                } else {
                    sweep(child.low(), beneath, run, kept, scores);
                }
            }
            kept -= count;
            from = to;
        }
    }

    private void sweepLeaf(Run run, int keptCount, ScoreRange scores) {
        for (int i = 0; i < run.count; i++) {
            if (i >= keptCount && isAmong(scores, run, i)) {
                draft.freeValues(run, i, i + 1);
            } else {
                append(run.bytes, run.size(0, i), run.size(i, i + 1), run.keySize(i));
            }
        }
    }

    private boolean isAmong(ScoreRange scores, Run run, int index) {
        boolean isLarge = run.has(index, Run.EXTERNAL);
        byte[] value = isLarge ? draft.value(run, index) : run.bytes;
        return scores.has(
                run.bytes, run.keyOffset(index), run.keySize(index), value, isLarge ? 0 : run.valueOffset(index));
    }

    /** Adds a saved subtree whose keys are greater than all before. */
    private void keep(int height, Child child) {
        endLevelsBelow(height);
        adopt(height, child);
    }

    private void endLevelsBelow(int top) {
        if (leafLow != null) {
            writeLeaf();
        }
        for (int height = 0; height < Math.min(top, orphans.size()); height++) {
            if (!orphans.get(height).isEmpty()) {
                writeParent(height);
            }
        }
    }

    /** Adds an entry whose key is greater than all before. */
    public void add(byte[] key, int keyOffset, int keySize, byte[] value, int offset, int size) {
        Entries.checkKeySize(keySize);
        if (size > shape.valueBytes()) {
            entry.clear().addInt(Run.head(Run.EXTERNAL, keySize, Long.BYTES)).add(key, keyOffset, keySize);
            entry.addInt(draft.writeValue(Arrays.copyOfRange(value, offset, offset + size)))
                    .addInt(size);
        } else {
            entry.clear()
                    .addInt(Run.head(0, keySize, size))
                    .add(key, keyOffset, keySize)
                    .add(value, offset, size);
        }
        entry.addLong(draft.hlc).addInt(draft.writer);
        append(entry.array(), 0, entry.size(), keySize);
    }

    private void append(byte[] encoded, int offset, int size, int keySize) {
        if (leaf.count > 0 && leaf.size() + size > shape.pageBytes()) {
            int keyOffset = offset + Integer.BYTES;
            byte[] last = leaf.key(leaf.count - 1);
            int common = Arrays.mismatch(last, 0, last.length, encoded, keyOffset, keyOffset + keySize);
            writeLeaf();
            leafLow = Arrays.copyOfRange(encoded, keyOffset, keyOffset + common + 1);
        }
        leaf.replace(leaf.count, leaf.count, encoded, offset, size);
    }

    private void writeLeaf() {
        adopt(0, draft.write(Objects.requireNonNull(leafLow), Page.leaf(leaf)));
        leafLow = null;
        leaf.count = 0;
    }

    private void adopt(int height, Child child) {
        while (height >= orphans.size()) {
            orphans.add(new ArrayList<>());
        }
        if (orphans.get(height).size() == shape.fanout()) {
            writeParent(height);
        }
        orphans.get(height).add(child);
    }

    private void writeParent(int height) {
        List<Child> children = orphans.get(height);
        Child parent = draft.write(children.getFirst().low(), new Page(height + 1, Run.EMPTY, children));
        children.clear();
        adopt(height + 1, parent);
    }

    /** Makes the entries the tree. */
    public void finish() {
        if (orphans.isEmpty()) {
            tree.replaceRoot(Page.leaf(leaf));
            return;
        }
        // Each parent that is written may add a level.
        for (int top = 0; top < orphans.size(); top++) {
            endLevelsBelow(top);
        }
        tree.replaceRoot(new Page(orphans.size(), Run.EMPTY, orphans.getLast()));
    }
}
