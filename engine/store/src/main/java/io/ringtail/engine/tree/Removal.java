package io.ringtail.engine.tree;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A long removal from a {@link ResidentTree} that a command has ordered, and that is not carried out yet. Before the
 * commit each removed entry would have to be copied, so that the removal can be taken back. After it no copy is needed.
 *
 * <p>A <i>cut</i> removes a range of ranks. The commit drops its leaves whole. A <i>sweep</i> removes the members of a
 * {@link ScoreRange} from the last entries of the tree. It has to look at each of them, so it goes on after the commit,
 * in steps. Guarded by the lock of its tree.
 *
 * <ol>
 *   <li>Nobody searches a tree, changes its entries or begins a write-back while it has a removal. A command that needs
 *       the tree before the commit carries the removal out first, and the removal then keeps the copies.
 *   <li>Each removal of a tree lies before the earlier ones. So carrying them out in their order moves no rank.
 *   <li>{@link #prepare} has read all pages that a committed removal needs.
 * </ol>
 *
 * <p>A sweep inside its command would block the event loop. A background command would first need a write-back, which
 * takes longer than the sweep.
 */
final class Removal {
    /** What the tombstone of a page or of a large value counts for. A write-back writes them all at one go. */
    private static final int FREED_BYTES = 128;

    private final ResidentTree tree;
    /** Null for a cut. */
    private final @Nullable ScoreRange scores;
    /** The first rank of a cut. */
    private final long from;

    private long unseenCount;
    /** How many entries it has yet to remove. */
    private long leftCount;
    /** The entries that it has removed before the commit; null after the commit. */
    private @Nullable EntryBytes taken = new EntryBytes();

    private Removal(ResidentTree tree, @Nullable ScoreRange scores, long from, long to, long count) {
        this.tree = tree;
        this.scores = scores;
        this.from = from;
        this.unseenCount = to - from;
        this.leftCount = count;
    }

    static Removal cut(ResidentTree tree, long from, long to) {
        return new Removal(tree, null, from, to, to - from);
    }

    /** @param count of the members in the range */
    static Removal sweep(ResidentTree tree, long from, ScoreRange scores, long count) {
        return new Removal(tree, scores, from, tree.count, count);
    }

    /** The rank of the next entry that it looks at. */
    long rank() {
        return scores == null ? from : tree.count - unseenCount;
    }

    long leftCount() {
        return leftCount;
    }

    boolean isCommitted() {
        return taken == null;
    }

    // ---- before the commit

    /**
     * Reads the pages that it needs. A cut does not need the leaves between its ends, unless they have large values.
     *
     * @return false for a sweep that would have to read large values
     */
    boolean prepare(PageReader pages, ResidentCursor.Meter meter) {
        boolean hasValues = prepare(tree.root, from, from + unseenCount, pages, meter);
        return scores == null || !hasValues;
    }

    /** Returns whether there may be large values. The ranks count from the node's first entry. */
    private boolean prepare(Node node, long first, long end, PageReader pages, ResidentCursor.Meter meter) {
        if (node.origin != null) {
            meter.spends(FREED_BYTES);
        }
        if (node instanceof Leaf leaf) {
            if (leaf.isOwed || leaf.mayHaveLargeValues) {
                meter.spends(leaf.usedBytes + (leaf.mayHaveLargeValues ? FREED_BYTES * leaf.count : 0));
            }
            return leaf.mayHaveLargeValues;
        }
        Inner inner = (Inner) node;
        if (inner.isOwed) {
            // Only then do its children tell what their removal costs.
            Objects.requireNonNull(tree.writeBack).preserve(inner);
        }
        boolean hasValues = false;
        long before = 0;
        for (int i = 0; i < inner.childCount; before += inner.counts[i++]) {
            long behind = before + inner.counts[i];
            boolean isCovered = first <= before && behind <= end;
            if (isCovered && scores == null && inner.children[i] instanceof Stub stub && stub.isPlainLeaf()) {
                meter.spends(FREED_BYTES);
            } else if (isCovered || (first < behind && before < end)) {
                hasValues |= prepare(tree.child(inner, i, pages), first - before, end - before, pages, meter);
            }
        }
        return hasValues;
    }

    /** Puts back what it has removed. All later changes of the tree have been taken back. */
    void rollBack() {
        tree.forget(this);
        EntryBytes entries = Objects.requireNonNull(taken);
        for (int at = 0; at < entries.size(); ) {
            int size = Entries.size(Entries.head(entries.array(), at));
            tree.restore(entries.array(), at, size);
            at += size;
        }
    }

    void commit(TreeJournal<?> journal) {
        freeValues(Objects.requireNonNull(taken));
        taken = null;
        if (scores == null && unseenCount > 0) {
            cut(tree.root, tree.count, from, from + unseenCount, journal);
            tree.count -= unseenCount;
            tree.moveCount++;
            advance(unseenCount, unseenCount);
        }
    }

    // ---- carrying it out

    /** The leaf that the next {@link #step} changes. */
    Leaf nextLeaf(PageReader pages) {
        Node node = tree.root;
        for (long rest = rank(); node instanceof Inner inner; ) {
            int child = 0;
            for (; rest >= inner.counts[child]; child++) {
                rest -= inner.counts[child];
            }
            node = tree.child(inner, child, pages);
        }
        return (Leaf) node;
    }

    void step(Leaf leaf) {
        int index = (int) (rank() - ResidentTree.rankOf(leaf));
        int seen = (int) Math.min(unseenCount, leaf.count - index);
        int countBefore = leaf.count;
        tree.touch(leaf);
        if (scores == null) {
            EntryBytes ignored = leaf.copy(index, index + seen, Objects.requireNonNull(taken), tree.memory);
            leaf.remove(index, index + seen, tree.memory);
        } else {
            leaf.sweep(index, scores, taken, tree.memory);
        }
        tree.addToCounts(leaf, leaf.count - countBefore);
        advance(seen, countBefore - leaf.count);
    }

    private void advance(long seenCount, long removedCount) {
        unseenCount -= seenCount;
        leftCount -= removedCount;
        if (unseenCount == 0) {
            tree.forget(this);
        }
    }

    /**
     * Removes the ranks {@code [first, end)} of a node that has so many entries. The range of a dropped child goes to
     * the child before it. A first child is emptied instead, and left to the {@link TreeTidier}.
     */
    private void cut(Node node, long count, long first, long end, TreeJournal<?> journal) {
        tree.touch(node);
        if (node instanceof Leaf leaf) {
            remove(leaf, (int) first, (int) end);
            journal.shrunk(tree, leaf);
            return;
        }
        Inner inner = (Inner) node;
        long behind = count;
        for (int i = inner.childCount - 1; i >= 0; i--) {
            Node child = inner.children[i];
            long before = behind - inner.counts[i];
            boolean isCovered = first <= before && behind <= end;
            if (isCovered && i > 0) {
                drop(child);
                inner.remove(i, tree.memory);
                tree.free(child);
            } else if (isCovered && child instanceof Stub) {
                drop(child);
                Leaf empty = new Leaf(Child.LEAST_KEY, 0, 0, Leaf.SLOT_SIZE, tree.memory);
                inner.set(i, empty);
                inner.counts[i] = 0;
                journal.shrunk(tree, empty);
            } else if (isCovered || (first < behind && before < end)) {
                long childFirst = Math.max(first, before) - before;
                long childEnd = Math.min(end, behind) - before;
                cut(child, inner.counts[i], childFirst, childEnd, journal);
                inner.counts[i] -= childEnd - childFirst;
            }
            behind = before;
        }
    }

    /** Frees the pages and the large values of a subtree. */
    private void drop(Node node) {
        tree.touch(node);
        switch (node) {
            case Stub stub -> {
                assert stub.isPlainLeaf();
                tree.addFreed(stub.id);
            }
            case Leaf leaf -> {
                if (leaf.mayHaveLargeValues) {
                    remove(leaf, 0, leaf.count);
                }
            }
            case Inner inner -> {
                for (int i = 0; i < inner.childCount; i++) {
                    drop(inner.children[i]);
                }
            }
        }
    }

    private void remove(Leaf leaf, int first, int end) {
        if (leaf.mayHaveLargeValues) {
            freeValues(leaf.copy(first, end, tree.memory.entries.clear(), tree.memory));
        }
        leaf.remove(first, end, tree.memory);
    }

    private void freeValues(EntryBytes entries) {
        for (int at = 0; at < entries.size(); at += Entries.size(Entries.head(entries.array(), at))) {
            if (Entries.isExternal(Entries.head(entries.array(), at))) {
                tree.freeValue(Entries.valueId(entries.array(), at));
            }
        }
    }
}
