package io.ringtail.cluster.collection;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.record.Key;

/** What the node and the running job allow for the chain of a tree. Confined to its thread. */
public interface ChainRules {
    /** Whether leaders append to the chain of a tree at this key. Not on a node alone, and not with older members. */
    boolean takesChain(Key key);

    /** Whether the job has found that its changes are too large for a delta. */
    boolean needsPages();

    /** Returns what has the job start again, and write pages. */
    RuntimeException restartWithPages();

    boolean isReplica(Key key);

    /**
     * Has a read start again under the lock of its key, where the tree is changed. Returns if it has a lock, or if none is
     * to be had.
     *
     * @param awaitsLeader whether that is worth the wait for an election
     */
    void maybeTakeLock(Key key, boolean awaitsLeader);

    /** Counts a replay that the job begins. Returns false if it has begun so many that pauses may undo them. */
    boolean mayReplayInSteps();

    boolean has(Flaw flaw);
}
