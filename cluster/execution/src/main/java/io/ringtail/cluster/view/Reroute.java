package io.ringtail.cluster.view;

/** The command lacks something that a cluster has elsewhere, and gets a new route. */
public enum Reroute implements Restart.Cause {
    /** It needs something that has to be fetched from other nodes. */
    FETCH,
    /** It changes a collection or siblings, which only a replica may do, under the lock of the slot. */
    LOCK,
    /** It has the lock of one slot and would need that of another. */
    PARTS,
    /** Somebody hears its messages: it needs locks, or its client's earlier writes have to end first. */
    ORDER;

    @SuppressWarnings("ImmutableEnumChecker") // it has no stack trace, cause or suppressed exceptions
    private final Restart restart = new Restart(this);

    public Restart restart() {
        return restart;
    }
}
