package io.ringtail.cluster.fetch;

import io.ringtail.cluster.leader.Shard;
import org.jspecify.annotations.Nullable;

/** Slot locks that a command borrows from one member, which may be this node. Confined to the command's loop. */
public interface LockGrant {

    /**
     * The lock of a slot.
     *
     * @param shard that the lender has to lead; null for a command that needs no leader
     */
    record Request(int slot, @Nullable Shard shard) {}

    /** The term in which a request was granted. */
    long term(int request);

    /**
     * Gives the locks back, or stops waiting for them. Called once in any case.
     *
     * @param isSettled whether all that was done under them is stored, or void
     */
    void end(boolean isSettled);
}
