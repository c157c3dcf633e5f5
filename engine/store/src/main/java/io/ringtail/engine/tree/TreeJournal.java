package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.List;

/**
 * What one thread has changed in {@link ResidentTree}s since its last commit: a {@link TreeDelta} for each command and
 * tree, and the steps that take the changes back. The thread holds the trees' lock from its first change until
 * {@link #commit} or until it has rolled all back. Reused; confined to that thread.
 *
 * @param <T> what the owner knows a tree by
 */
public final class TreeJournal<T> {
    /** Takes the deltas of a commit, in their order. */
    public interface Sink<T> {
        void write(T owner, byte[] array, int offset, int size);
    }

    private static final int BEGUN = 0;
    private static final int ADDED = 1;
    private static final int REMOVED = 2;
    private static final int SUMMARY = 3;
    private static final int ORDERED = 4;

    private final EntryBytes deltas = new EntryBytes();

    /** A stack. Each step ends with its kind, and belongs to the last delta that has begun before it. */
    private final EntryBytes undo = new EntryBytes();

    // For each delta:
    private final List<T> owners = new ArrayList<>();
    private final List<ResidentTree> trees = new ArrayList<>();
    private final EntryBytes starts = new EntryBytes();

    /** Leaves to be tidied, and their trees. */
    private final List<Leaf> smallLeaves = new ArrayList<>();

    private final List<ResidentTree> smallTrees = new ArrayList<>();

    /** Where in {@link #undo} the removed entries begin that have external values, each with its delta's index. */
    private final EntryBytes externals = new EntryBytes();

    /** The long removals that were ordered, whether they are carried out or not. */
    private final List<Removal> removals = new ArrayList<>();

    /** Whether steps may be added to the last delta. A rollback drops whole deltas. */
    private boolean isDeltaOpen;

    public boolean isEmpty() {
        return trees.isEmpty();
    }

    /** About what it takes of the heap. */
    public int bytes() {
        return deltas.size() + undo.size();
    }

    /** Names the present state. 0 is the last commit. */
    public int savepoint() {
        isDeltaOpen = false;
        return undo.size();
    }

    // ---- recording

    /** Returns where the steps of a change go. The tree has the change's version from now on. */
    EntryBytes deltaOf(T owner, ResidentTree tree, long hlc) {
        if (!isDeltaOpen || tree.hlc != hlc || trees.getLast() != tree) {
            isDeltaOpen = true;
            undo.addLong(tree.hlc).addInt(tree.nextValueNumber).addInt(BEGUN);
            owners.add(owner);
            trees.add(tree);
            starts.addInt(deltas.size());
            TreeDelta.begin(deltas, tree.hlc, hlc);
            tree.nextValueNumber = tree.hlc == hlc ? tree.nextValueNumber : 0;
            tree.hlc = hlc;
        }
        return deltas;
    }

    void added(byte[] key, int offset, int size) {
        undo.add(key, offset, size).addInt(size).addInt(ADDED);
    }

    /** An entry is about to be removed or overwritten. Its leaf has been {@linkplain ResidentTree#touch touched}. */
    void removes(Leaf leaf, int index) {
        int offset = undo.size();
        undo.addInt(leaf.copy(index, undo)).addInt(REMOVED);
        if (Entries.isExternal(Entries.head(undo.array(), offset))) {
            externals.addInt(offset).addInt(trees.size() - 1);
        }
    }

    void ordered(Removal removal) {
        undo.addInt(ORDERED);
        removals.add(removal);
    }

    void changesSummary(int which, long before) {
        undo.addLong(before).addInt(which).addInt(SUMMARY);
    }

    void shrunk(ResidentTree tree, Leaf leaf) {
        if (TreeTidier.isSmall(leaf, tree.memory) && (smallLeaves.isEmpty() || smallLeaves.getLast() != leaf)) {
            smallLeaves.add(leaf);
            smallTrees.add(tree);
        }
    }

    // ---- ending

    /** Takes back all changes since a savepoint. */
    public void rollBack(int savepoint) {
        isDeltaOpen = false;
        while (undo.size() > savepoint) {
            ResidentTree tree = trees.getLast();
            switch (undo.removeInt()) {
                case BEGUN -> undoBeginning(tree);
                case ADDED -> undoAddition(tree, undo.removeInt());
                case REMOVED -> undoRemoval(tree, undo.removeInt());
                case ORDERED -> removals.removeLast().rollBack();
                default -> {
                    int which = undo.removeInt();
                    tree.summary[which] = EntryBytes.longAt(undo.array(), undo.remove(Long.BYTES));
                }
            }
        }
        if (savepoint == 0) {
            clear();
        }
    }

    private void undoBeginning(ResidentTree tree) {
        tree.nextValueNumber = undo.removeInt();
        tree.hlc = EntryBytes.longAt(undo.array(), undo.remove(Long.BYTES));
        int ignored = deltas.remove(deltas.size() - starts.removeInt());
        owners.removeLast();
        trees.removeLast();
    }

    private void undoAddition(ResidentTree tree, int keySize) {
        int offset = undo.remove(keySize);
        Leaf leaf = tree.leafOf(undo.array(), offset, keySize, ResidentTree.NO_PAGES);
        int index = leaf.search(undo.array(), offset, keySize);
        int ignored = leaf.copy(index, tree.memory.entries.clear());
        long block = Entries.block(tree.memory.entries.array(), 0);
        if (block != 0) {
            tree.memory.blocks.free(block);
        }
        tree.remove(leaf, index, index + 1);
        shrunk(tree, leaf);
    }

    private void undoRemoval(ResidentTree tree, int size) {
        int offset = undo.remove(size);
        tree.restore(undo.array(), offset, size);
        if (Entries.isExternal(Entries.head(undo.array(), offset))) {
            int ignored = externals.remove(2 * Integer.BYTES);
        }
    }

    /** Makes all changes final. */
    public void commit(Sink<T> sink) {
        try {
            for (int i = 0; i < trees.size(); i++) {
                int start = startOf(i);
                int end = i + 1 < trees.size() ? startOf(i + 1) : deltas.size();
                sink.write(owners.get(i), deltas.array(), start, end - start);
            }
        } finally {
            freeExternals();
            for (int i = 0; i < removals.size(); i++) {
                removals.get(i).commit(this);
            }
            clear();
        }
    }

    private int startOf(int delta) {
        return EntryBytes.intAt(starts.array(), Integer.BYTES * delta);
    }

    private void freeExternals() {
        while (externals.size() > 0) {
            ResidentTree tree = trees.get(externals.removeInt());
            tree.freeValue(undo.array(), externals.removeInt());
        }
    }

    private void clear() {
        isDeltaOpen = false;
        deltas.clear();
        undo.clear();
        starts.clear();
        owners.clear();
        trees.clear();
        removals.clear();
        for (int i = 0; i < smallLeaves.size(); i++) {
            TreeTidier.tidy(smallTrees.get(i), smallLeaves.get(i));
        }
        smallLeaves.clear();
        smallTrees.clear();
    }
}
