package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.List;

/**
 * The entries of one leaf as a reader sees them, with the changes that wait above it. A {@link PagedTree} keeps the
 * last one, so that a walk, or the head of a queue, descends once for each leaf. Until the tree changes, it descends
 * only from the lowest page that is above both leaves. Confined to the tree's thread.
 */
final class Window {
    /** A page with the changes above it laid over its own. It covers the ranks {@code [firstRank, endRank)}. */
    private record Level(Page page, Run seen, long firstRank, long endRank) {
        boolean has(long rank) {
            return rank >= firstRank && rank < endRank;
        }
    }

    private static final int KEPT_BYTES_MAX = 8 << 10;

    Run run = Run.EMPTY;

    /** The memory for a leaf with changes. New memory for each would push the pages out of the processor's cache. */
    private final Run changedLeaf = new Run(0, 0);

    /** The pages between the root and the leaf, from the top. */
    private final List<Level> path = new ArrayList<>();

    /** The entries {@code [from, to)} have the ranks from {@link #firstRank} on. */
    private int from;

    private int to;
    private long firstRank;

    void close() {
        forgetPath();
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

    /** Its pages may be replaced and freed. */
    void forgetPath() {
        path.clear();
    }

    private void descend(Page root, long rank, Draft draft) {
        // The last leaf may be overwritten before this fails.
        to = from;
        while (!path.isEmpty() && !path.getLast().has(rank)) {
            path.removeLast();
        }
        Level level = path.isEmpty() ? new Level(root, root.run, 0, Long.MAX_VALUE) : path.getLast();
        for (level = below(level, rank, draft); !level.page.isLeaf(); level = below(level, rank, draft)) {
            path.add(level);
        }
        PageFormat.check(rank - level.firstRank < level.seen.count, "it has fewer keys than its parent says");
        run = level.seen;
        from = 0;
        to = run.count;
        firstRank = level.firstRank;
    }

    private Level below(Level level, long rank, Draft draft) {
        Child[] children = level.page.children;
        Run seen = level.seen;
        long before = level.firstRank;
        long endRank = level.endRank;
        int child = 0;
        int first = 0;
        int end = seen.count;
        for (; child + 1 < children.length; child++) {
            int next = level.page.endOfChanges(seen, child, first);
            long count = children[child].count() + seen.added(first, next);
            if (rank - before < count) {
                end = next;
                endRank = before + count;
                break;
            }
            before += count;
            first = next;
        }
        Page page = draft.page(level.page, child);
        boolean fitsLeaf = page.isLeaf() && first < end && page.run.size() + seen.size(first, end) <= KEPT_BYTES_MAX;
        Run shown = fitsLeaf
                ? page.run.under(seen, first, end, true, changedLeaf)
                : page.run.under(seen, first, end, page.isLeaf());
        return new Level(page, shown, before, endRank);
    }

    /** A key has been added (1), removed (-1) or replaced (0). */
    void changed(byte[] key, int offset, int size, int added) {
        forgetPath();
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
