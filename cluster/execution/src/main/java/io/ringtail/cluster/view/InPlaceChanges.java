package io.ringtail.cluster.view;

import io.ringtail.engine.resident.ResidentSession;
import java.util.Arrays;

/**
 * The changes that a command has made in resident trees, at each {@link Savepoint}. They are not staged: the exclusive
 * section hides them, and a rollback takes them back. Confined to its thread.
 */
final class InPlaceChanges {
    private final ResidentSession session;
    private final int[] kept = new int[Savepoint.values().length];

    /** The state when a command last said that its changes count. */
    private int marked;

    InPlaceChanges(ResidentSession session) {
        this.session = session;
    }

    boolean isEmpty() {
        return marked == 0;
    }

    void mark() {
        marked = session.savepoint();
    }

    /** Not for {@link Savepoint#COMMIT}. */
    void keep(Savepoint savepoint) {
        if (session.hasChanges()) {
            session.rollBack(marked);
            Arrays.fill(kept, savepoint.ordinal(), kept.length, marked);
        }
    }

    void rollBack(Savepoint savepoint) {
        if (session.hasChanges()) {
            marked = kept[savepoint.ordinal()];
            Arrays.fill(kept, savepoint.ordinal(), kept.length, marked);
            session.rollBack(marked);
        }
    }

    /**
     * Hands the changes to the log. Returns whether there were any.
     *
     * @param hasEnded whether the command has ended. Else it may yet say that its last changes count
     */
    boolean commit(boolean hasEnded) {
        if (!session.hasChanges()) {
            return false;
        }
        if (hasEnded) {
            session.rollBack(marked);
        }
        boolean hasChanges = session.hasChanges();
        session.commit();
        forget();
        return hasChanges;
    }

    private void forget() {
        marked = 0;
        Arrays.fill(kept, 0);
    }

    void end() {
        if (marked != 0) {
            forget();
        }
        session.end();
    }
}
