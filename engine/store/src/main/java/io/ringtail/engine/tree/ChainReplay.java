package io.ringtail.engine.tree;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Makes the changes of some deltas in a {@link ResidentTree}, in steps. A step may end at any entry because a page has
 * to be fetched, and the next step goes on there. Guarded by the lock of its tree, which no command has changed since
 * its last commit.
 *
 * <p>Most changes of a leaf that is not in memory are only noted at its
 * {@link Stub}, so a new leader serves a large tree long before it has read all pages.
 */
public final class ChainReplay {
    private final ResidentTree tree;
    private final ArrayDeque<ByteBuffer> deltas;
    private final long hlc;
    private final long[] summary;
    private final Run changes = new Run(0, 0);
    private int next;

    /** @param hlc and {@code summary} are what the tree has at the end */
    public ChainReplay(ResidentTree tree, Collection<ByteBuffer> deltas, long hlc, long[] summary) {
        this.tree = tree;
        this.deltas = new ArrayDeque<>(deltas);
        this.hlc = hlc;
        this.summary = summary.clone();
    }

    /** Makes at most so many changes. Returns whether all are made. */
    public boolean step(int count, PageReader pages) {
        for (int left = count; next < changes.count || !deltas.isEmpty(); left--) {
            if (left == 0) {
                return false;
            }
            if (next < changes.count) {
                apply(next, pages);
                next++;
            } else {
                ByteBuffer delta = deltas.removeFirst();
                changes.read(delta.array(), delta.arrayOffset() + delta.position(), delta.remaining());
                next = 0;
            }
        }
        System.arraycopy(summary, 0, tree.summary, 0, summary.length);
        tree.hlc = hlc;
        return true;
    }

    /** Makes some changes at once. It reads their leaves, so that the journal can take them back. */
    static void applyAll(ResidentTree tree, Run changes, PageReader pages, TreeJournal<?> journal) {
        for (int change = 0; change < changes.count; change++) {
            Leaf leaf = tree.leafOf(changes.bytes, changes.keyOffset(change), changes.keySize(change), pages);
            apply(tree, leaf, changes, change, journal);
            journal.shrunk(tree, leaf);
        }
    }

    private void apply(int change, PageReader pages) {
        Node node = tree.leafOrStubOf(changes.bytes, changes.keyOffset(change), changes.keySize(change), pages);
        if (node instanceof Stub stub && tree.maybeDefer(stub, changes, change)) {
            return;
        }
        Leaf leaf = node instanceof Stub stub ? tree.read(stub, pages) : (Leaf) node;
        apply(tree, leaf, changes, change, null);
        if (changes.has(change, Run.REMOVES) && TreeTidier.isSmall(leaf, tree.memory)) {
            TreeTidier.tidy(tree, leaf);
        }
    }

    private static void apply(ResidentTree tree, Leaf leaf, Run changes, int change, @Nullable TreeJournal<?> journal) {
        int found = leaf.search(changes.bytes, changes.keyOffset(change), changes.keySize(change));
        if (found >= 0) {
            if (journal != null) {
                journal.removes(leaf, found);
            }
            tree.remove(leaf, found, found + 1);
        }
        if (!changes.has(change, Run.REMOVES)) {
            changes.replaces(change, false);
            int index = found < 0 ? ~found : found;
            tree.insert(leaf, index, changes.bytes, changes.size(0, change), changes.size(change, change + 1));
            if (journal != null) {
                journal.added(changes.bytes, changes.keyOffset(change), changes.keySize(change));
            }
        }
    }
}
