package io.ringtail.engine.tree;

/**
 * The entries of one leaf as a reader sees them, with the changes that wait above it. A {@link Tree} keeps the last
 * one, so that a walk, or the head of a queue, descends once for each leaf. Confined to the tree's thread.
 */
final class Window {
    Run run = Run.EMPTY;

    /** The entries {@code [from, to)} have the ranks from {@link #firstRank} on. */
    private int from;

    private int to;
    private long firstRank;

    void close() {
        run = Run.EMPTY;
        from = 0;
        to = 0;
    }

    /** Returns the index in {@link #run} of the entry of a rank. */
    int seek(Page root, long rank, Draft draft) {
        if (rank < firstRank || rank - firstRank >= to - from) {
            descend(root, rank, draft);
        }
        return from + (int) (rank - firstRank);
    }

    private void descend(Page root, long rank, Draft draft) {
        Page page = root;
        Run seen = root.run;
        long before = 0;
        while (!page.isLeaf()) {
            int child = 0;
            int first = 0;
            int end = seen.count;
            for (; child + 1 < page.children.length; child++) {
                byte[] high = page.children[child + 1].low();
                int next = seen.ceiling(first, high, high.length);
                long count = page.children[child].count() + seen.added(first, next);
                if (rank - before < count) {
                    end = next;
                    break;
                }
                before += count;
                first = next;
            }
            page = draft.page(page, child);
            seen = page.run.under(seen, first, end, page.isLeaf());
        }
        PageFormat.check(rank - before < seen.count, "it has fewer keys than its parent says");
        run = seen;
        from = 0;
        to = seen.count;
        firstRank = before;
    }

    /** A key has been added (1), removed (-1) or replaced (0). */
    void changed(byte[] key, int offset, int size, int added) {
        if (from == to) {
            return;
        }
        int first = run.compare(from, key, offset, size);
        if (first > 0) {
            firstRank += added;
        } else if (first == 0) {
            from++;
            firstRank += 1 + added;
        } else {
            int last = run.compare(to - 1, key, offset, size);
            to = last < 0 ? to : last == 0 ? to - 1 : from;
        }
    }
}
