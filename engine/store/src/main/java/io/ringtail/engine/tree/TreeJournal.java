package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one thread has changed in {@link ResidentTree}s since its last commit: the steps that take the changes back, and
 * for the log a {@link TreeDelta} of each command and tree. The thread holds the trees' lock from its first change
 * until {@link #commit} or until it has rolled all back. Reused; confined to that thread.
 *
 * @param <T> what the log knows a tree by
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
    private static final int HELD = 5;
    private static final int FREED = 6;

    private record Value(ResidentTree tree, PageId id) {}

    private final EntryBytes deltas = new EntryBytes();

    /** A stack. Each step ends with its kind, and belongs to the last delta that has begun before it. */
    private final EntryBytes undo = new EntryBytes();

    // For each delta:
    private final List<@Nullable T> owners = new ArrayList<>();
    private final List<ResidentTree> trees = new ArrayList<>();
    private final EntryBytes starts = new EntryBytes();

    /** Leaves to be tidied, and their trees. */
    private final List<Leaf> smallLeaves = new ArrayList<>();

    private final List<ResidentTree> smallTrees = new ArrayList<>();

    /** The large values that the deltas have added and removed. */
    private final List<Value> held = new ArrayList<>();

    private final List<Value> freed = new ArrayList<>();

    /** The long removals that were ordered, whether they are carried out or not. */
    private final List<Removal> removals = new ArrayList<>();

    /** That of the last delta, while changes may be added to it. A rollback drops whole deltas. */
    private @Nullable DeltaDraft open;

    /** The version that the tree had before the open delta. */
    private long baseHlc;

    public boolean isEmpty() {
        return trees.isEmpty();
    }

    /** About what it takes of the heap. */
    public int bytes() {
        return deltas.size()
                + undo.size()
                + (open == null ? 0 : open.steps.size() + open.entries().size());
    }

    /** Names the present state. 0 is the last commit. */
    public int savepoint() {
        closeDelta();
        return undo.size();
    }

    // ---- recording

    /**
     * Comes before a change. The tree has the change's version from now on.
     *
     * @param owner null if the log gets nothing, because the command makes records of its draft
     */
    void begin(@Nullable T owner, ResidentTree tree, long hlc, DeltaDraft draft) {
        if (open != draft || tree.hlc != hlc || trees.getLast() != tree) {
            closeDelta();
            undo.addLong(tree.hlc).addInt(tree.nextValueNumber).addInt(BEGUN);
            owners.add(owner);
            trees.add(tree);
            starts.addInt(deltas.size());
            open = draft;
            baseHlc = tree.hlc;
            tree.nextValueNumber = tree.hlc == hlc ? tree.nextValueNumber : 0;
            tree.hlc = hlc;
        }
    }

    /** Moves the open draft into the deltas for the log, and its large values into the tree. */
    void closeDelta() {
        DeltaDraft draft = open;
        if (draft != null && owners.getLast() != null) {
            ResidentTree tree = trees.getLast();
            TreeDelta.write(draft, baseHlc, tree.hlc, deltas);
            if (draft.hasValues()) {
                draft.eachValue(this::hold);
            }
            for (int i = 0; i < draft.freed().size(); i++) {
                freed.add(new Value(tree, draft.freed().get(i)));
                undo.addInt(FREED);
            }
            draft.clear();
        }
        open = null;
    }

    void closeDeltaUnless(DeltaDraft kept) {
        if (open != kept) {
            closeDelta();
        }
    }

    private void hold(PageId id, byte[] array, int offset, int size) {
        ResidentTree tree = trees.getLast();
        tree.holdValue(id, array, offset, size);
        held.add(new Value(tree, id));
        undo.addInt(HELD);
    }

    void added(byte[] key, int offset, int size) {
        undo.add(key, offset, size).addInt(size).addInt(ADDED);
    }

    /** An entry is about to be removed or overwritten. */
    void removes(Leaf leaf, int index) {
        undo.addInt(leaf.copy(index, undo)).addInt(REMOVED);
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
        if (open != null && owners.getLast() != null) {
            open.clear();
        }
        open = null;
        while (undo.size() > savepoint) {
            ResidentTree tree = trees.getLast();
            switch (undo.removeInt()) {
                case BEGUN -> undoBeginning(tree);
                case ADDED -> undoAddition(tree, undo.removeInt());
                case REMOVED -> undoRemoval(tree, undo.removeInt());
                case ORDERED -> removals.removeLast().rollBack();
                case HELD -> tree.freeValue(held.removeLast().id);
                case FREED -> freed.removeLast();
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
        tree.remove(leaf, index, index + 1);
        shrunk(tree, leaf);
    }

    private void undoRemoval(ResidentTree tree, int size) {
        tree.restore(undo.array(), undo.remove(size), size);
    }

    /** Makes all changes final. */
    public void commit(Sink<T> sink) {
        closeDelta();
        try {
            for (int i = 0; i < trees.size(); i++) {
                T owner = owners.get(i);
                if (owner != null) {
                    int end = i + 1 < trees.size() ? startOf(i + 1) : deltas.size();
                    sink.write(owner, deltas.array(), startOf(i), end - startOf(i));
                }
            }
        } finally {
            for (int i = 0; i < freed.size(); i++) {
                freed.get(i).tree.freeValue(freed.get(i).id);
            }
            for (int i = 0; i < removals.size(); i++) {
                removals.get(i).commit(this);
            }
            clear();
        }
    }

    private int startOf(int delta) {
        return EntryBytes.intAt(starts.array(), Integer.BYTES * delta);
    }

    private void clear() {
        held.clear();
        freed.clear();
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
