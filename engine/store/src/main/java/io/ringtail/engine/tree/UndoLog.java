package io.ringtail.engine.tree;

import java.util.ArrayList;

/**
 * The steps that take a {@link PagedTree} back to one of its savepoints. Reused; confined to the tree's thread.
 *
 * <ol>
 *   <li>Nothing is logged before the first savepoint.
 *   <li>A change of the root's entries or of the summary logs the old bytes, and allocates nothing.
 *   <li>A snapshot restores the whole root. Changes of the root are not logged from a snapshot to the next savepoint.
 * </ol>
 */
final class UndoLog {
    private static final int SAVEPOINT = 0;
    private static final int ENTRY = 1;
    private static final int SUMMARY = 2;
    private static final int ACTION = 3;

    /** About what a snapshot keeps on the heap: a root, and the unsaved pages that were replaced beneath it. */
    private static final int SNAPSHOT_BYTES = 16 << 10;

    /** A stack. Each step ends with its kind. Room is made first, so that a step is added whole or not at all. */
    private final EntryBytes steps = new EntryBytes();

    private final ArrayList<Runnable> actions = new ArrayList<>();
    private boolean logsRoot;
    private long heldBytes;

    int savepoint() {
        logsRoot = true;
        return steps.addInt(SAVEPOINT).size();
    }

    boolean hasSavepoints() {
        return steps.size() > 0;
    }

    /** Whether the last savepoint depends on the root as it is. */
    boolean needsSnapshot() {
        return logsRoot;
    }

    /** About what the log keeps on the heap. */
    long bytes() {
        return steps.size() + heldBytes;
    }

    /** The entries {@code [from, to)} of the root are about to give way to {@code newCount} entries. */
    void addEntries(Run root, int from, int to, int newCount) {
        if (logsRoot) {
            int size = root.size(from, to);
            steps.makeRoom(size + 4 * Integer.BYTES);
            steps.add(root.bytes, root.size(0, from), size)
                    .addInt(size)
                    .addInt(from)
                    .addInt(newCount)
                    .addInt(ENTRY);
        }
    }

    void addSummary(int which, long before) {
        if (logsRoot) {
            steps.makeRoom(Long.BYTES + 2 * Integer.BYTES);
            steps.addLong(before).addInt(which).addInt(SUMMARY);
        }
    }

    void addSnapshot(Runnable restore) {
        addAction(restore, SNAPSHOT_BYTES);
        logsRoot = false;
    }

    /** @param bytes what the action keeps on the heap */
    void addAction(Runnable undo, int bytes) {
        steps.makeRoom(Integer.BYTES);
        actions.add(undo);
        steps.addInt(ACTION);
        heldBytes += bytes;
    }

    /** Undoes all steps behind a savepoint, which stays valid. */
    void rollBack(int savepoint, Run root, long[] summary) {
        while (steps.size() > savepoint) {
            switch (steps.removeInt()) {
                case ENTRY -> {
                    int newCount = steps.removeInt();
                    int index = steps.removeInt();
                    int size = steps.removeInt();
                    root.replace(index, index + newCount, steps.array(), steps.remove(size), size);
                }
                case SUMMARY -> {
                    int which = steps.removeInt();
                    summary[which] = EntryBytes.longAt(steps.array(), steps.remove(Long.BYTES));
                }
                case ACTION -> actions.removeLast().run();
                default -> {}
            }
        }
        logsRoot = true;
    }

    void clear() {
        steps.clear();
        actions.clear();
        logsRoot = false;
        heldBytes = 0;
    }
}
