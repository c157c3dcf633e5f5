package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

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

    private byte[] leafLow = Child.LEAST_KEY;

    /** @param tree empty, and opened for a change */
    public TreeBuilder(PagedTree tree) {
        this.tree = tree;
        this.shape = tree.shape;
        this.draft = tree.draft;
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
     * Removes entries from all over a tree, by writing the others to new pages. These keep their versions.
     *
     * @param keeps is given each rank, while the tree stands at its entry
     */
    public static void filter(PagedTree tree, LongPredicate keeps) {
        TreeBuilder builder = new TreeBuilder(tree);
        for (long rank = 0; rank < tree.count(); rank++) {
            Tree ignored = tree.seek(rank);
            if (keeps.test(rank)) {
                Run run = tree.run;
                int size = run.size(tree.index, tree.index + 1);
                builder.append(run.bytes, run.keyOffset(tree.index) - Integer.BYTES, size, tree.keySize());
            } else {
                tree.freeValue(tree.run, tree.index);
            }
        }
        tree.draft.freeBeneath(tree.root);
        builder.finish();
    }

    /** Adds an entry whose key is greater than all before. */
    public void add(byte[] key, int keyOffset, int keySize, byte[] value, int offset, int size) {
        if (keySize > Tree.KEY_SIZE_MAX) {
            throw new IllegalArgumentException("key of " + keySize + " bytes, limit " + Tree.KEY_SIZE_MAX);
        }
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
        adopt(0, draft.write(leafLow, Page.leaf(leaf)));
        leaf.count = 0;
    }

    private void adopt(int height, Child child) {
        if (height == orphans.size()) {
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
        writeLeaf();
        for (int height = 0; height < orphans.size() - 1; height++) {
            writeParent(height);
        }
        tree.replaceRoot(new Page(orphans.size(), Run.EMPTY, orphans.getLast()));
    }
}
