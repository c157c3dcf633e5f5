package io.ringtail.server.command.path;

/** What became of a command the dispatcher was given. */
public enum Outcome {
    /** A reply was written. */
    ANSWERED,
    /** Nothing was written: it has to run on a thread that may wait. */
    NEEDS_WORKER,
    /** Nothing was written: it is to be run again in a moment, or when {@code CLIENT PAUSE} ends. */
    POSTPONED,
    /** Nothing was written: the connection is told when it is to be run again, or is given the reply. */
    AWAITED,
    /** Nothing was written: it has found no elements, and its client waits for some. */
    WAITS,
    /** Nothing was written: it is to be tried beside its connection, and then it may wait for elements. */
    MAY_WAIT,
    /** Nothing was written: it is to be run again when all that the client has been answered before has gone out. */
    BEHIND,
    /**
     * Nothing was written: it has to wait for other nodes, and is to be run beside its connection, so that what has
     * come behind it need not wait for it.
     */
    BESIDE
}
