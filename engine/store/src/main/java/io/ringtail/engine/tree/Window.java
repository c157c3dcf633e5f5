package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries of a {@link PagedTree} as a reader sees them: a stretch of one leaf, or one of the changes that
 * wait above it. The tree keeps the last window, so that a walk descends once for each leaf. So does the head of a
 * queue, unless its entries still wait above the leaf. Until the tree changes, it descends only from the lowest page
 * that is above both leaves. Confined to the tree's thread.
 */
final class Window {
    /** An inner page with the changes above it laid over its own. It covers the ranks {@code [firstRank, endRank)}. */
    private record Level(Page page, Run seen, long firstRank, long endRank) {
        boolean has(long rank) {
            return rank >= firstRank && rank < endRank;
        }
    }

    Run run = Run.EMPTY;
    /** The pages between the root and the leaf, from the top. */
    private final List<Level> path = new ArrayList<>();

    private final ChangedLeaf leaf = new ChangedLeaf();
    private long leafFirstRank;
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
            if (rank < leafFirstRank || rank - leafFirstRank >= leaf.count()) {
                descend(root, rank, draft);
            }
            ChangedLeaf.Stretch stretch = leaf.stretchAt((int) (rank - leafFirstRank));
            run = stretch.run();
            from = stretch.from();
            to = stretch.to();
            firstRank = leafFirstRank + stretch.firstRank();
        }
        return from + (int) (rank - firstRank);
    }

    /** The root is about to change, and its pages may be replaced and freed. */
    void forgetPath() {
        path.clear();
        to = leaf.isChange(run) ? from : to;
        leaf.close();
    }

    private void descend(Page root, long rank, Draft draft) {
        to = from;
        while (!path.isEmpty() && !path.getLast().has(rank)) {
            path.removeLast();
        }
        Level level = path.isEmpty() ? new Level(root, root.run, 0, Long.MAX_VALUE) : path.getLast();
        for (level = below(level, rank, draft); level != null; level = below(level, rank, draft)) {
            path.add(level);
        }
        PageFormat.check(rank - leafFirstRank < leaf.count(), "it has fewer keys than its parent says");
    }

    /** Returns null if the page below is a leaf, and opens that. */
    private @Nullable Level below(Level level, long rank, Draft draft) {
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
        if (!page.isLeaf()) {
            return new Level(page, page.run.under(seen, first, end, false), before, endRank);
        }
        leaf.open(page.run, seen, first, end);
        leafFirstRank = before;
        return null;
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
