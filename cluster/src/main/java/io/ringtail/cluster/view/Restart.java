package io.ringtail.cluster.view;

import org.jspecify.annotations.Nullable;

/**
 * Ends an attempt at a command that cannot go on here and now. The staged changes and the reply are dropped, and the
 * command starts again when its reason is dealt with. Handlers neither throw nor catch it.
 *
 * <p>Immutable, and without a stack trace. There is one instance for each reason, unless it names an obstacle.
 */
public final class Restart extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public enum Reason {
        /** The command would wait for the disk or take long, and this thread is an event loop. */
        WORKER,
        /** It would hold the exclusive section for long: its worker does the long part outside. */
        LONG_WORK,
        /** It reads or writes many elements. It goes on outside of the exclusive section: see {@link BulkWrites}. */
        BACKGROUND,
        /** It uses a key that it has not named, and cannot have its stripe. It takes the whole write lock. */
        STRIPES,
        /** It needs something that has to be fetched from other nodes. */
        FETCH,
        /** It changes a collection or siblings, which only a replica may do, under the lock of the slot. */
        LOCK,
        /** It has the lock of one slot and would need that of another. */
        PARTS,
        /** Somebody hears its messages: it needs locks, or its client's earlier writes have to end first. */
        ORDER,
        /** The ring is changing, or what it has read has changed: a moment later will do. */
        LATER,
        /** It waits for something that will call it back. */
        CALLBACK,
        /** It has met an {@link Obstacle}, such as a long job that has a key or a thread that it needs. */
        IN_LINE,
        /** What it needs will soon be there, and nothing will announce that. It is tried again until then. */
        BUSY,
        /** Another thread is to go on with it. Its locks and its {@link Suspension} stay. */
        SUSPENDED;

        @SuppressWarnings("ImmutableEnumChecker") // it has no stack trace, cause or suppressed exceptions
        private final Restart restart = new Restart(this, null);

        public Restart restart() {
            return restart;
        }
    }

    private final Reason reason;
    private final transient @Nullable Obstacle obstacle;

    private Restart(Reason reason, @Nullable Obstacle obstacle) {
        super(reason.name(), null, false, false);
        this.reason = reason;
        this.obstacle = obstacle;
    }

    public static Restart at(Obstacle obstacle) {
        return new Restart(Reason.IN_LINE, obstacle);
    }

    /** Null unless the reason is {@link Reason#IN_LINE}. */
    public @Nullable Obstacle obstacle() {
        return obstacle;
    }

    public Reason reason() {
        return reason;
    }
}
