package io.ringtail.cluster.fetch;

/** Something that a run has found out about its job, and that all later runs of the job respect. */
public enum Need {
    /** Only a replica may run the job, under its slot's lock. */
    REPLICA,
    /** The job takes the locks of its keys whatever it does: it queues for a slot, or its events need an order. */
    LOCKS,
    /** A read runs under locks: it has not found its records at one moment, or a key has expired. */
    LOCKED_READS,
    /** A writer has torn a read that is too long for an event loop. It locks its keys, and runs on a script thread. */
    LOCKED_WALK,
    /** A command of the job takes long. It keeps writers from its keys, and runs on a script thread. */
    BACKGROUND,
    /** The stripes of the keys that the job names are not enough. */
    ALL_STRIPES,
    /** The job has tried for locks in vain, and waits for them from now on. */
    AWAITED_LOCKS,
    /** An owner has handed the job back, because it has to run in parts. */
    PARTS,
    /** Other replicas have not confirmed the leader's own records, so the job reads at a quorum. */
    QUORUM_READS,
    /** A change of a tree is too large for a delta, so the job uses no resident trees, and writes pages. */
    PAGES,

    /** The handler has made all its changes without a read, so no records are fetched ahead. */
    NO_RECORDS,
    /** Somebody hears the job's messages, so the job waits for the earlier writes of its client. */
    EARLIER_WRITES
}
