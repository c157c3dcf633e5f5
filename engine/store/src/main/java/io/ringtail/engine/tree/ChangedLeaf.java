package io.ringtail.engine.tree;

import java.util.Arrays;

/**
 * A leaf with the changes that wait above it. It finds the entry of a rank without merging the two, because most
 * commands read only a few entries of a leaf. Reused; confined to the tree's thread.
 *
 * <p>The <i>rank of a change</i> is the number of visible entries with a smaller key. These ranks ascend, so a binary
 * search finds the last change at or before any rank. Only the changes that it meets are looked up in the leaf.
 */
final class ChangedLeaf {
    /** The entries {@code [from, to)} of a run are all visible, and have the ranks from {@code firstRank} on. */
    record Stretch(Run run, int from, int to, int firstRank) {}

    /** Is no result of a search, because no leaf has so many entries. */
    private static final int UNSEARCHED = Integer.MAX_VALUE;

    /** A root has more changes only while it holds a chain. */
    private static final int KEPT_COUNT = 1024;

    private Run leaf = Run.EMPTY;
    private Run changes = Run.EMPTY;
    private int first;
    private int changeCount;
    /** For each change, what a search for its key in the leaf returns. */
    private int[] found = {};
    /** For each change, how many keys the changes before it add. The last number is that of all changes. */
    private int[] addedBefore = {0};

    /** Lays the changes {@code [from, to)} over a leaf. Neither run may change while this is used. */
    void open(Run entries, Run above, int from, int to) {
        close();
        if (found.length < to - from) {
            resize(2 * (to - from));
        }
        leaf = entries;
        changes = above;
        first = from;
        changeCount = to - from;
        Arrays.fill(found, 0, changeCount, UNSEARCHED);
        for (int i = 0; i < changeCount; i++) {
            addedBefore[i + 1] = addedBefore[i] + above.added(from + i, from + i + 1);
        }
    }

    /** Lets go of both runs. */
    void close() {
        leaf = Run.EMPTY;
        changes = Run.EMPTY;
        changeCount = 0;
        if (found.length > KEPT_COUNT) {
            resize(0);
        }
    }

    private void resize(int count) {
        // Both arrays change or neither, if memory runs out.
        int[] resized = new int[count];
        addedBefore = new int[count + 1];
        found = resized;
    }

    /** Whether a run is that of the changes, which may be the root's. */
    @SuppressWarnings("ReferenceEquality") // a run is an identity
    boolean isChange(Run run) {
        return run == changes;
    }

    /** How many entries are visible; 0 if it is closed. */
    int count() {
        return leaf.count + addedBefore[changeCount];
    }

    /** The stretch that has a rank in {@code [0, count())}. */
    Stretch stretchAt(int rank) {
        int next = 0;
        for (int end = changeCount; next < end; ) {
            int middle = (next + end) >>> 1;
            if (rankOf(middle) <= rank) {
                next = middle + 1;
            } else {
                end = middle;
            }
        }
        int last = next - 1;
        if (last >= 0 && rankOf(last) == rank && !changes.has(first + last, Run.REMOVES)) {
            return new Stretch(changes, first + last, first + next, rank);
        }
        // A change hides the leaf's entry of its key.
        int from = last < 0 ? 0 : search(last) >= 0 ? search(last) + 1 : ~search(last);
        int to = next == changeCount ? leaf.count : placeOf(next);
        int firstRank = from + addedBefore[next];
        PageFormat.check(rank >= firstRank && rank - firstRank < to - from, "its keys do not fit the changes above it");
        return new Stretch(leaf, from, to, firstRank);
    }

    private int rankOf(int change) {
        return placeOf(change) + addedBefore[change];
    }

    /** How many entries of the leaf have a smaller key than a change. */
    private int placeOf(int change) {
        int index = search(change);
        return index < 0 ? ~index : index;
    }

    private int search(int change) {
        if (found[change] == UNSEARCHED) {
            int index = first + change;
            found[change] = leaf.searchEnds(changes.bytes, changes.keyOffset(index), changes.keySize(index));
        }
        return found[change];
    }
}
