package io.ringtail.cluster.view;

/** When the changes of the running command leave its {@code Overlay}. */
public enum CommitTiming {
    /** At its end, or earlier if the {@link Commit} has no room for them. */
    STAGED,
    /** At its end while they fit into memory, because a later write of its transaction may fail the whole. */
    HELD,
    /** One by one, without a copy. Only on a single node. */
    AT_ONCE,
    /** As {@link #STAGED}, but a sole change at its end needs no copy. Only in a cluster. */
    SOLE_UNSTAGED
}
