package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import java.util.Arrays;

/**
 * A change of one key that is kept in its working form, such as an open tree, so that further commands can add to it.
 * It is <i>dirty</i> until it is saved as records. {@link DeferredChanges} says when that happens.
 *
 * <p>This class knows the state of the working form at each {@link Savepoint}. The subclass can go back to such a
 * state, also after a save: the rollback drops the saved records, and the change is dirty again. Reused; confined to
 * its thread.
 */
public abstract class DeferredChange {
    /** In place of a state: there is nothing to save. */
    private static final int CLEAN = -1;

    /** The state at each savepoint. */
    private final int[] kept = {CLEAN, CLEAN, CLEAN};

    /** The state when a command last marked the change. What the working form has beyond that does not count. */
    private int marked = CLEAN;

    protected abstract Key key();

    /** About what the records will take in a message. */
    protected abstract long bytes();

    /** Whether a handler may still be changing the working form. */
    protected abstract boolean isInUse();

    /** Whether the working form has changed since its state was last named or restored. */
    protected abstract boolean hasUnnamedState();

    /** Names the present state by a number that is not negative. */
    protected abstract int nameState();

    protected abstract void restore(int state);

    /** No named state will be restored. */
    protected abstract void forgetStates();

    /**
     * Writes the records. This reads nothing, so it does not restart the command.
     *
     * @param mayBeUndone whether a named state may be restored afterwards
     */
    protected abstract void write(RecordSink sink, boolean mayBeUndone);

    protected final boolean isDirty() {
        return marked != CLEAN;
    }

    /** Whether the object may be used for another change: it is clean, and no rollback can make it dirty. */
    protected final boolean isIdle() {
        return !isDirty() && !isKept();
    }

    /** Takes back what a command has changed without marking it. */
    protected final void restoreMarked() {
        if (hasUnnamedState()) {
            restore(marked);
        }
    }

    /** The change is not to be saved, because the command deletes the key. */
    protected final void discard() {
        marked = CLEAN;
    }

    private boolean isKept() {
        return kept[0] != CLEAN || kept[1] != CLEAN || kept[2] != CLEAN;
    }

    /** Whether it is dirty, and all of it belongs to commands that have committed. */
    final boolean isCommitted() {
        return isDirty() && marked == kept[Savepoint.COMMIT.ordinal()];
    }

    /**
     * Whether it is dirty, and has its marked state at every savepoint. Savepoints then change nothing of it: what a
     * command has changed without marking it is taken back before its next use.
     */
    final boolean isAtRest() {
        return isDirty() && kept[0] == marked && kept[1] == marked && kept[2] == marked;
    }

    final void mark() {
        marked = nameState();
    }

    /** @param isFinal whether the records cannot be taken back */
    final void save(RecordSink sink, boolean isFinal) {
        restoreMarked();
        marked = CLEAN;
        if (isFinal) {
            Arrays.fill(kept, CLEAN);
        }
        if (!isKept()) {
            forgetStates();
        }
        write(sink, isKept());
    }

    final void keep(Savepoint savepoint) {
        Arrays.fill(kept, savepoint.ordinal(), kept.length, marked);
        for (int state : kept) {
            if (state != CLEAN && state != marked) {
                return;
            }
        }
        // No rollback goes behind the marked state, so the way back to earlier ones is dropped.
        if (!isDirty()) {
            forgetStates();
        } else if (!hasUnnamedState()) {
            forgetStates();
            mark();
            for (int i = 0; i < kept.length; i++) {
                kept[i] = kept[i] == CLEAN ? CLEAN : marked;
            }
        }
    }

    final void rollBack(Savepoint savepoint) {
        int state = kept[savepoint.ordinal()];
        Arrays.fill(kept, savepoint.ordinal(), kept.length, state);
        if (state != CLEAN && (state != marked || hasUnnamedState())) {
            restore(state);
        }
        marked = state;
        if (isIdle()) {
            forgetStates();
        }
    }
}
